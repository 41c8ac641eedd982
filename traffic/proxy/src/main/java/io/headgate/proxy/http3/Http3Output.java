package io.headgate.proxy.http3;

import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.quic.QuicConnection;
import io.headgate.proxy.quic.VarInts;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Writes the frames of one response, and tracks what QUIC's flow and congestion control have not accepted yet. It
 * writes bytes past Netty's HTTP/3 codec, so that a small response is one buffer and one native call. Confined to one
 * event loop.
 */
final class Http3Output {
    /** The queued bytes above which the response is paused. */
    private static final int MAX_QUEUED_BYTES = 64 << 10;

    /** Shorter data is copied behind its frame header. */
    private static final int MAX_COPIED_BYTES = 4096;

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int MAX_FRAME_HEADER_BYTES = 1 + VarInts.MAX_BYTES;

    /** The receiver of the outcomes of writes. The methods may be called during a write. */
    interface Listener {
        /** Reports that data has to wait. */
        void queued();

        /** Reports that data has left the queue. */
        void dequeued();

        /** Reports that QUIC has accepted the end of the stream. */
        void sentEnd();

        /** Reports that the stream or its connection no longer accepts data. */
        void writeFailed();
    }

    private final QuicConnection transport;

    /** The first of the stream's pipeline. */
    private final ChannelHandlerContext context;

    private final Listener listener;

    /** Null until a buffer has to wait. Netty owns them. */
    private @Nullable ArrayDeque<ByteBuf> queue;

    private long queuedBytes;
    private long dequeuedBytes;

    Http3Output(QuicConnection transport, ChannelHandlerContext context, Listener listener) {
        this.transport = transport;
        this.context = context;
        this.listener = listener;
    }

    boolean isWritable() {
        return queuedBytes < transport.worker().buffers().size(MAX_QUEUED_BYTES);
    }

    boolean isEmpty() {
        return queue == null || queue.isEmpty();
    }

    /** Returns a number that changes whenever queued bytes are accepted. */
    long progress() {
        ByteBuf first = queue == null ? null : queue.peek();
        return dequeuedBytes - (first == null ? 0 : first.readableBytes());
    }

    /** Writes a field section, and the bytes {@code body[from..from+length)} behind it. Does not own {@code body}. */
    void headers(ByteSink section, ByteBuf body, int from, int length, boolean end) {
        ByteBuf out = buffer(section.length() + MAX_FRAME_HEADER_BYTES + copied(length));
        VarInts.write(out.writeByte(HEADERS), section.length()).writeBytes(section.bytes(), 0, section.length());
        writeWithData(out, body, from, length, end);
    }

    /** Writes a part of the body, and takes ownership of it. */
    void data(ByteBuf data) {
        try {
            int length = data.readableBytes();
            if (length > 0) {
                writeWithData(buffer(copied(length)), data, data.readerIndex(), length, /* end= */ false);
            }
        } finally {
            data.release();
        }
    }

    /** Ends with an empty DATA frame, because quiche 0.30.1 can lose a FIN that has no data (its issue 2800). */
    void end() {
        write(buffer(0).writeByte(DATA).writeByte(0), /* end= */ true);
    }

    private static int copied(int length) {
        return length <= MAX_COPIED_BYTES ? length : 0;
    }

    private ByteBuf buffer(int payloadBytes) {
        return context.alloc().directBuffer(MAX_FRAME_HEADER_BYTES + payloadBytes);
    }

    private void writeWithData(ByteBuf out, ByteBuf body, int from, int length, boolean end) {
        if (length > 0) {
            VarInts.write(out.writeByte(DATA), length);
        }
        if (length <= MAX_COPIED_BYTES) {
            write(length == 0 ? out : out.writeBytes(body, from, length), end);
            return;
        }
        // quiche reads by address. Netty would copy a heap buffer too, and the queue would then hold a released one.
        ByteBuf data = body.hasMemoryAddress() && body.nioBufferCount() == 1
                ? body.retainedSlice(from, length)
                : buffer(length).writeBytes(body, from, length);
        write(out, /* end= */ false);
        write(data, end);
    }

    private void write(ByteBuf data, boolean end) {
        transport.sendSoon();
        int length = data.readableBytes();
        ChannelFuture written = context.write(end ? new DefaultQuicStreamFrame(data, /* fin= */ true) : data);
        if (written.isDone()) {
            completed(written.isSuccess(), end);
            return;
        }
        if (queue == null) {
            queue = new ArrayDeque<>();
        }
        ArrayDeque<ByteBuf> waiting = queue;
        int left = data.readableBytes();
        waiting.add(data);
        queuedBytes += left;
        transport.memory().addQueued(left);
        listener.queued();
        written.addListener(result -> {
            waiting.remove();
            queuedBytes -= left;
            transport.memory().addQueued(-left);
            dequeuedBytes += length;
            listener.dequeued();
            completed(result.isSuccess(), end);
        });
    }

    private void completed(boolean isSuccess, boolean end) {
        if (!isSuccess) {
            listener.writeFailed();
        } else if (end) {
            listener.sentEnd();
        }
    }
}
