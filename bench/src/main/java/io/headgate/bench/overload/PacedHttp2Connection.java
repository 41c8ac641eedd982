package io.headgate.bench.overload;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameReader;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * HTTP/2 with the initial windows of 64 KiB. It paces a response by withholding WINDOW_UPDATE. It uses Netty's frame
 * reader and writer directly: the full codec would hide a body of the wrong length behind a stream error.
 */
final class PacedHttp2Connection extends ByteToMessageDecoder implements PacedConnection {
    private static final int PART_BYTES = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;

    private final Channel channel;
    private final ChannelHandlerContext context;
    private final Listener listener;
    private final Http2FrameReader reader = new DefaultHttp2FrameReader();
    private final Http2FrameWriter writer = new DefaultHttp2FrameWriter();
    private final Frames frames = new Frames();

    /** The current or last stream; negative before the first. */
    private int stream = -1;

    private boolean isStreamOpen;
    private boolean hasGoAway;
    private boolean hasSentPartialFrame;
    private int initialSendWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;
    private long connectionSendWindow = Http2CodecUtil.DEFAULT_WINDOW_SIZE;

    /** The stream's send window minus the initial one, which the server can change at any time. */
    private long streamSendBalance;

    // Received bytes for which the server has not got a WINDOW_UPDATE.
    private int connectionWithheldBytes;
    private int streamWithheldBytes;

    PacedHttp2Connection(Channel channel, Listener listener) {
        this.channel = channel;
        this.listener = listener;
        context = channel.pipeline().addLast(this).lastContext();
    }

    @Override
    public void sendHead(RequestPlan request) {
        nextStream();
        Http2Headers headers = new DefaultHttp2Headers()
                .method(request.method())
                .scheme("https")
                .authority(AUTHORITY)
                .path(request.target());
        request.headers().forEach(headers::add);
        isStreamOpen = true;
        writer.writeHeaders(context, stream, headers, 0, request.upload() == null, context.newPromise());
        context.flush();
    }

    @Override
    public void sendPartialHead(RequestPlan request) {
        nextStream();
        hasSentPartialFrame = true;
        context.writeAndFlush(Unpooled.buffer()
                .writeMedium(/* length= */ 100)
                .writeByte(Http2FrameTypes.HEADERS)
                .writeByte(Http2Flags.END_HEADERS)
                .writeInt(stream)
                .writeByte(/* :method GET */ 0x82));
    }

    private void nextStream() {
        if (stream < 0) {
            context.write(Http2CodecUtil.connectionPrefaceBuf());
            writer.writeSettings(context, new Http2Settings().pushEnabled(false), context.newPromise());
        }
        stream += 2;
        streamSendBalance = 0;
        streamWithheldBytes = 0;
    }

    @Override
    public int sendableBytes() {
        long window = Math.min(connectionSendWindow, initialSendWindow + streamSendBalance);
        return channel.isWritable() ? Math.clamp(window, 0, PART_BYTES) : 0;
    }

    @Override
    public void sendBody(ByteBuf part, boolean isLast) {
        connectionSendWindow -= part.readableBytes();
        streamSendBalance -= part.readableBytes();
        writer.writeData(context, stream, part, /* padding= */ 0, isLast, context.newPromise());
        context.flush();
    }

    @Override
    public void allowReading(int bytes) {
        connectionWithheldBytes -= grant(/* stream= */ 0, Math.min(bytes, connectionWithheldBytes));
        streamWithheldBytes -= grant(stream, Math.min(bytes, streamWithheldBytes));
        context.flush();
    }

    private int grant(int stream, int bytes) {
        if (bytes > 0) {
            writer.writeWindowUpdate(context, stream, bytes, context.newPromise());
        }
        return bytes;
    }

    @Override
    public boolean isReusable() {
        return !hasGoAway && channel.isActive();
    }

    @Override
    public void leave(Departure departure) {
        if (departure == Departure.CLOSE) {
            ClientConnector.finish(channel);
        } else if (departure == Departure.CANCEL && isStreamOpen) {
            writer.writeRstStream(context, stream, Http2Error.CANCEL.code(), context.newPromise());
            context.flush();
            channel.eventLoop().schedule(() -> ClientConnector.finish(channel), CANCEL_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            ClientConnector.reset(channel);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Http2Exception {
        if (hasSentPartialFrame) {
            // An acknowledgement would become part of that frame.
            in.skipBytes(in.readableBytes());
        } else {
            reader.readFrame(context, in, frames);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            context.executor().execute(listener::onWritable);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        super.channelInactive(context);
        reader.close();
        listener.onFailure("connection closed");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        listener.onFailure(PacedConnection.cause(cause));
    }

    private final class Frames extends Http2FrameAdapter {
        @Override
        public void onHeadersRead(
                ChannelHandlerContext context, int id, Http2Headers headers, int padding, boolean isLast) {
            if (headers.status() != null) {
                listener.onHead(
                        Integer.parseInt(headers.status().toString()),
                        headers.get("content-encoding", "").toString());
            }
            endIf(isLast);
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext context,
                int id,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean isExclusive,
                int padding,
                boolean isLast) {
            onHeadersRead(context, id, headers, padding, isLast);
        }

        @Override
        public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast) {
            int bytes = data.readableBytes() + padding;
            connectionWithheldBytes += bytes;
            streamWithheldBytes += bytes;
            listener.onBody(data);
            endIf(isLast);
            return bytes;
        }

        private void endIf(boolean isLast) {
            if (isLast) {
                isStreamOpen = false;
                streamWithheldBytes = 0;
                listener.onEnd();
            }
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext context, int id, long error) {
            if (id == stream && isStreamOpen) {
                isStreamOpen = false;
                listener.onFailure("RST_STREAM " + Http2Error.valueOf(error));
            }
        }

        @Override
        public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) {
            initialSendWindow = Objects.requireNonNullElse(settings.initialWindowSize(), initialSendWindow);
            writer.writeSettingsAck(context, context.newPromise());
            context.flush();
            listener.onWritable();
        }

        @Override
        public void onPingRead(ChannelHandlerContext context, long data) {
            writer.writePing(context, /* ack= */ true, data, context.newPromise());
            context.flush();
        }

        @Override
        public void onGoAwayRead(ChannelHandlerContext context, int lastStream, long error, ByteBuf debug) {
            hasGoAway = true;
            if (isStreamOpen && stream > lastStream) {
                isStreamOpen = false;
                listener.onUnprocessed();
            }
        }

        @Override
        public void onWindowUpdateRead(ChannelHandlerContext context, int id, int bytes) {
            if (id == 0) {
                connectionSendWindow += bytes;
            } else if (id == stream) {
                streamSendBalance += bytes;
            }
            listener.onWritable();
        }
    }
}
