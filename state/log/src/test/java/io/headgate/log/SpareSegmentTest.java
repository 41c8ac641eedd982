package io.headgate.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.disk.DiskFile;
import io.headgate.simulation.FragileDisk;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SpareSegmentTest {
    /** Of several steps, the last one short. */
    private static final int SEGMENT_BYTES = (2 << 20) + 1024;

    @Test
    void theSyncOfOneThatWasGivenUpSaysNothingOfTheNext() {
        FragileDisk disk = new FragileDisk();
        SpareSegment spare = new SpareSegment(disk, LogSettings.LEAST_SEGMENT_BYTES, () -> {});
        spare.prepare();
        spare.release();
        spare.reclaim();

        assertThat(disk.endSync()).isTrue();
        assertThat(spare.isReady()).isFalse();
        assertThat(disk.endSync()).isTrue();
        assertThat(spare.isReady()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {512, SEGMENT_BYTES - 512, SEGMENT_BYTES, SEGMENT_BYTES + 512})
    void nothingStaysOfWhatAnEarlierProcessHasLeft(int leftBytes) {
        FragileDisk disk = new FragileDisk();
        byte[] entries = new byte[leftBytes];
        Arrays.fill(entries, (byte) 1);
        disk.create(SpareSegment.NAME).write(0, ByteBuffer.wrap(entries));
        SpareSegment spare = new SpareSegment(disk, SEGMENT_BYTES, () -> {});

        spare.prepare();
        while (!spare.isReady()) {
            assertThat(disk.endSync()).isTrue();
        }

        DiskFile taken = spare.take("next");
        assertThat(taken.size()).isEqualTo(SEGMENT_BYTES);
        assertThat(taken.contents(SEGMENT_BYTES).mismatch(ByteBuffer.allocate(SEGMENT_BYTES)))
                .isEqualTo(-1);
    }
}
