package io.headgate.proxy.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Tests the moment at which a file has a new time and its old size. */
final class RewriteDetectorTest {
    private static final int SIZE = 10;
    private static final FileVersion OPENED = new FileVersion(SIZE, 1, 0);
    private static final FileVersion TOUCHED = new FileVersion(SIZE, 2, 0);

    private int readsAtEnd;

    /** Returns the detector of a file of zeros, which grows after this many reads at its end. */
    private RewriteDetector growingAfter(int reads) throws IOException {
        return new RewriteDetector(OPENED, (ByteBuffer into, long position) -> {
            if (position == SIZE && ++readsAtEnd <= reads) {
                return 0;
            }
            into.put((byte) 0);
            return 1;
        });
    }

    @Test
    void anAppendThatHasSetOnlyTheTimeIsNoRewrite() throws IOException {
        RewriteDetector detector = growingAfter(2);

        assertThat(detector.isRewritten(TOUCHED, /* ifUndecided= */ false)).isFalse();
        assertThat(detector.isRewritten(TOUCHED, /* ifUndecided= */ true)).isTrue();
        assertThat(readsAtEnd).isZero();
        assertThat(detector.isRewritten(TOUCHED)).isFalse();
    }

    @Test
    void aFileThatDoesNotGrowIsRewrittenAndAwaitedOnce() throws IOException {
        RewriteDetector detector = growingAfter(Integer.MAX_VALUE);

        assertThat(detector.isRewritten(TOUCHED)).isTrue();

        readsAtEnd = 0;
        assertThat(detector.isRewritten(TOUCHED)).isTrue();
        assertThat(detector.isRewritten(TOUCHED, /* ifUndecided= */ false)).isTrue();
        assertThat(readsAtEnd).isZero();
    }
}
