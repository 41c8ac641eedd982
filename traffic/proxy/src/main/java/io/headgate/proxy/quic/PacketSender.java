package io.headgate.proxy.quic;

import io.headgate.libc.Errno;
import io.headgate.proxy.l4.UdpMessageBatch;
import io.headgate.proxy.stats.DropReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.unix.Socket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the outgoing packets of one socket, and sends them in batches. Consecutive packets of one size to one
 * address become one message, which the kernel or the network card splits (generic segmentation offload). A packet that
 * the kernel rejects is dropped, and QUIC treats that as congestion. Confined to one event loop.
 */
final class PacketSender {
    private static final int BUFFER_BYTES = 256 << 10;

    /** A message is at most 64 KiB long, with at most 64 segments. */
    private static final int MAX_SEGMENTS = 48;

    /** The error of a network card that cannot compute the checksums of segments. */
    private static final int EIO = 5;

    /** The packets of one message. */
    private static final class Message {
        InetSocketAddress to = new InetSocketAddress(0);

        @Nullable
        InetAddress from;

        int offset;
        int length;
        int segmentBytes;
        int segments;
    }

    private final Socket socket;
    private final ObjLongConsumer<DropReason> drops;
    private final UdpMessageBatch batch = new UdpMessageBatch();
    private final Message[] messages = new Message[UdpMessageBatch.SIZE];
    private final ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer(BUFFER_BYTES, BUFFER_BYTES);
    private int count;
    private int maxSegments;

    PacketSender(Socket socket, ObjLongConsumer<DropReason> drops) {
        this.socket = socket;
        this.drops = drops;
        maxSegments = UdpMessageBatch.supportsSegments(socket) ? MAX_SEGMENTS : 1;
        for (int i = 0; i < messages.length; i++) {
            messages[i] = new Message();
        }
    }

    /**
     * Copies a packet. It is sent at the next {@link #flush} or earlier.
     *
     * @param from the source address, or null if the socket has only one
     */
    void add(ByteBuf packet, InetSocketAddress to, @Nullable InetAddress from) {
        int length = packet.readableBytes();
        if (length > buffer.writableBytes()) {
            flush();
        }
        if (count == 0 || !canExtend(messages[count - 1], length, to, from)) {
            if (count == messages.length) {
                flush();
            }
            Message next = messages[count++];
            next.to = to;
            next.from = from;
            next.offset = buffer.writerIndex();
            next.length = 0;
            next.segmentBytes = length;
            next.segments = 0;
        }
        Message message = messages[count - 1];
        message.length += length;
        message.segments++;
        buffer.writeBytes(packet, packet.readerIndex(), length);
    }

    @SuppressWarnings("ReferenceEquality") // the packets of a connection share their address objects
    private boolean canExtend(Message last, int length, InetSocketAddress to, @Nullable InetAddress from) {
        return last.to == to
                && last.from == from
                && last.segments < maxSegments
                && length <= last.segmentBytes
                && last.length == last.segments * last.segmentBytes;
    }

    void flush() {
        for (int first = 0; first < count; ) {
            for (int i = first; i < count; i++) {
                Message message = messages[i];
                batch.put(i - first, buffer.memoryAddress() + message.offset, message.length, message.to, message.from);
                if (message.segments > 1) {
                    batch.segment(i - first, message.segmentBytes);
                }
            }
            int sent = batch.send(socket.intValue(), count - first);
            if (sent <= 0) {
                failed(messages[first], -sent);
            }
            first += Math.max(1, sent);
        }
        count = 0;
        buffer.clear();
    }

    private void failed(Message message, int errno) {
        if (errno == EIO && message.segments > 1) {
            maxSegments = 1;
        }
        drops.accept(errno == Errno.EAGAIN ? DropReason.SEND_BUFFER : DropReason.SEND_ERROR, message.segments);
    }

    void close() {
        flush();
        buffer.release();
    }
}
