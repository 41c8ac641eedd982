package io.headgate.replica.disk;

import static io.headgate.replica.disk.InlineSyncPolicy.RARE_NANOS;
import static io.headgate.replica.disk.InlineSyncPolicy.SEQUENTIAL_HAND_OFFS;
import static io.headgate.replica.disk.InlineSyncPolicy.SHORT_NANOS;
import static io.headgate.replica.disk.InlineSyncPolicy.SYNCS_BETWEEN_PROBES;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

final class InlineSyncPolicyTest {
    private static final int SYNCS = 1_000;

    private final InlineSyncPolicy policy = new InlineSyncPolicy();

    @Test
    void aSequentialWriterSyncsInlineExceptForProbes() {
        assertThat(inlineSyncs(_ -> false)).isEqualTo(SYNCS - SEQUENTIAL_HAND_OFFS - SYNCS / SYNCS_BETWEEN_PROBES);
    }

    @Test
    void writersThatSometimesOverlapHandEverySyncOff() {
        assertThat(inlineSyncs(sync -> sync % SEQUENTIAL_HAND_OFFS == 0)).isZero();
    }

    @Test
    void theNextProbeFindsConcurrentWriters() {
        assertThat(inlineSyncs(sync -> sync >= SEQUENTIAL_HAND_OFFS)).isEqualTo(SYNCS_BETWEEN_PROBES);
    }

    @Test
    void rareSyncsRunInline() {
        assertThat(policy.runsInline(SHORT_NANOS - 1, RARE_NANOS + 1)).isTrue();
    }

    @Test
    void theSyncAfterASlowOneIsHandedOff() {
        assertThat(inlineSyncs(_ -> false)).isPositive();
        assertThat(policy.runsInline(SHORT_NANOS, RARE_NANOS + 1)).isFalse();
    }

    /** Runs short and frequent syncs, and returns how many ran inline. */
    private int inlineSyncs(IntPredicate hasWriteWaited) {
        int inline = 0;
        for (int sync = 0; sync < SYNCS; sync++) {
            if (policy.runsInline(SHORT_NANOS - 1, RARE_NANOS)) {
                inline++;
            } else {
                policy.handOffEnded(hasWriteWaited.test(sync));
            }
        }
        return inline;
    }
}
