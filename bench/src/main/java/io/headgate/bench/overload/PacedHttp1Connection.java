package io.headgate.bench.overload;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;

/** HTTP/1.1, with or without TLS. It paces a response by not reading its socket. */
final class PacedHttp1Connection extends SimpleChannelInboundHandler<HttpObject> implements PacedConnection {
    private static final int PART_BYTES = 16 << 10;

    private final Channel channel;
    private final Listener listener;
    private long allowedBytes = 1;
    private boolean isChunked;
    private boolean isKeptAlive = true;

    PacedHttp1Connection(Channel channel, Listener listener) {
        this.channel = channel;
        this.listener = listener;
        channel.config().setAutoRead(false);
        channel.pipeline().addLast(new HttpResponseDecoder(new HttpDecoderConfig().setMaxChunkSize(PART_BYTES)), this);
    }

    @Override
    public void sendHead(RequestPlan request) {
        isChunked = request.upload() != null && !request.headers().containsKey("content-length");
        var head = new StringBuilder(requestLine(request) + "host: " + AUTHORITY + "\r\n");
        request.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        write(head + (isChunked ? "transfer-encoding: chunked\r\n\r\n" : "\r\n"));
        channel.flush();
    }

    @Override
    public void sendPartialHead(RequestPlan request) {
        write(requestLine(request) + "host: ");
        channel.flush();
    }

    private static String requestLine(RequestPlan request) {
        return request.method() + " " + request.target() + " HTTP/1.1\r\n";
    }

    private void write(String text) {
        channel.write(ByteBufUtil.writeAscii(channel.alloc(), text));
    }

    @Override
    public int sendableBytes() {
        return channel.isWritable() ? PART_BYTES : 0;
    }

    @Override
    public void sendBody(ByteBuf part, boolean isLast) {
        if (isChunked) {
            write(Integer.toHexString(part.readableBytes()) + "\r\n");
        }
        channel.write(part);
        if (isChunked) {
            write(isLast ? "\r\n0\r\n\r\n" : "\r\n");
        }
        channel.flush();
    }

    @Override
    public void allowReading(int bytes) {
        allowedBytes = Math.min(allowedBytes, 0) + bytes;
        readIfAllowed();
    }

    private void readIfAllowed() {
        if (allowedBytes > 0) {
            channel.read();
        }
    }

    @Override
    public boolean isReusable() {
        return isKeptAlive && channel.isActive();
    }

    @Override
    public void leave(Departure departure) {
        if (departure == Departure.CLOSE) {
            ClientConnector.finish(channel);
        } else {
            ClientConnector.reset(channel);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (message.decoderResult().isFailure()) {
            listener.onFailure(PacedConnection.cause(message.decoderResult().cause()));
            return;
        }
        if (message instanceof HttpResponse head) {
            isKeptAlive = HttpUtil.isKeepAlive(head);
            listener.onHead(head.status().code(), head.headers().get(HttpHeaderNames.CONTENT_ENCODING, ""));
        }
        if (message instanceof HttpContent part) {
            allowedBytes -= part.content().readableBytes();
            listener.onBody(part.content());
        }
        if (message instanceof LastHttpContent) {
            listener.onEnd();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        readIfAllowed();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            context.executor().execute(listener::onWritable);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        listener.onFailure("connection closed");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        listener.onFailure(PacedConnection.cause(cause));
    }
}
