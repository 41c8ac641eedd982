package io.headgate.replica;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.consensus.Ballot;
import io.headgate.consensus.LogEntry;
import io.headgate.consensus.PaxosMessage;
import io.headgate.consensus.Vote;
import io.headgate.replica.ManualCluster.Member;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.Operation;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a cluster in which member 3 has missed a put that the others have applied and keep only on disk. Member 1 is
 * the leader.
 */
final class AppliedEntryReaderTest {
    private static final int ELECTION_MILLIS = 400;
    private static final String MISSED = "what member 3 has missed";

    private final ManualCluster cluster = new ManualCluster(3);
    private final Member one = cluster.member(1);
    private final Member two = cluster.member(2);
    private final Member three = cluster.member(3);
    private long missedSlot;

    @BeforeEach
    void memberThreeIsBehind() {
        List.of(one, two, three).forEach(Member::start);
        cluster.pass(3_000, one, two, three);
        var put = one.replica().submit(new Command.Execute(Operation.Put.of(Bytes.of("key"), Bytes.of(MISSED))));
        cluster.pass(50, one, two);
        cluster.drop();
        assertThat(put).isCompleted();
        missedSlot = put.join().slot();
    }

    private static void damage(Member member) {
        for (String name : member.disk.list()) {
            byte[] file = member.disk.bytes(name);
            int at = new String(file, ISO_8859_1).indexOf(MISSED);
            if (at >= 0) {
                file[at] ^= 1;
            }
        }
    }

    private void memberThreeHasIt(Member like) {
        assertThat(three.replica().view().appliedSlot()).isGreaterThanOrEqualTo(missedSlot);
        assertThat(three.replica().hash()).isEqualTo(like.replica().hash());
    }

    private void isBrought(List<? extends Vote> votes) {
        assertThat(votes.getFirst().slot()).isEqualTo(missedSlot);
        assertThat(ISO_8859_1
                        .decode(((LogEntry) votes.getFirst()).payload().buffer())
                        .toString())
                .contains(MISSED);
    }

    @Test
    void theLeaderSendsItFromItsDisk() {
        cluster.pass(ELECTION_MILLIS, one, two, three);

        memberThreeHasIt(one);
        assertThat(cluster.checkpointParts()).isZero();
    }

    @Test
    void aCandidateIsToldOfIt() {
        cluster.pass(ELECTION_MILLIS);
        two.receive(three, new PaxosMessage.Prepare(new Ballot(9, 3), missedSlot, Ballot.NONE));
        cluster.run(two);

        assertThat(cluster.underWay(two, three))
                .filteredOn(PaxosMessage.Promise.class::isInstance)
                .singleElement()
                .satisfies(promise -> isBrought(((PaxosMessage.Promise) promise).votes()));
    }

    @Test
    void whoFetchesItGetsIt() {
        two.receive(three, new PaxosMessage.Fetch(Ballot.NONE, missedSlot, /* snapshotSlot= */ 0, /* offset= */ 0));
        cluster.run(two);

        assertThat(cluster.underWay(two, three))
                .filteredOn(PaxosMessage.Learn.class::isInstance)
                .singleElement()
                .satisfies(learn -> isBrought(((PaxosMessage.Learn) learn).entries()));
    }

    @Test
    void aLeaderThatCannotReadItSendsACheckpoint() {
        damage(one);

        cluster.pass(ELECTION_MILLIS, one, two, three);

        memberThreeHasIt(one);
        assertThat(cluster.checkpointParts()).isPositive();
    }

    @Test
    void twoGoOnWithoutTheirLeaderThoughNeitherCanReadIt() {
        damage(two);

        cluster.pass(3 * ELECTION_MILLIS, two, three);
        var put = three.replica().submit(new Command.Execute(Operation.Put.of(Bytes.of("next"), Bytes.of("a"))));
        cluster.pass(ELECTION_MILLIS, two, three);

        assertThat(put).isCompleted();
        memberThreeHasIt(two);
    }
}
