package io.headgate.proxy.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TransferBuffersTest {
    private boolean isScarce;
    private int checks;
    private final TransferBuffers buffers = new TransferBuffers(() -> {
        checks++;
        return isScarce;
    });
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
        isScarce = true;
        assertThat(writesUntilFull())
                .as("the write that lowers the limit, and one more")
                .isEqualTo(2);
        assertThat(writesUntilFull()).isEqualTo(1);
        isScarce = false;
        writesUntilFull();
        assertThat(writesUntilFull()).isEqualTo(16);
    }

    @Test
    void readsAreShortOnlyWhileMemoryIsScarce() {
        assertThat(lastOfFullReads()).isEqualTo(TransferBuffers.MAX_READ_BYTES);
        isScarce = true;
        assertThat(lastOfFullReads()).isEqualTo(TransferBuffers.SMALL_BYTES);
        isScarce = false;
        assertThat(lastOfFullReads()).isEqualTo(TransferBuffers.MAX_READ_BYTES);
    }

    @Test
    void smallMessagesDoNotCheckTheMemory() {
        channel.write(Unpooled.wrappedBuffer(new byte[1000]));

        assertThat(buffers.isWritable(channel)).isTrue();
        assertThat(reads().guess()).isEqualTo(2048);
        assertThat(checks).isZero();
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
