package io.headgate.server.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.ssl.SslContext;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A backend that records each probe and returns a fixed response. It recognises the PROXY protocol, TLS, HTTP/1,
 * HTTP/2, FastCGI and uwsgi by their first bytes. A request that is not a probe counts as a health check.
 */
final class EchoBackend extends ChannelInitializer<Channel> {
    static final String ID_HEADER = "probe-id";
    /** Selects the status. 302 and 401 come with a {@code Location}, and 201 with a cookie and caching headers. */
    static final String STATUS_HEADER = "probe-status";
    /** Puts the probe's id into the body, which shows the request for which a cached response was generated. */
    static final String NUMBERED_HEADER = "probe-numbered";

    /** Starts the name of a request header that the response gets under the rest of the name. */
    private static final String ADDED_PREFIX = "probe-add-";

    /** The example in RFC 6455. */
    static final String WEBSOCKET_KEY = "dGhlIHNhbXBsZSBub25jZQ==";

    static final String PADDING = "0123456789 abcdefghij\n".repeat(100);

    private static final String WEBSOCKET_ACCEPT = "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=";
    private static final int MAX_BODY_BYTES = 8 << 20;
    private static final int TLS_HANDSHAKE = 0x16;
    private static final int PROXY_V2_HEAD_BYTES = 16;

    /** The response to health checks. */
    record Health(int status, String body) {}

    private final String endpoint;
    private final SslContext tls;
    private final Supplier<Health> health;
    private final Consumer<BackendRequest> recorder;

    EchoBackend(String endpoint, SslContext tls, Supplier<Health> health, Consumer<BackendRequest> recorder) {
        this.endpoint = endpoint;
        this.tls = tls;
        this.health = health;
        this.recorder = recorder;
    }

    @Override
    protected void initChannel(Channel channel) {
        channel.pipeline().addLast(new ProtocolDetector(""));
    }

    /** Records a request and returns its response. */
    FullHttpResponse respond(
            String protocol, String method, String target, SortedMap<String, String> headers, int bodyBytes) {
        if (!headers.containsKey(ID_HEADER)) {
            Health current = health.get();
            return response(current.status(), current.body());
        }
        recorder.accept(new BackendRequest(endpoint, protocol, method, target, headers, bodyBytes));
        if (protocol.endsWith("http") && "websocket".equalsIgnoreCase(headers.get("upgrade"))) {
            var upgrade = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.SWITCHING_PROTOCOLS);
            upgrade.headers()
                    .add("connection", "upgrade")
                    .add("upgrade", "websocket")
                    .add("sec-websocket-accept", WEBSOCKET_ACCEPT);
            return upgrade;
        }
        int status = Integer.parseInt(headers.getOrDefault(STATUS_HEADER, "200"));
        String number = headers.containsKey(NUMBERED_HEADER) ? " " + headers.get(ID_HEADER) : "";
        FullHttpResponse response = response(status, "echo" + number + "\n" + PADDING);
        headers.subMap(ADDED_PREFIX, ADDED_PREFIX + Character.MAX_VALUE)
                .forEach((name, value) -> response.headers().add(name.substring(ADDED_PREFIX.length()), value));
        if (status == 302 || status == 401) {
            response.headers().add("location", "http://" + headers.getOrDefault("host", "backend") + "/moved");
        } else if (status == 201) {
            response.headers()
                    .add("set-cookie", "session=1; Path=/")
                    .add("cache-control", "private")
                    .add("x-powered-by", "echo")
                    .add("x-frame-options", "DENY");
        }
        return response;
    }

    private static FullHttpResponse response(int status, String body) {
        var response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), Unpooled.copiedBuffer(body, ISO_8859_1));
        response.headers().add("content-type", "text/html").addInt("content-length", body.length());
        return response;
    }

    private final class ProtocolDetector extends ByteToMessageDecoder {
        private String layers;

        ProtocolDetector(String layers) {
            this.layers = layers;
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < 4) {
                return;
            }
            String start = in.toString(in.readerIndex(), 4, ISO_8859_1);
            if (start.equals("PROX") || start.equals("\r\n\r\n")) {
                readProxyHeader(in);
            } else if (start.charAt(0) == TLS_HANDSHAKE) {
                become(context, tls.newHandler(context.alloc()), new ProtocolDetector(layers + "tls "));
            } else if (start.charAt(0) == 1) {
                become(context, new CgiEcho.FastCgi(EchoBackend.this, layers + "fastcgi"));
            } else if (start.charAt(0) == 0) {
                become(context, new CgiEcho.Uwsgi(EchoBackend.this, layers + "uwsgi"));
            } else if (start.equals("PRI ")) {
                become(context, Http2FrameCodecBuilder.forServer().build(), new Http2MultiplexHandler(streams()));
            } else {
                var aggregator = new HttpObjectAggregator(MAX_BODY_BYTES);
                become(context, new HttpServerCodec(), aggregator, new HttpEcho(layers + "http"));
            }
        }

        private ChannelHandler streams() {
            return new ChannelInitializer<>() {
                @Override
                protected void initChannel(Channel stream) {
                    stream.pipeline()
                            .addLast(new Http2StreamFrameToHttpObjectCodec(/* isServer= */ true))
                            .addLast(new HttpObjectAggregator(MAX_BODY_BYTES), new HttpEcho(layers + "h2"));
                }
            };
        }

        /** Relies on the header arriving in one piece, as its specification requires. */
        private void readProxyHeader(ByteBuf in) {
            String client;
            if (in.getByte(in.readerIndex()) == 'P') {
                String line = in.readString(in.bytesBefore((byte) '\n') + 1, ISO_8859_1);
                client = "v1 " + line.replaceFirst("(?s)PROXY \\w+ ?(\\S*).*", "$1");
            } else {
                ByteBuf addresses =
                        in.readSlice(in.skipBytes(PROXY_V2_HEAD_BYTES - 2).readUnsignedShort());
                client = addresses.readableBytes() < 4
                        ? "v2"
                        : "v2 " + NetUtil.bytesToIpAddress(ByteBufUtil.getBytes(addresses, 0, 4));
            }
            layers += "proxy(" + client + ") ";
        }

        private void become(ChannelHandlerContext context, ChannelHandler... handlers) {
            context.pipeline().addLast(handlers).remove(this);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }

    private final class HttpEcho extends SimpleChannelInboundHandler<FullHttpRequest> {
        private final String protocol;

        HttpEcho(String protocol) {
            this.protocol = protocol;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            SortedMap<String, String> headers = new TreeMap<>();
            request.headers()
                    .forEach(header -> headers.merge(
                            header.getKey().toLowerCase(Locale.ROOT), header.getValue(), (a, b) -> a + ", " + b));
            headers.keySet().removeIf(name -> name.startsWith("x-http2-"));
            String method = request.method().name();
            FullHttpResponse response = respond(
                    protocol, method, request.uri(), headers, request.content().readableBytes());
            if (method.equals("HEAD")) {
                response.content().clear();
            }
            if (!HttpUtil.isKeepAlive(request)) {
                HttpUtil.setKeepAlive(response, false);
            }
            var written = context.writeAndFlush(response);
            if (!HttpUtil.isKeepAlive(request)) {
                written.addListener(ChannelFutureListener.CLOSE);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
