package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.replica.ManualCluster.Member;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.MemberInfo;
import io.headgate.store.MembershipChange;
import io.headgate.store.Operation;
import io.headgate.store.Reply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A restarted member must not act on responses or state from before its restart. Member 1 is the leader. */
final class RestartedMemberTest {
    private final ManualCluster cluster = new ManualCluster(3);
    private final Member one = cluster.member(1);
    private final Member two = cluster.member(2);
    private final Member three = cluster.member(3);

    @BeforeEach
    void start() {
        one.start();
        two.start();
        three.start();
        cluster.pass(3_000, one, two, three);
        assertThat(one.leads()).isTrue();
    }

    private void restartTwo() {
        two.start();
        cluster.pass(200, one, two, three);
    }

    private CompletableFuture<Long> change(Member through, MembershipChange change) {
        CompletableFuture<Long> done = through.replica().requestFromLeader(new RequestBody.Change(change));
        cluster.pass(50, one, two, three);
        return done;
    }

    /** Compare etcd-io/etcd pull 21421. */
    @Test
    void aLateResponseToAReadBeforeTheRestartDoesNotCompleteANewRead() {
        restartTwo();
        var _ = two.replica().readIndex();
        cluster.run(two);
        cluster.step(one, two);
        cluster.run(one, three);
        Runnable lateResponse = cluster.delayResponses(two);
        two.start();
        cluster.run(two);
        CompletableFuture<Reply> put =
                one.replica().submit(new Command.Execute(Operation.Put.of(Bytes.of("key"), Bytes.of("new"))));
        cluster.run(one, three);
        assertThat(put).isCompleted();

        CompletableFuture<Long> read = two.replica().readIndex();
        cluster.run(two);
        lateResponse.run();
        cluster.pass(200, one, two, three);

        assertThat(read).isCompletedWithValue(put.join().revision());
    }

    @Test
    void aMembershipChangeIsNotTakenForARetryOfOneBeforeTheRestart() {
        restartTwo();
        assertThat(change(
                        two, new MembershipChange.Add(List.of(cluster.member(4).url()), /* learner= */ true)))
                .isCompleted();
        restartTwo();

        assertThat(change(two, new MembershipChange.Remove(4))).isCompleted();

        assertThat(one.replica().members()).extracting(MemberInfo::id).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aRunningVoterIsNotRemovedWhileTheQuorumDependsOnIt() {
        assertThat(two.replica().unreached()).isEmpty();
        cluster.pass(5_000, one, two);
        assertThat(two.replica().unreached()).containsExactly(3L);

        for (long running : List.of(1L, 2L)) {
            CompletableFuture<Long> removal =
                    two.replica().requestFromLeader(new RequestBody.Change(new MembershipChange.Remove(running)));
            cluster.pass(50, one, two);
            assertThat(removal.exceptionNow()).hasMessageContaining("would leave no quorum");
        }
        CompletableFuture<Long> removal =
                two.replica().requestFromLeader(new RequestBody.Change(new MembershipChange.Remove(3)));
        cluster.pass(50, one, two);

        assertThat(removal).isCompleted();
        assertThat(one.replica().members()).extracting(MemberInfo::id).containsExactly(1L, 2L);
    }

    @Test
    void aMemberThatPublishesItsClientUrlDoesNotUndoAnUpdateOfItsPeerUrl() {
        List<String> moved = List.of("manual://moved");
        CompletableFuture<Long> update =
                one.replica().requestFromLeader(new RequestBody.Change(new MembershipChange.Update(2, moved)));
        cluster.run(one, three);
        assertThat(update).isCompleted();

        two.clientUrls = List.of("manual://clients");
        two.start();
        // Its first maintenance task runs before it has received the update.
        for (int millis = 0; millis < 1_100; millis++) {
            cluster.pass(1, one, three);
            cluster.run(two);
            cluster.drop();
        }
        cluster.pass(2_000, one, two, three);

        assertThat(one.replica().members().get(1))
                .returns(two.clientUrls, MemberInfo::clientUrls)
                .returns(moved, MemberInfo::peerUrls);
    }

    @Test
    void aMemberReportsUnknownFormatsFromItsStart() {
        two.start();
        cluster.run(two);

        assertThat(two.replica().view().withoutFormat()).containsExactly(1L, 3L);
    }
}
