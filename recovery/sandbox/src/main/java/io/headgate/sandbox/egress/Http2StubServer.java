package io.headgate.sandbox.egress;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.sandbox.model.StubResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Function;

/** Serves the HTTP/2 requests of one connection to the egress stub with Netty's codec. Confined to one thread. */
final class Http2StubServer extends Http2FrameAdapter {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);

    /** Bounds the memory of one connection. */
    private static final int MAX_STREAMS = 1_000;

    private final Function<StubRequest, StubResponse> responder;
    private final Http2ConnectionHandler codec = new Http2ConnectionHandlerBuilder()
            .server(true)
            .initialSettings(
                    new Http2Settings().maxConcurrentStreams(MAX_STREAMS).maxHeaderListSize(StubRequest.MAX_HEAD_BYTES))
            .gracefulShutdownTimeoutMillis(0)
            .frameListener(this)
            .build();
    /** Attaches its {@link StubRequest} to a stream. */
    private final Http2Connection.PropertyKey requestKey = codec.connection().newKey();

    private Http2StubServer(Function<StubRequest, StubResponse> responder) {
        this.responder = responder;
    }

    /** Whether a connection with these first bytes is HTTP/2. */
    static boolean begins(byte[] first) {
        int length = Math.min(first.length, PREFACE.length);
        return length > "PRI".length() && Arrays.equals(first, 0, length, PREFACE, 0, length);
    }

    /**
     * Serves requests until the connection ends or the client violates the protocol.
     *
     * @param first the bytes that have already been read from {@code in}
     */
    static void serve(InputStream in, OutputStream out, byte[] first, Function<StubRequest, StubResponse> responder)
            throws IOException {
        BlockingPipeline.run(in, out, first, new Http2StubServer(responder).codec);
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int streamId,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream) {
        Http2Stream stream = codec.connection().stream(streamId);
        // A second header block holds trailers.
        if (stream.getProperty(requestKey) == null) {
            String host = Objects.toString(headers.get(HttpHeaderNames.HOST), "");
            stream.setProperty(
                    requestKey,
                    new StubRequest(
                            Objects.toString(headers.method(), ""),
                            Objects.toString(headers.authority(), host),
                            Objects.toString(headers.path(), "")));
        }
        if (endOfStream) {
            respond(context, streamId, stream.getProperty(requestKey));
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean endOfStream) {
        StubRequest request = codec.connection().stream(streamId).getProperty(requestKey);
        request.append(data);
        if (endOfStream) {
            respond(context, streamId, request);
        }
        return data.readableBytes() + padding;
    }

    private void respond(ChannelHandlerContext context, int streamId, StubRequest request) {
        StubResponse answer = responder.apply(request);
        byte[] body = answer.body().getBytes(UTF_8);
        boolean hasBody = body.length > 0 && request.allowsResponseBody(answer.status());
        Http2Headers headers = new DefaultHttp2Headers()
                .status(Integer.toString(answer.status()))
                .set(HttpHeaderNames.CONTENT_TYPE, answer.contentType())
                .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
        var encoder = codec.encoder();
        encoder.writeHeaders(context, streamId, headers, /* padding= */ 0, !hasBody, context.newPromise());
        if (hasBody) {
            ByteBuf data = Unpooled.wrappedBuffer(body);
            encoder.writeData(context, streamId, data, /* padding= */ 0, /* endStream= */ true, context.newPromise());
        }
    }
}
