package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.replica.ManualCluster.Member;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.LockCall;
import io.headgate.store.LockItem;
import io.headgate.store.LockReply;
import io.headgate.store.Operation;
import io.headgate.store.Unavailable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Locks one row through the three members of a cluster, of which the first leads at first. */
final class ClusterLocksTest {
    private static final int POLL_MILLIS = 100;
    private static final List<LockItem> ROW = List.of(new LockItem(Bytes.of("row"), 1, 1, /* isFair= */ true));
    private static final LockReply GRANTED = new LockReply.Granted(0);

    private final ManualCluster cluster = new ManualCluster(3);
    private final Member one = cluster.member(1);
    private final Member two = cluster.member(2);
    private final Member three = cluster.member(3);
    private final Member[] all = {one, two, three};

    private void start(int millis) {
        List.of(all).forEach(Member::start);
        cluster.pass(millis, all);
    }

    private static CompletableFuture<LockReply> send(Member member, int owner, int sequence) {
        return member.replica()
                .lock(new LockCall.Acquire(owner, sequence, owner, ROW, LockCall.Policy.WAIT, POLL_MILLIS));
    }

    private CompletableFuture<LockReply> acquire(Member member, int owner, int sequence) {
        CompletableFuture<LockReply> reply = send(member, owner, sequence);
        cluster.run(all);
        return reply;
    }

    @Test
    void membersShareTheLeadersQueue() {
        start(1_100);
        assertThat(one.replica().lockTable()).isNull();
        assertThat(acquire(two, 2, 0)).isCompletedWithValue(GRANTED);
        var first = acquire(three, 3, 0);
        cluster.pass(POLL_MILLIS, all);
        assertThat(first).isCompletedWithValue(new LockReply.Blocked(0, 0));
        var second = acquire(one, 1, 0);
        first = acquire(three, 3, 1);

        var _ = two.replica().lock(new LockCall.End(2, 9));
        cluster.run(all);
        assertThat(first).isCompletedWithValue(new LockReply.Granted(9));
        assertThat(second).isNotDone();
    }

    @Test
    void aChangeOfLeaderLosesHoldersAndWaiters() {
        start(1_100);
        assertThat(acquire(two, 2, 0)).isCompletedWithValue(GRANTED);
        var waiter = acquire(one, 1, 0);
        var _ = one.replica().requestFromLeader(new RequestBody.Transfer(3));
        cluster.pass(POLL_MILLIS / 2, all);

        assertThat(three.leads()).isTrue();
        assertThat(one.replica().lockTable()).isNull();
        assertThat(waiter).isCompletedWithValue(new LockReply.Lost());
        assertThat(acquire(two, 2, 1)).isCompletedWithValue(new LockReply.Lost());
        assertThat(acquire(one, 4, 0)).isCompletedWithValue(GRANTED);
    }

    @Test
    void aCallSurvivesALostMessageAndADeadLeaderButNeedsAQuorum() {
        start(1_100);
        var resent = send(two, 1, 0);
        cluster.drop();
        cluster.pass(500, all);
        assertThat(resent).isCompletedWithValue(GRANTED);

        var rerouted = send(three, 2, 0);
        cluster.pass(1_000, two, three);
        assertThat(rerouted).isCompletedWithValue(GRANTED);

        cluster.pass(500, one);
        var isolated = send(one, 3, 0);
        cluster.pass((int) ManualCluster.SETTINGS.requestTimeout().toMillis() + 500, one);
        assertThat(isolated.exceptionNow()).isInstanceOf(Unavailable.class);
    }

    @Test
    void aCallToANewClusterWaitsForTheFormat() {
        start(500);
        var early = acquire(two, 1, 0);
        assertThat(early).isNotDone();
        cluster.pass(600, all);
        assertThat(early).isCompletedWithValue(GRANTED);
    }

    @Test
    void anOlderMemberMakesLocksUnsupportedWithoutAWait() {
        three.newestFormat = ClusterFormats.PAGED;
        start(500);
        assertThat(acquire(one, 1, 0)).isCompletedWithValue(new LockReply.Unsupported());
    }

    @Test
    void aHeldFormatMakesLocksUnsupported() {
        start(500);
        var _ = one.replica().submit(new Command.Execute(Operation.Put.of(RunningMember.FORMAT_HOLD, Bytes.EMPTY)));
        cluster.pass(600, all);
        assertThat(acquire(two, 1, 0)).isCompletedWithValue(new LockReply.Unsupported());
    }
}
