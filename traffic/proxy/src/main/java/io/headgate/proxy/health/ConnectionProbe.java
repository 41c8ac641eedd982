package io.headgate.proxy.health;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.ErrorText;
import io.headgate.preamble.ProxyProtocolHeader;
import io.headgate.proxy.cgi.CgiProbeCodec;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.resolve.EndpointDestination;
import io.headgate.proxy.script.ScriptRun;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.Pool.HealthCheck;
import io.headgate.proxy.upstream.ProxiedAddresses;
import io.headgate.proxy.upstream.UpstreamChannelInitializer;
import io.headgate.proxy.upstream.UpstreamStream;
import io.headgate.proxy.upstream.UpstreamTls;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends one TCP, HTTP or gRPC health probe over a new connection and evaluates the response. Confined to the prober's
 * event loop.
 */
final class ConnectionProbe {
    private static final int MAX_BODY_BYTES = 64 * 1024;
    /** The last handler of every pipeline. */
    private static final String LAST = "last";

    private static final String USER_AGENT = "headgate-health";

    /** Servers may reject these without a Content-Length (RFC 9110, section 8.6). */
    private static final Set<String> METHODS_WITH_BODY = Set.of("POST", "PUT", "PATCH");

    private final Consumer<@Nullable String> result;
    private final Channel channel;
    private boolean done;
    /** Null unless a script has started. */
    private @Nullable ScriptRun script;

    private ConnectionProbe(Channel channel, Consumer<@Nullable String> result) {
        this.channel = channel;
        this.result = result;
        channel.pipeline().addLast(LAST, new Failures());
    }

    /**
     * Sends the probe. Must be called on {@code loop}.
     *
     * @param result receives null if the endpoint passed, otherwise the reason; once, on {@code loop}
     */
    static void send(
            EventLoop loop,
            IoTransport transport,
            Pool pool,
            HealthCheck check,
            SocketAddress address,
            HealthCheck.Probe.Stream kind,
            Duration timeout,
            Consumer<@Nullable String> result) {
        UpstreamTls tls = check.tlsIn(pool);
        ProxyProtocolHeader.Version proxyHeader = check.proxyHeader();
        ChannelFuture connected = transport
                .connectingTo(address, new Bootstrap())
                .group(loop)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.min(Integer.MAX_VALUE, timeout.toMillis() + 1))
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (proxyHeader != null) {
                            channel.pipeline().addLast(new ProxyHeaderSender(proxyHeader));
                        }
                        if (tls != null) {
                            SslHandler ssl = tls.newHandler(channel.alloc(), address);
                            ssl.setHandshakeTimeoutMillis(timeout.toMillis() + 1);
                            channel.pipeline().addLast(ssl);
                        }
                    }
                })
                .connect();
        ConnectionProbe probe = new ConnectionProbe(connected.channel(), result);
        ChannelFuture ready = tls == null ? connected : UpstreamChannelInitializer.afterHandshake(connected);
        ready.addListener(_ -> {
            if (!ready.isSuccess()) {
                probe.finish(ErrorText.of(ready.cause()));
                return;
            }
            switch (kind) {
                case HealthCheck.Probe.Tcp() -> probe.finish(null);
                case HealthCheck.Probe.Script(var script) -> probe.converse(script.newRun());
                case HealthCheck.Probe.Http http -> {
                    switch (pool.protocol()) {
                        case HTTP1 -> probe.http(http, address);
                        case FASTCGI, UWSGI -> {
                            probe.addHandlers(new CgiProbeCodec(pool.protocol()));
                            probe.http(http, address);
                        }
                        case HTTP2 -> probe.http2(http, address);
                    }
                }
                case HealthCheck.Probe.Grpc grpc -> probe.grpc(grpc, address);
            }
        });
        var guard = loop.schedule(
                () -> probe.finish("no response within " + timeout.toMillis() + " ms"),
                timeout.toNanos(),
                java.util.concurrent.TimeUnit.NANOSECONDS);
        connected.channel().closeFuture().addListener(_ -> guard.cancel(false));
    }

    /** Writes the PROXY header as part of connecting, so that it precedes the probe and any TLS handshake. */
    private static final class ProxyHeaderSender extends ChannelOutboundHandlerAdapter {
        private final ProxyProtocolHeader.Version version;

        ProxyHeaderSender(ProxyProtocolHeader.Version version) {
            this.version = version;
        }

        @Override
        public void connect(
                ChannelHandlerContext context, SocketAddress to, SocketAddress from, ChannelPromise promise) {
            ChannelPromise connected = context.newPromise();
            connected.addListener(_ -> {
                if (connected.isSuccess()) {
                    byte[] header = ProxiedAddresses.ownHeader(
                            version, context.channel().localAddress(), to);
                    context.writeAndFlush(Unpooled.wrappedBuffer(header), promise);
                } else {
                    promise.tryFailure(connected.cause());
                }
            });
            context.connect(to, from, connected);
        }
    }

    private void finish(@Nullable String failure) {
        if (!done) {
            done = true;
            channel.close();
            result.accept(
                    script != null && !script.isDone() ? failure + ", while waiting for " + script.awaited() : failure);
        }
    }

    /** Fails the probe on a close or an uncaught error, which Netty would otherwise log as an unhandled exception. */
    private final class Failures extends ChannelInboundHandlerAdapter {
        /** Runs after the codec has completed a close-delimited body. */
        @Override
        public void channelInactive(ChannelHandlerContext context) {
            // Deferred, so that a more specific cause is reported first.
            context.executor().execute(() -> finish("connection closed without a response"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            finish(ErrorText.of(cause));
        }
    }

    private void addHandlers(ChannelHandler... handlers) {
        for (ChannelHandler handler : handlers) {
            channel.pipeline().addBefore(LAST, null, handler);
        }
    }

    private void converse(ScriptRun run) {
        script = run;
        addHandlers(new SimpleChannelInboundHandler<ByteBuf>() {
            @Override
            protected void channelRead0(ChannelHandlerContext context, ByteBuf data) {
                step(run, ByteBufUtil.getBytes(data));
            }
        });
        step(run, new byte[0]);
    }

    private void step(ScriptRun run, byte[] received) {
        byte[] reply = run.step(received);
        if (reply.length > 0) {
            channel.writeAndFlush(Unpooled.wrappedBuffer(reply));
        }
        if (run.isDone()) {
            finish(run.failure());
        }
    }

    private void http(HealthCheck.Probe.Http probe, SocketAddress address) {
        DefaultFullHttpRequest request =
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(probe.method()), probe.path());
        request.headers()
                .set(HttpHeaderNames.HOST, host(probe, address))
                .set(HttpHeaderNames.USER_AGENT, USER_AGENT)
                .set(HttpHeaderNames.CONNECTION, "close");
        probe.headers().forEach(request.headers()::set);
        if (METHODS_WITH_BODY.contains(probe.method())) {
            request.headers().set(HttpHeaderNames.CONTENT_LENGTH, "0");
        }
        HttpDecoderConfig limits = new HttpDecoderConfig()
                .setMaxInitialLineLength(UpstreamStream.RESPONSE_HEAD_LIMITS.requestLineBytes())
                .setMaxHeaderSize(UpstreamStream.RESPONSE_HEAD_LIMITS.headBytes());
        addHandlers(
                new HttpClientCodec(
                        limits, /* parseHttpAfterConnectRequest= */ false, /* failOnMissingResponse= */ false),
                new Http1ResponseHandler(new ResponseCheck(probe)));
        channel.writeAndFlush(request);
    }

    private static String host(HealthCheck.Probe.Http probe, SocketAddress address) {
        String host = probe.host();
        return host == null ? authority(address) : host;
    }

    /**
     * Formats an authority per RFC 3986, section 3.2.2. An IPv6 address is bracketed and loses its zone id, which has
     * meaning only on this host.
     */
    static String authority(SocketAddress target) {
        if (!(target instanceof InetSocketAddress address)) {
            return EndpointDestination.Unix.HOST;
        }
        String host = address.getHostString();
        return address.getAddress() instanceof Inet6Address ip && NetUtil.isValidIpV6Address(host)
                ? "[" + NetUtil.toAddressString(ip) + "]:" + address.getPort()
                : host + ":" + address.getPort();
    }

    /** Evaluates a response by its status and, if the probe configures it, by the beginning of its body. */
    private final class ResponseCheck {
        private final HealthCheck.Probe.Http probe;
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private boolean interim;

        ResponseCheck(HealthCheck.Probe.Http probe) {
            this.probe = probe;
        }

        void head(int status) {
            interim = status < 200;
            if (interim) {
                return;
            }
            if (probe.status().stream().noneMatch(range -> range.first() <= status && status <= range.last())) {
                String expected = probe.status().stream().map(Object::toString).collect(Collectors.joining(", "));
                finish("status " + status + " (expected: " + expected + ")");
            } else if (probe.body() == null) {
                finish(null);
            }
        }

        void body(ByteBuf data, boolean end) throws IOException {
            if (interim) {
                return;
            }
            data.readBytes(body, Math.min(data.readableBytes(), MAX_BODY_BYTES - body.size()));
            if (body.size() == MAX_BODY_BYTES || end) {
                String wanted = probe.body();
                boolean matches = wanted == null || body.toString(UTF_8).contains(wanted);
                finish(matches ? null : "body does not contain \"" + wanted + "\"");
            }
        }
    }

    private final class Http1ResponseHandler extends SimpleChannelInboundHandler<HttpObject> {
        private final ResponseCheck responseCheck;

        Http1ResponseHandler(ResponseCheck responseCheck) {
            this.responseCheck = responseCheck;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) throws IOException {
            if (!part.decoderResult().isSuccess()) {
                finish("malformed response: "
                        + ErrorText.of(part.decoderResult().cause()));
                return;
            }
            if (part instanceof HttpResponse response) {
                responseCheck.head(response.status().code());
            }
            if (part instanceof HttpContent content) {
                responseCheck.body(content.content(), part instanceof LastHttpContent);
            }
        }
    }

    private void http2(HealthCheck.Probe.Http probe, SocketAddress address) {
        Http2Headers headers = new DefaultHttp2Headers()
                .method(probe.method())
                .scheme(encrypted(channel) ? "https" : "http")
                .authority(host(probe, address))
                .path(probe.path())
                .set("user-agent", USER_AGENT);
        probe.headers().forEach(headers::set);
        openStream(
                new Http2ResponseHandler(new ResponseCheck(probe)),
                stream -> stream.writeAndFlush(new DefaultHttp2HeadersFrame(headers, /* endStream= */ true)));
    }

    /**
     * Opens the connection's only stream. HTTP/2 is negotiated by ALPN with TLS, and assumed (prior knowledge) without.
     */
    private void openStream(ChannelHandler responseHandler, Consumer<Http2StreamChannel> request) {
        SslHandler ssl = channel.pipeline().get(SslHandler.class);
        if (ssl != null && !UpstreamChannelInitializer.negotiatedHttp2(ssl)) {
            finish(UpstreamChannelInitializer.WITHOUT_HTTP2);
            return;
        }
        addHandlers(
                Http2FrameCodecBuilder.forClient()
                        .initialSettings(Http2Settings.defaultSettings()
                                .maxHeaderListSize(UpstreamStream.RESPONSE_HEAD_LIMITS.headBytes()))
                        // A finished probe closes its connection without waiting for streams.
                        .gracefulShutdownTimeoutMillis(0)
                        .build(),
                new Http2MultiplexHandler(new RefuseStreams()));
        new Http2StreamChannelBootstrap(channel).handler(responseHandler).open().addListener(opened -> {
            if (opened.isSuccess()) {
                request.accept((Http2StreamChannel) opened.getNow());
            } else {
                finish(ErrorText.of(opened.cause()));
            }
        });
    }

    private void grpc(HealthCheck.Probe.Grpc probe, SocketAddress address) {
        Http2Headers headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme(encrypted(channel) ? "https" : "http")
                .authority(authority(address))
                .path("/grpc.health.v1.Health/Check")
                .set("content-type", "application/grpc")
                .set("te", "trailers")
                .set("user-agent", USER_AGENT);
        openStream(new GrpcResponseHandler(), stream -> {
            stream.write(new DefaultHttp2HeadersFrame(headers));
            stream.writeAndFlush(
                    new DefaultHttp2DataFrame(GrpcHealthCodec.request(probe.service()), /* endStream= */ true));
        });
    }

    private static boolean encrypted(Channel channel) {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    @ChannelHandler.Sharable
    private static final class RefuseStreams extends ChannelInboundHandlerAdapter {
        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.close();
        }
    }

    /** Receives the response frames of the probe's stream. */
    private abstract class StreamResponseHandler extends ChannelInboundHandlerAdapter {
        abstract void headers(Http2Headers headers, boolean end) throws IOException;

        abstract void data(ByteBuf data, boolean end) throws IOException;

        @Override
        public void channelRead(ChannelHandlerContext context, Object frame) throws IOException {
            switch (frame) {
                case Http2HeadersFrame headers -> headers(headers.headers(), headers.isEndStream());
                case Http2DataFrame data -> {
                    try {
                        data(data.content(), data.isEndStream());
                    } finally {
                        data.release();
                    }
                }
                case Http2ResetFrame reset -> finish("stream reset: " + reset.errorCode());
                default -> ReferenceCountUtil.release(frame);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof Http2ResetFrame reset) {
                finish("stream reset: " + reset.errorCode());
            }
            context.fireUserEventTriggered(event);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            finish(ErrorText.of(cause));
        }
    }

    private final class Http2ResponseHandler extends StreamResponseHandler {
        private final ResponseCheck responseCheck;

        Http2ResponseHandler(ResponseCheck responseCheck) {
            this.responseCheck = responseCheck;
        }

        @Override
        void headers(Http2Headers headers, boolean end) throws IOException {
            CharSequence status = headers.status();
            if (status != null) {
                responseCheck.head(HttpResponseStatus.parseLine(status).code());
            }
            if (end) {
                responseCheck.body(Unpooled.EMPTY_BUFFER, /* end= */ true);
            }
        }

        @Override
        void data(ByteBuf data, boolean end) throws IOException {
            responseCheck.body(data, end);
        }
    }

    private final class GrpcResponseHandler extends StreamResponseHandler {
        private final ByteArrayOutputStream message = new ByteArrayOutputStream();

        @Override
        void headers(Http2Headers headers, boolean end) {
            if (end) {
                CharSequence status = headers.get("grpc-status");
                finish(
                        status != null && status.toString().equals("0")
                                ? GrpcHealthCodec.failure(Unpooled.wrappedBuffer(message.toByteArray()))
                                : "grpc-status " + status);
            }
        }

        @Override
        void data(ByteBuf data, boolean end) throws IOException {
            data.readBytes(message, Math.min(data.readableBytes(), MAX_BODY_BYTES - message.size()));
        }
    }
}
