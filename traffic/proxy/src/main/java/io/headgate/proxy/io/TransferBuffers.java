package io.headgate.proxy.io;

import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.NodeMemory;
import io.netty.channel.Channel;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.util.internal.AdaptiveCalculator;

/**
 * Sizes the reads and the write queues of connections. Large ones save system calls, but a transfer whose receiver
 * stalls keeps a full queue and one more read in memory. Both are therefore small under memory pressure. Thread-safe.
 */
public final class TransferBuffers {
    /** One TLS record. */
    static final int SMALL_BYTES = 16 * 1024;

    static final int MAX_READ_BYTES = 128 * 1024;
    private static final int MIN_READ_BYTES = 512;
    private static final int FIRST_READ_BYTES = 2048;

    private static final WriteBufferWaterMark LARGE_QUEUE = new WriteBufferWaterMark(64 * 1024, 256 * 1024);
    private static final WriteBufferWaterMark SMALL_QUEUE = new WriteBufferWaterMark(SMALL_BYTES / 2, SMALL_BYTES);

    /** Like {@link #SMALL_QUEUE}, and marks a socket whose queue in the kernel is small too. Compared by identity. */
    private static final WriteBufferWaterMark SLOW_QUEUE = new WriteBufferWaterMark(SMALL_BYTES / 2, SMALL_BYTES);

    /** A socket's unsent data may take this fraction of the node's memory: 128 KiB of 256 MiB. */
    private static final int UNSENT_DIVISOR = 2048;

    /** The default maximum of {@code net.ipv4.tcp_wmem}, from which on a limit has no effect. */
    private static final int MAX_UNSENT_BYTES = 4 << 20;

    private final NodeMemory memory;
    private final Reads reads = new Reads();

    public TransferBuffers(NodeMemory memory) {
        this.memory = memory;
    }

    /** Returns the size for a read, a queue or a window that has {@code bytes} without pressure. */
    public static int size(NodeMemory memory, int bytes) {
        return bytes > SMALL_BYTES && memory.isNarrow() ? SMALL_BYTES : bytes;
    }

    /** See {@link #size(NodeMemory, int)}. */
    public int size(int bytes) {
        return size(memory, bytes);
    }

    /**
     * Returns the value for {@code TCP_NOTSENT_LOWAT}, or 0 for the system's default. Without it, the kernel queues
     * megabytes for each slow receiver, and charges them to the cgroup. It does not limit the data in flight.
     */
    public static int maxUnsentBytes(NodeMemory memory) {
        if (memory.isAtLeast(MemoryPressure.SLOW)) {
            return SMALL_BYTES;
        }
        long bytes = memory.sizeBytes() / UNSENT_DIVISOR;
        return bytes >= MAX_UNSENT_BYTES ? 0 : (int) Math.max(SMALL_BYTES, bytes);
    }

    /** Call it before the channel's first read. */
    void apply(Channel channel) {
        int unsentBytes = maxUnsentBytes(memory);
        channel.config().setWriteBufferWaterMark(unsentBytes == SMALL_BYTES ? SLOW_QUEUE : LARGE_QUEUE);
        channel.config().setRecvByteBufAllocator(reads);
        if (unsentBytes > 0) {
            limitUnsent(channel, unsentBytes);
        }
    }

    private static void limitUnsent(Channel channel, int bytes) {
        if (channel instanceof EpollSocketChannel socket && socket.isOpen()) {
            socket.config().setTcpNotSentLowAt(bytes);
        }
    }

    /** Returns {@link Channel#isWritable}, and adjusts the limit of the queue for the next write. */
    @SuppressWarnings("ReferenceEquality") // see SLOW_QUEUE
    public boolean isWritable(Channel channel) {
        WriteBufferWaterMark current = channel.config().getWriteBufferWaterMark();
        WriteBufferWaterMark wanted = switch (memory.pressure()) {
            case NONE, SHRINK, NARROW -> memory.isNarrow() ? SMALL_QUEUE : LARGE_QUEUE;
            case SLOW, REJECT, CLOSE, FULL -> SLOW_QUEUE;
        };
        if (wanted != current) {
            channel.config().setWriteBufferWaterMark(wanted);
            if (wanted == SLOW_QUEUE || current == SLOW_QUEUE) {
                limitUnsent(channel, maxUnsentBytes(memory));
            }
        }
        return channel.isWritable();
    }

    /** Estimates the memory behind an unwritable channel, or returns 0. A queued file region takes none. */
    public static long backlogBytes(Channel channel) {
        return channel.isWritable()
                ? 0
                : Math.min(channel.bytesBeforeWritable(), LARGE_QUEUE.high())
                        + channel.config().getWriteBufferLowWaterMark();
    }

    /** Grows reads that fill their buffer and shrinks the others, like Netty's adaptive allocator. */
    private final class Reads extends DefaultMaxMessagesRecvByteBufAllocator {
        @Override
        public ExtendedHandle newHandle() {
            return new OfChannel();
        }

        private final class OfChannel extends MaxMessageHandle {
            private final AdaptiveCalculator size =
                    new AdaptiveCalculator(MIN_READ_BYTES, FIRST_READ_BYTES, MAX_READ_BYTES);

            @Override
            public int guess() {
                return size(size.nextSize());
            }

            @Override
            public void lastBytesRead(int bytes) {
                if (bytes == attemptedBytesRead()) {
                    size.record(bytes);
                }
                super.lastBytesRead(bytes);
            }

            @Override
            public void readComplete() {
                size.record(totalBytesRead());
            }
        }
    }
}
