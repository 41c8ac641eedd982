package io.headgate.proxy.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.NodeMemory;
import io.headgate.proxy.testing.TestPressure;
import io.netty.buffer.Unpooled;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TransferBuffersTest {
    private final NodeMemory memory = new NodeMemory(1 << 30);
    private final TransferBuffers buffers = new TransferBuffers(memory);
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @BeforeEach
    void apply() {
        buffers.apply(channel);
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void theQueueIsShortOnlyWhileMemoryIsScarce() {
        assertThat(writesUntilFull()).isEqualTo(16);
        TestPressure.set(memory, MemoryPressure.NARROW);
        assertThat(writesUntilFull()).isEqualTo(1);
        TestPressure.set(memory, MemoryPressure.SHRINK);
        assertThat(writesUntilFull()).isEqualTo(16);
    }

    @Test
    void readsAreShortOnlyWhileMemoryIsScarce() {
        assertThat(lastOfFullReads()).isEqualTo(TransferBuffers.MAX_READ_BYTES);
        TestPressure.set(memory, MemoryPressure.NARROW);
        assertThat(lastOfFullReads()).isEqualTo(TransferBuffers.SMALL_BYTES);
        TestPressure.set(memory, MemoryPressure.SHRINK);
        assertThat(lastOfFullReads()).isEqualTo(TransferBuffers.MAX_READ_BYTES);
    }

    @Test
    void theKernelsQueueFollowsTheNodesSizeAndThePressure() {
        assertThat(TransferBuffers.maxUnsentBytes(new NodeMemory(2L << 30)))
                .as("the system's default")
                .isZero();
        TestPressure.set(memory, MemoryPressure.NARROW);
        assertThat(TransferBuffers.maxUnsentBytes(memory)).isEqualTo(128 << 10);
        TestPressure.set(memory, MemoryPressure.SLOW);
        assertThat(TransferBuffers.maxUnsentBytes(memory)).isEqualTo(16 << 10);
    }

    /** Fills the queue, and then sends it. */
    private int writesUntilFull() {
        int writes = 0;
        for (; buffers.isWritable(channel); writes++) {
            channel.write(Unpooled.wrappedBuffer(new byte[TransferBuffers.SMALL_BYTES]));
        }
        channel.flush();
        return writes;
    }

    private int lastOfFullReads() {
        RecvByteBufAllocator.ExtendedHandle reads = reads();
        for (int i = 0; i < 10; i++) {
            reads.reset(channel.config());
            reads.attemptedBytesRead(reads.guess());
            reads.lastBytesRead(reads.attemptedBytesRead());
            reads.readComplete();
        }
        return reads.attemptedBytesRead();
    }

    private RecvByteBufAllocator.ExtendedHandle reads() {
        return (RecvByteBufAllocator.ExtendedHandle) channel.unsafe().recvBufAllocHandle();
    }
}
