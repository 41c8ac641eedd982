package io.headgate.replica;

import static io.headgate.replica.PagedCluster.get;
import static io.headgate.replica.PagedCluster.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.replica.ManualCluster.Member;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests members whose reads of the page file take many election timeouts. */
final class StuckDiskReadTest {
    private final PagedCluster cluster = PagedCluster.started(3);
    private final Member one = cluster.member(1);
    private final Member two = cluster.member(2);
    private final Member three = cluster.member(3);

    @BeforeEach
    void load() {
        cluster.load();
    }

    @Test
    void leaderKeepsSendingHeartbeatsAndChoosingEntries() {
        long leaderChanges = two.replica().counters().leaderChanges();
        one.holdDiskWork();
        var read = get(one, 3);
        var write = put(one, 4);

        cluster.pass(2_000);
        long slot = cluster.await(put(two, 5)).slot();

        assertThat(two.replica().counters().leaderChanges()).isEqualTo(leaderChanges);
        assertThat(one.consensus().chosenThrough()).isGreaterThanOrEqualTo(slot);
        assertThat(one.replica().view().appliedSlot()).isLessThan(slot - 1);
        assertThat(read).isNotDone();
        assertThat(write.isDone() && !write.isCompletedExceptionally()).isFalse();

        one.releaseDiskWork();

        assertThat(cluster.await(read)).isEqualTo(PagedCluster.value(3));
        cluster.passUntil(() -> PagedCluster.agree(one, two));
    }

    @Test
    void followerKeepsVotingButServesNoStaleRead() {
        cluster.running = new Member[] {one, two};
        two.holdDiskWork();

        cluster.await(put(one, 4));
        long revision = cluster.await(put(one, 5)).revision();
        var readIndex = two.replica().readIndex();
        cluster.pass(500);
        assertThat(readIndex).isNotDone();

        two.releaseDiskWork();

        assertThat(cluster.await(readIndex)).isEqualTo(revision);
    }

    @Test
    void followersElectALeader() {
        two.holdDiskWork();
        three.holdDiskWork();
        cluster.await(put(one, 4));

        cluster.running = new Member[] {two, three};

        cluster.passUntil(() -> two.leads() || three.leads());
    }
}
