package io.headgate.proxy.http1;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WebSocketFrameTrackerTest {
    @Test
    void theNextBoundaryIsFoundFromEveryOffsetInAndAroundAHeader() {
        ByteBuf stream = Unpooled.buffer();
        TreeSet<Integer> boundaries = new TreeSet<>(List.of(0));
        for (int length : new int[] {0, 1, 125, 126, 65_535, 65_536}) {
            for (int mask : new int[] {0, 0x80}) {
                stream.writeByte(0x02);
                if (length < 126) {
                    stream.writeByte(mask | length);
                } else if (length < 65_536) {
                    stream.writeByte(mask | 126).writeShort(length);
                } else {
                    stream.writeByte(mask | 127).writeLong(length);
                }
                for (int i = mask == 0 ? 0 : -4; i < length; i++) {
                    stream.writeByte(0x88);
                }
                boundaries.add(stream.writerIndex());
            }
        }
        int[] offsets = boundaries.stream()
                .flatMapToInt(boundary -> IntStream.rangeClosed(boundary - 20, boundary + 20))
                .filter(offset -> offset >= 0 && offset <= stream.writerIndex())
                .toArray();
        for (int offset : offsets) {
            WebSocketFrameTracker frames = new WebSocketFrameTracker();
            frames.pass(stream.slice(0, offset));
            int end = offset + frames.passToBoundary(stream.slice(offset, stream.writerIndex() - offset));
            assertThat(end).as("from offset %d", offset).isEqualTo(boundaries.ceiling(offset));
            assertThat(frames.isAtBoundary()).isTrue();
            assertThat(frames.closeSeen()).isFalse();
        }
    }

    @Test
    void aLengthWithItsTopBitSetNeverEnds() {
        WebSocketFrameTracker frames = new WebSocketFrameTracker();
        frames.pass(
                Unpooled.buffer().writeByte(0x82).writeByte(127).writeLong(-1).writeZero(100));
        assertThat(frames.isAtBoundary()).isFalse();
    }
}
