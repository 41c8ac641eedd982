package io.headgate.proxy.io;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.channel.Channel;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.internal.AdaptiveCalculator;
import io.netty.util.internal.PlatformDependent;
import java.util.function.BooleanSupplier;

/**
 * Sizes the reads and the write queues of HTTP connections. Large ones save system calls, but a transfer whose receiver
 * stalls keeps a full queue and one more read in memory. Both are therefore small while memory is scarce. Small
 * messages never cause that check. Thread-safe.
 */
public final class TransferBuffers {
    /** One TLS record. */
    static final int SMALL_BYTES = 16 * 1024;

    static final int MAX_READ_BYTES = 128 * 1024;
    private static final int MIN_READ_BYTES = 512;
    private static final int FIRST_READ_BYTES = 2048;

    private static final WriteBufferWaterMark LARGE_QUEUE = new WriteBufferWaterMark(64 * 1024, 256 * 1024);
    private static final WriteBufferWaterMark SMALL_QUEUE = new WriteBufferWaterMark(SMALL_BYTES / 2, SMALL_BYTES);

    /** The limit equals the maximum heap by default, and a small container cannot hold both. */
    private static final long SCARCE_BYTES = PlatformDependent.maxDirectMemory() / 4;

    /** Memory is scarce while the buffer pool exceeds a quarter of the limit on direct memory. */
    public static final TransferBuffers OF_PROCESS =
            new TransferBuffers(() -> ByteBufAllocator.DEFAULT instanceof ByteBufAllocatorMetricProvider pool
                    && pool.metric().usedDirectMemory() > SCARCE_BYTES);

    private final BooleanSupplier isMemoryScarce;
    private final Reads reads = new Reads();

    TransferBuffers(BooleanSupplier isMemoryScarce) {
        this.isMemoryScarce = isMemoryScarce;
    }

    /** Call it before the channel's first read. */
    void apply(Channel channel) {
        channel.config().setWriteBufferWaterMark(LARGE_QUEUE);
        channel.config().setRecvByteBufAllocator(reads);
    }

    /** Returns {@link Channel#isWritable}, and adjusts the limit of the queue for the next write. */
    public boolean isWritable(Channel channel) {
        WriteBufferWaterMark current = channel.config().getWriteBufferWaterMark();
        if (current.high() - channel.bytesBeforeUnwritable() >= SMALL_BYTES) {
            WriteBufferWaterMark wanted = isMemoryScarce.getAsBoolean() ? SMALL_QUEUE : LARGE_QUEUE;
            if (wanted.high() != current.high()) {
                channel.config().setWriteBufferWaterMark(wanted);
            }
        }
        return channel.isWritable();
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
                int bytes = size.nextSize();
                return bytes > SMALL_BYTES && isMemoryScarce.getAsBoolean() ? SMALL_BYTES : bytes;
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
