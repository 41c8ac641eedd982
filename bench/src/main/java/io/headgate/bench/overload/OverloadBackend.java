package io.headgate.bench.overload;

import io.headgate.bench.process.ServerLaunch;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.ResourceLeakDetector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The backend process: one event loop that serves HTTP/1.1 on the ports in its arguments. The last segment of a path
 * selects the action, and the query names a {@link SeededBody}.
 *
 * <ul>
 *   <li>{@code download} sends the body, without a length if the query has {@code chunked};
 *   <li>{@code upload} verifies the body, and reads at most {@code rate} bytes per second if the query has that;
 *   <li>{@code hang} never responds;
 *   <li>any other, such as a health check or an export of spans, gets an empty 200.
 * </ul>
 *
 * <p>It prints each wrong upload, because the client may never get the response.
 */
final class OverloadBackend extends SimpleChannelInboundHandler<HttpObject> {
    static final String LISTENING = "listening";
    static final String WRONG_BODY = "wrong body: ";

    /** Small, so that thousands of stalled connections do not use up the kernel's memory for TCP. */
    private static final int SOCKET_BUFFER_BYTES = 32 << 10;

    private static final int PART_BYTES = 64 << 10;
    private static final int PAUSES_PER_SECOND = 2;

    private QueryStringDecoder target = new QueryStringDecoder("/");
    private @Nullable BodyVerifier upload;
    private int bytesPerSecond;
    private int bytesSincePause;
    private @Nullable SeededBody download;
    private long sentBytes;

    private OverloadBackend() {}

    public static void main(String... ports) throws InterruptedException {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        var server = new ServerBootstrap()
                .group(new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory()))
                .channel(EpollServerSocketChannel.class)
                .option(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES)
                .childOption(ChannelOption.SO_SNDBUF, 2 * SOCKET_BUFFER_BYTES)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        var decoding = new HttpDecoderConfig().setMaxChunkSize(PART_BYTES);
                        channel.pipeline().addLast(new HttpServerCodec(decoding), new OverloadBackend());
                    }
                });
        for (String port : ports) {
            server.bind("127.0.0.1", Integer.parseInt(port)).sync();
        }
        // The first request would otherwise wait for the blocks of bodies to be generated.
        System.out.println(LISTENING + ", with bodies such as " + SeededBody.numbered(0));
    }

    static ServerLaunch launch(List<Integer> ports) {
        return ServerLaunch.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        OverloadBackend.class.getName())
                .with(ports.stream().map(String::valueOf).toList());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (message.decoderResult().isFailure()) {
            context.close();
            return;
        }
        if (message instanceof HttpRequest request) {
            target = new QueryStringDecoder(request.uri());
            upload = isAction("upload") ? new BodyVerifier(body(), /* encoding= */ "") : null;
            bytesPerSecond = number("rate");
        }
        if (message instanceof HttpContent part && upload != null) {
            upload.accept(part.content());
            throttle(context, part.content().readableBytes());
        }
        if (message instanceof LastHttpContent && !isAction("hang")) {
            respond(context);
        }
    }

    private boolean isAction(String action) {
        return target.path().endsWith("/" + action);
    }

    private int number(String parameter) {
        return Integer.parseInt(
                target.parameters().getOrDefault(parameter, List.of("0")).getFirst());
    }

    private SeededBody body() {
        return new SeededBody(number("seed"), number("bytes"));
    }

    private void throttle(ChannelHandlerContext context, int bytes) {
        if (bytesPerSecond == 0) {
            return;
        }
        bytesSincePause += bytes;
        ChannelConfig config = context.channel().config();
        if (config.isAutoRead() && bytesSincePause >= bytesPerSecond / PAUSES_PER_SECOND) {
            config.setAutoRead(false);
            context.executor()
                    .schedule(
                            () -> config.setAutoRead(true),
                            1000L * bytesSincePause / bytesPerSecond,
                            TimeUnit.MILLISECONDS);
            bytesSincePause = 0;
        }
    }

    private void respond(ChannelHandlerContext context) {
        if (isAction("download")) {
            startDownload(context);
            return;
        }
        Optional<String> error = upload == null ? Optional.empty() : upload.errorAtEnd();
        error.ifPresent(text -> System.out.println(WRONG_BODY + "upload " + target.uri() + " " + text));
        var response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                error.isEmpty() ? HttpResponseStatus.OK : HttpResponseStatus.UNPROCESSABLE_ENTITY);
        HttpUtil.setContentLength(response, 0);
        context.channel().config().setAutoRead(true);
        context.writeAndFlush(response);
    }

    private void startDownload(ChannelHandlerContext context) {
        SeededBody body = body();
        var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        head.headers().set(HttpHeaderNames.CONTENT_TYPE, body.isText() ? "text/plain" : "application/octet-stream");
        if (target.path().startsWith("/cached/")) {
            head.headers().set(HttpHeaderNames.CACHE_CONTROL, "max-age=120");
        }
        if (target.parameters().containsKey("chunked")) {
            HttpUtil.setTransferEncodingChunked(head, /* chunked= */ true);
        } else {
            HttpUtil.setContentLength(head, body.length());
        }
        context.write(head);
        download = body;
        sentBytes = 0;
        continueDownload(context);
    }

    private void continueDownload(ChannelHandlerContext context) {
        while (download != null && context.channel().isWritable()) {
            ByteBuf part = Unpooled.wrappedBuffer(download.part(sentBytes, PART_BYTES));
            sentBytes += part.readableBytes();
            if (sentBytes == download.length()) {
                download = null;
                context.write(new DefaultLastHttpContent(part));
            } else {
                context.write(new DefaultHttpContent(part));
            }
        }
        context.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        // The event also fires within a flush, where another flush would be ignored.
        if (context.channel().isWritable()) {
            context.executor().execute(() -> continueDownload(context));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException)) {
            System.out.println(target.uri() + ": " + cause);
        }
        context.close();
    }
}
