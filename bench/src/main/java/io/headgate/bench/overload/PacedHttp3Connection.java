package io.headgate.bench.overload;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.EpollQuicUtils;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * HTTP/3 for one request, on a UDP socket of its own. It paces the response by not reading the stream, which withholds
 * QUIC's flow control credit. It parses frames itself, for the same reason as {@link PacedHttp2Connection}.
 */
final class PacedHttp3Connection extends SimpleChannelInboundHandler<QuicStreamFrame> implements PacedConnection {
    private static final int WINDOW_BYTES = 64 << 10;
    private static final int PART_BYTES = 16 << 10;
    private static final int MAX_PACKET_BYTES = 1472;
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int H3_NO_ERROR = 0x100;
    private static final int H3_REQUEST_CANCELLED = 0x10c;

    /** The type of a control stream, and an empty SETTINGS frame, which allows no dynamic table. */
    private static final byte[] CONTROL_STREAM = {0, 4, 0};

    private final Channel socket;
    private final Listener listener;
    private @Nullable QuicChannel quic;
    private @Nullable QuicStreamChannel stream;
    private long allowedBytes = 1;

    /** The received part of the current frame, without the payload of DATA. */
    private final ByteBuf frame = Unpooled.buffer(/* initialCapacity= */ 16);

    private long dataBytesLeft;

    PacedHttp3Connection(Channel socket, QuicSslContext tls, Listener listener) {
        this.socket = socket;
        this.listener = listener;
        socket.pipeline()
                .addLast(new QuicClientCodecBuilder()
                        .sslContext(tls)
                        .maxRecvUdpPayloadSize(MAX_PACKET_BYTES)
                        .initialMaxData(2 * WINDOW_BYTES)
                        .initialMaxStreamDataBidirectionalLocal(WINDOW_BYTES)
                        .initialMaxStreamDataUnidirectional(WINDOW_BYTES)
                        .initialMaxStreamsUnidirectional(/* control and QPACK */ 3)
                        .build());
    }

    void connect(InetSocketAddress from, InetSocketAddress to) {
        whenDone(socket.bind(from), () -> handshake(to));
    }

    private void whenDone(Future<?> step, Runnable next) {
        step.addListener(done -> {
            if (done.isSuccess()) {
                next.run();
            } else {
                listener.onFailure(PacedConnection.cause(done.cause()));
            }
        });
    }

    private void handshake(InetSocketAddress server) {
        var connecting = QuicChannel.newBootstrap(socket)
                .option(QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR, EpollQuicUtils.newSegmentedAllocator(16))
                .handler(new ConnectionEvents())
                .streamHandler(new Discarding())
                .remoteAddress(server)
                .connect();
        whenDone(connecting, () -> openStreams(connecting.getNow()));
    }

    private void openStreams(QuicChannel connected) {
        var control = connected.createStream(QuicStreamType.UNIDIRECTIONAL, new Discarding());
        whenDone(control, () -> control.getNow().writeAndFlush(Unpooled.wrappedBuffer(CONTROL_STREAM)));
        var request = connected
                .newStreamBootstrap()
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.RECVBUF_ALLOCATOR, ClientConnector.SMALL_READS)
                .handler(this)
                .create();
        whenDone(request, () -> {
            stream = request.getNow();
            stream.config().setReadFrames(true);
            listener.onConnected();
        });
    }

    @Override
    public void sendHead(RequestPlan request) {
        send(frame(HEADERS, StaticQpack.encode(request)), request.upload() == null);
    }

    @Override
    public void sendPartialHead(RequestPlan request) {
        ByteBuf head = frame(HEADERS, StaticQpack.encode(request));
        send(head.writerIndex(head.writerIndex() / 2), /* isLast= */ false);
    }

    @Override
    public int sendableBytes() {
        return stream == null ? 0 : Math.clamp(stream.bytesBeforeUnwritable(), 0, PART_BYTES);
    }

    @Override
    public void sendBody(ByteBuf part, boolean isLast) {
        send(frame(DATA, part), isLast);
    }

    private ByteBuf frame(int type, ByteBuf payload) {
        ByteBuf whole = socket.alloc()
                .directBuffer(5 + payload.readableBytes())
                .writeByte(type)
                .writeInt(/* a length of four bytes */ 0x8000_0000 | payload.readableBytes())
                .writeBytes(payload);
        payload.release();
        return whole;
    }

    private void send(ByteBuf bytes, boolean isLast) {
        Objects.requireNonNull(stream).writeAndFlush(new DefaultQuicStreamFrame(bytes, isLast));
    }

    @Override
    public void allowReading(int bytes) {
        allowedBytes = Math.min(allowedBytes, 0) + bytes;
        readIfAllowed();
    }

    private void readIfAllowed() {
        if (allowedBytes > 0 && stream != null && stream.isActive()) {
            stream.read();
        }
    }

    @Override
    public boolean isReusable() {
        return false;
    }

    @Override
    public void leave(Departure departure) {
        if (departure != Departure.CLOSE && stream != null) {
            stream.shutdown(H3_REQUEST_CANCELLED);
            socket.eventLoop().schedule(this::close, CANCEL_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            // The caller may be within a read of this connection.
            socket.eventLoop().execute(this::close);
        }
    }

    private void close() {
        if (quic == null) {
            socket.close();
        } else {
            quic.close(/* applicationClose= */ true, H3_NO_ERROR, Unpooled.EMPTY_BUFFER);
            socket.flush().close();
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, QuicStreamFrame received) throws Http2Exception {
        ByteBuf in = received.content();
        allowedBytes -= in.readableBytes();
        while (in.isReadable()) {
            if (dataBytesLeft > 0) {
                int count = (int) Math.min(dataBytesLeft, in.readableBytes());
                dataBytesLeft -= count;
                listener.onBody(in.readSlice(count));
            } else {
                frame.writeByte(in.readByte());
                parseFrame();
            }
        }
        if (received.hasFin() && (dataBytesLeft > 0 || frame.isReadable())) {
            listener.onFailure("stream ended within a frame");
        } else if (received.hasFin()) {
            listener.onEnd();
        }
    }

    private void parseFrame() throws Http2Exception {
        long type = readVarint(frame.readerIndex(0));
        long length = type < 0 ? -1 : readVarint(frame);
        if (length < 0 || (type != DATA && frame.readableBytes() < length)) {
            frame.readerIndex(0);
            return;
        }
        if (type == DATA) {
            dataBytesLeft = length;
        } else if (type == HEADERS) {
            StaticQpack.ResponseHead head = StaticQpack.decode(frame);
            if (head.status() != 0) {
                listener.onHead(head.status(), head.encoding());
            }
        }
        frame.clear();
    }

    /** Returns a variable-length integer, or -1 if it is incomplete. */
    private static long readVarint(ByteBuf in) {
        int bytes = in.isReadable() ? 1 << (in.getUnsignedByte(in.readerIndex()) >> 6) : 1;
        if (!in.isReadable(bytes)) {
            return -1;
        }
        long value = in.readByte() & 0x3f;
        for (int i = 1; i < bytes; i++) {
            value = value << 8 | in.readUnsignedByte();
        }
        return value;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        readIfAllowed();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            context.executor().execute(listener::onWritable);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        listener.onFailure(PacedConnection.cause(cause));
    }

    private final class ConnectionEvents extends ChannelInboundHandlerAdapter {
        private String closeCause = "connection closed";

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            quic = (QuicChannel) context.channel();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof QuicConnectionCloseEvent close) {
                closeCause = "CONNECTION_CLOSE 0x" + Integer.toHexString(close.error());
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            listener.onFailure(((QuicChannel) context.channel()).isTimedOut() ? "idle timeout" : closeCause);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            listener.onFailure(PacedConnection.cause(cause));
        }
    }

    /** Reads the server's control and QPACK streams. */
    @ChannelHandler.Sharable
    private static final class Discarding extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ReferenceCountUtil.release(message);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            // The request's stream or the connection reports the failure.
        }
    }
}
