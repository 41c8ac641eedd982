package io.headgate.sandbox.egress;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.sandbox.model.StubResponse;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Serves the HTTP/1 requests of one connection to the egress stub with Netty's codec. Confined to one thread. */
final class Http1StubServer extends SimpleChannelInboundHandler<HttpObject> {
    private static final int MAX_METHOD = 20;
    /** A method and the start of a target. HTTP/2 begins with {@code PRI *}. */
    private static final Pattern BEGINNING = Pattern.compile("(?!PRI)[A-Z]{3," + MAX_METHOD + "} [!-~]");

    private final Function<StubRequest, StubResponse> responder;
    /** The request whose body is being read. */
    private @Nullable StubRequest request;

    private @Nullable StubRequest connect;

    /**
     * A CONNECT request, which the caller has to answer.
     *
     * @param rest the bytes that were received after it
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Tunnel(StubRequest request, byte[] rest) {}

    private Http1StubServer(Function<StubRequest, StubResponse> responder) {
        this.responder = responder;
    }

    /** Whether a connection with these first bytes is HTTP/1. */
    static boolean begins(byte[] first) {
        return BEGINNING
                .matcher(new String(first, 0, Math.min(first.length, MAX_METHOD + 2), ISO_8859_1))
                .lookingAt();
    }

    /**
     * Serves requests until the connection ends, or one is malformed or opens a tunnel.
     *
     * @param first the bytes that have already been read from {@code in}
     * @param responder also receives a request whose body is cut short
     * @return null unless the client opens a tunnel
     */
    static @Nullable Tunnel serve(
            InputStream in, OutputStream out, byte[] first, Function<StubRequest, StubResponse> responder)
            throws IOException {
        var server = new Http1StubServer(responder);
        var decoder = new HttpRequestDecoder(new HttpDecoderConfig()
                .setMaxInitialLineLength(StubRequest.MAX_HEAD_BYTES)
                .setMaxHeaderSize(StubRequest.MAX_HEAD_BYTES));
        byte[] rest = BlockingPipeline.run(
                in,
                out,
                first,
                decoder,
                new HttpResponseEncoder(),
                new HttpServerKeepAliveHandler(),
                new HttpServerExpectContinueHandler(),
                server);
        return server.connect == null ? null : new Tunnel(server.connect, rest);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (part.decoderResult().isFailure()) {
            context.close();
        } else if (part instanceof HttpRequest head) {
            request = new StubRequest(head.method().name(), head.headers().get(HttpHeaderNames.HOST, ""), head.uri());
        } else if (part instanceof HttpContent content && request != null) {
            request.append(content.content());
            if (content instanceof LastHttpContent) {
                respond(context, request);
            }
        }
    }

    private void respond(ChannelHandlerContext context, StubRequest complete) {
        request = null;
        if (complete.method().equals("CONNECT")) {
            connect = complete;
            // A decoder that is removed passes on the bytes that it has not decoded.
            context.pipeline().remove(HttpRequestDecoder.class);
            context.close();
            return;
        }
        StubResponse answer = responder.apply(complete);
        byte[] body = answer.body().getBytes(UTF_8);
        var response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                new HttpResponseStatus(answer.status(), "Rehearsed"),
                complete.allowsResponseBody(answer.status()) ? Unpooled.wrappedBuffer(body) : Unpooled.EMPTY_BUFFER);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, answer.contentType().strip())
                .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
        context.writeAndFlush(response);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (request != null) {
            var _ = responder.apply(request);
        }
    }
}
