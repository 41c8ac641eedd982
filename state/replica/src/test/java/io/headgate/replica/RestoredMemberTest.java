package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.replica.ManualCluster.Member;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.simulation.FragileDisk;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.MemberInfo;
import io.headgate.store.MembershipChange;
import io.headgate.store.Operation;
import io.headgate.store.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Member 2 is restored from an old snapshot of its disk. Member 1 is the leader. */
final class RestoredMemberTest {
    private ManualCluster cluster = new ManualCluster(3);
    private Member one = cluster.member(1);
    private Member two = cluster.member(2);
    private final Member three = cluster.member(3);

    /** Starts the members, and returns a snapshot of member 2. */
    private FragileDisk start(Member... members) {
        Stream.of(members).forEach(Member::start);
        cluster.pass(3_000, members);
        assertThat(one.leads()).isTrue();
        return two.disk.copy();
    }

    private CompletableFuture<Reply> put(Member through, int millis, Member... running) {
        CompletableFuture<Reply> put = through.replica()
                .submit(new Command.Execute(Operation.Put.of(Bytes.of("key"), Bytes.of("value".repeat(40)))));
        cluster.pass(millis, running);
        return put;
    }

    /** Writes for long enough that the generations advance, and that the peers store them. */
    private void write(Member through, Member... running) {
        for (int i = 0; i < 3; i++) {
            assertThat(put(through, 1_000, running)).isCompleted();
        }
    }

    private void restoreTwo(FragileDisk snapshot) {
        cluster.drop();
        two.disk = snapshot;
        two.start();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoredMemberAndALaggingOneDoNotElectALeaderThatLacksAWrite(boolean laggingMemberRestarts) {
        FragileDisk snapshot = start(one, two, three);
        write(one, one, two, three);
        long acknowledged = put(one, 10, one, two).resultNow().revision();

        restoreTwo(snapshot);
        if (laggingMemberRestarts) {
            three.failPower();
        }
        cluster.pass(3_000, two, three);

        assertThat(two.consensus().leader()).isZero();
        assertThat(three.consensus().leader()).isZero();
        cluster.drop();
        cluster.pass(3_000, one, two, three);
        assertThat(Stream.of(one, two, three))
                .allMatch(member -> member.replica().keyspace().revision() == acknowledged);
    }

    @Test
    void aRestoredMemberReportsHowToRejoinAlsoAfterARestartAndCanBeRemoved() {
        FragileDisk snapshot = start(one, two, three);
        write(one, one, two, three);

        restoreTwo(snapshot);
        cluster.pass(1_000, one, two, three);
        assertThat(two.replica().view().errors()).containsExactly(Replica.RESTORED);
        assertThat(two.logged)
                .filteredOn(line -> line.contains(Replica.RESTORED))
                .hasSize(1);

        write(one, one, two, three);
        two.failPower();
        cluster.run(two);
        assertThat(two.consensus().hasAmnesia()).isTrue();
        cluster.pass(1_000, one, two, three);
        assertThat(two.replica().view().errors()).containsExactly(Replica.RESTORED);

        var _ = one.replica().requestFromLeader(new RequestBody.Change(new MembershipChange.Remove(2)));
        cluster.pass(100, one, two, three);
        assertThat(one.replica().members()).extracting(MemberInfo::id).containsExactly(1L, 3L);
    }

    @Test
    void theQuorumIsNotLeftToARestoredMember() {
        FragileDisk snapshot = start(one, two, three);
        write(one, one, two, three);
        restoreTwo(snapshot);
        cluster.pass(1_000, one, two, three);

        CompletableFuture<Long> removal =
                one.replica().requestFromLeader(new RequestBody.Change(new MembershipChange.Remove(3)));
        cluster.pass(100, one, two, three);

        assertThat(removal.exceptionNow())
                .hasMessageContaining("would leave no quorum")
                .hasMessageContaining("m2");
    }

    /** The leader has compacted the entries that it believes the member to have, and the incarnation has gone back. */
    @Test
    void aRestoredMemberCatchesUpAndServesWrites() {
        FragileDisk snapshot = start(one, two, three);
        for (int restart = 0; restart < 3; restart++) {
            two.start();
            cluster.pass(200, one, two, three);
        }
        write(two, one, two, three);
        for (int i = 0; i < 200; i++) {
            assertThat(put(one, 10, one, two, three)).isCompleted();
        }

        restoreTwo(snapshot);
        cluster.pass(3_000, one, two, three);

        assertThat(two.replica().hash()).isEqualTo(one.replica().hash());
        assertThat(put(two, 100, one, two, three)).isCompleted();
    }

    @Test
    void oneOfTwoVotersKeepsItsVote() {
        cluster = new ManualCluster(2);
        one = cluster.member(1);
        two = cluster.member(2);
        FragileDisk snapshot = start(one, two);
        write(one, one, two);
        long acknowledged = one.replica().keyspace().revision();

        restoreTwo(snapshot);
        cluster.pass(3_000, one, two);

        assertThat(put(two, 100, one, two).resultNow().revision()).isEqualTo(acknowledged + 1);
        assertThat(two.replica().view().errors()).isEmpty();
        assertThat(two.logged).filteredOn(line -> line.contains("old snapshot")).hasSize(1);
    }

    @Test
    void aPowerFailureDuringAWriteIsNotTakenForARestore() {
        start(one, two, three);
        for (int i = 0; i < 3; i++) {
            two.disk.stall();
            write(one, one, two, three);
            two.failPower();
            two.disk.goOn();
            write(one, one, two, three);
        }

        assertThat(two.consensus().hasAmnesia()).isFalse();
    }
}
