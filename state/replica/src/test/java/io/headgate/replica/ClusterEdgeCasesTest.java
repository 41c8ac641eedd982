package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.consensus.Ballot;
import io.headgate.consensus.EntryKind;
import io.headgate.consensus.LogEntry;
import io.headgate.consensus.PaxosMessage;
import io.headgate.consensus.Payload;
import io.headgate.replica.ManualCluster.Member;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.KeyRange;
import io.headgate.store.MembershipChange;
import io.headgate.store.Operation;
import io.headgate.store.Reply;
import io.headgate.store.Response;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scripted tests with three members, each for one rule that a cluster depends on and whose violation is so rare that
 * the simulation hardly reaches it. Member 1 is the initial leader.
 */
final class ClusterEdgeCasesTest {
    /** Longer than anybody is loyal to a leader or waits for one. */
    private static final int ELECTION_MILLIS = 400;

    private static final Bytes KEY = Bytes.of("key");

    private final ManualCluster cluster = new ManualCluster(3);
    private final Member one = cluster.member(1);
    private final Member two = cluster.member(2);
    private final Member three = cluster.member(3);

    @BeforeEach
    void memberOneLeads() {
        one.start();
        two.start();
        three.start();
        // Longer than it takes until all have told each other the numbers of their disks.
        cluster.pass(3_000, one, two, three);
        assertThat(one.leads()).isTrue();
    }

    private static CompletableFuture<Reply> put(Member member, String value) {
        return member.replica().submit(new Command.Execute(Operation.Put.of(KEY, Bytes.of(value))));
    }

    private static String value(Member member) {
        return member.replica().keyspace().range(Operation.Range.of(KeyRange.of(KEY)))
                                instanceof Response.Ranged(var found, var _, var _)
                        && !found.isEmpty()
                ? found.getFirst().value().text()
                : "nothing";
    }

    // What is said is on a disk.

    @Test
    void aPutIsNotAnsweredBeforeAQuorumHasItOnItsDisks() {
        two.disk.stall();

        CompletableFuture<Reply> answer = put(one, "a");
        cluster.run(one, two);
        assertThat(answer).isNotDone();

        two.disk.goOn();
        cluster.run(one, two);
        assertThat(answer).isCompleted();
    }

    @Test
    void aLeadersOwnVoteCountsWhenItIsOnItsDisk() {
        one.disk.stall();

        CompletableFuture<Reply> answer = put(one, "a");
        cluster.run(one, two);
        assertThat(answer).isNotDone();

        one.disk.goOn();
        cluster.run(one, two);
        assertThat(answer).isCompleted();
    }

    /** Member 3 asks for promises in a ballot above all. */
    private void memberTwoIsAskedForAPromise() {
        cluster.drop();
        two.receive(
                three,
                new PaxosMessage.Prepare(new Ballot(9, 3), two.consensus().chosenThrough() + 1, Ballot.NONE));
        cluster.run(two);
    }

    @Test
    void aPromiseIsNotToldBeforeItIsOnTheDisk() {
        cluster.pass(ELECTION_MILLIS);
        two.disk.stall();
        memberTwoIsAskedForAPromise();
        assertThat(cluster.underWay(two, three)).noneMatch(PaxosMessage.Promise.class::isInstance);

        two.disk.goOn();
        cluster.run(two);
        assertThat(cluster.underWay(two, three)).anyMatch(PaxosMessage.Promise.class::isInstance);
    }

    @Test
    void aPromiseOutlivesAPowerFailure() {
        cluster.pass(ELECTION_MILLIS);
        memberTwoIsAskedForAPromise();
        assertThat(cluster.underWay(two, three)).anyMatch(PaxosMessage.Promise.class::isInstance);

        two.failPower();
        cluster.run(two);
        cluster.drop();
        CompletableFuture<Reply> answer = put(one, "in a ballot of the past");
        cluster.run(one, two);

        assertThat(answer).isNotDone();
        assertThat(two.consensus().hardState().promised()).isEqualTo(new Ballot(9, 3));
    }

    // Who leads has to ask.

    @Test
    void aMemberThatIsToldMoreAtOnceThanItsLogHoldsWritesItBitByBit() {
        for (int i = 0; i < 40; i++) {
            put(one, i + "x".repeat(900));
            cluster.run(one, two);
        }
        cluster.pass(100, one, two, three);
        assertThat(value(three)).startsWith("39");
        // It says that it has them: with member 2 away it makes the quorum.
        CompletableFuture<Reply> answer = put(one, "more");
        cluster.pass(100, one, three);
        assertThat(answer).isCompleted();
    }

    @Test
    void nothingIsAppliedThatAMinorityHas() {
        CompletableFuture<Reply> answer = put(one, "a");
        cluster.run(one);
        assertThat(one.consensus().lastSlot()).isEqualTo(one.consensus().chosenThrough() + 1);
        assertThat(value(one)).isEqualTo("nothing");
        assertThat(answer).isNotDone();
    }

    @Test
    void aLeaderThatIsCutOffAnswersNoRead() {
        put(one, "old");
        cluster.run(one, two, three);
        cluster.pass(ELECTION_MILLIS, two, three);
        put(two, "new");
        cluster.run(two, three);
        assertThat(value(two)).isEqualTo("new");

        CompletableFuture<Long> read = one.replica().readIndex();
        cluster.run(one);
        assertThat(read).isNotDone();

        cluster.pass(ELECTION_MILLIS, one, two, three);
        assertThat(read).isCompletedWithValue(two.replica().keyspace().revision());
        assertThat(value(one)).isEqualTo("new");
    }

    @Test
    void aLeaderThatIsCutOffRenewsNoLease() {
        long lease = 7;
        var _ = one.replica().submit(new Command.GrantLease(lease, 60));
        cluster.run(one, two, three);
        cluster.pass(ELECTION_MILLIS, two, three);
        var _ = two.replica().submit(new Command.RevokeLease(lease));
        cluster.run(two, three);
        assertThat(two.replica().keyspace().leaseIds()).isEmpty();

        CompletableFuture<Long> renewal = one.replica().requestFromLeader(new RequestBody.KeepAlive(lease));
        CompletableFuture<Long> look = one.replica().requestFromLeader(new RequestBody.TimeToLive(lease));
        cluster.run(one);
        assertThat(renewal).isNotDone();
        assertThat(look).isNotDone();

        cluster.pass(ELECTION_MILLIS, one, two, three);
        assertThat(renewal).isCompletedWithValueMatching(seconds -> seconds <= 0);
        assertThat(look).isCompletedWithValueMatching(seconds -> seconds <= 0);
    }

    /** What is learned counts as a vote, and so as a promise: it may come while a member asks who would elect it. */
    @Test
    void whoLearnsOfALaterBallotDoesNotStandInTheEarlierOneThatItAskedFor() {
        cluster.drop();
        cluster.pass(ELECTION_MILLIS, two);
        Ballot asked = cluster.underWay(two, three).stream()
                .filter(PaxosMessage.PreVote.class::isInstance)
                .map(PaxosMessage::ballot)
                .reduce((earlier, later) -> later)
                .orElseThrow();
        Ballot later = new Ballot(9, 3);
        long slot = two.consensus().chosenThrough() + 1;
        LogEntry nothing = new LogEntry(slot, later, EntryKind.NOOP, Payload.of(new byte[0]));
        two.receive(three, new PaxosMessage.Learn(later, List.of(nothing), slot));
        cluster.run(two);
        assertThat(two.consensus().chosenThrough()).isEqualTo(slot);

        two.receive(one, new PaxosMessage.PreVoteResponse(asked, /* isGranted= */ true, asked, 0));
        two.receive(three, new PaxosMessage.PreVoteResponse(asked, /* isGranted= */ true, asked, 0));
        cluster.run(two);
        assertThat(two.consensus().hardState().promised()).isEqualTo(later);

        cluster.pass(2 * ELECTION_MILLIS, two, three);
        assertThat(two.leads() || three.leads()).isTrue();
    }

    /** It would take a lease for expired that lives on with whoever leads now. */
    @Test
    void aLeaderThatWasAwayRevokesNoLease() {
        CompletableFuture<Reply> granted = one.replica().submit(new Command.GrantLease(7, 2));
        cluster.run(one, two, three);
        assertThat(granted).isCompleted();
        cluster.pass(1_500, two, three);
        Member leader = two.leads() ? two : three;
        CompletableFuture<Long> renewed = leader.replica().requestFromLeader(new RequestBody.KeepAlive(7));
        cluster.pass(1_000, two, three);
        assertThat(renewed).isCompletedWithValue(2L);

        // It looks at its leases before it hears of anybody.
        cluster.drop();
        cluster.run(one);
        cluster.pass(ELECTION_MILLIS, one, two, three);
        CompletableFuture<Long> left = leader.replica().requestFromLeader(new RequestBody.KeepAlive(7));
        cluster.run(one, two, three);
        assertThat(left).isCompletedWithValue(2L);
    }

    // What a member was before.

    /** Members know a batch by its origin, the origin's start and a number that begins with it. */
    @Test
    void whatAMemberSaysAfterAPowerFailureIsNotTakenForWhatItSaidBefore() {
        for (int start = 1; start <= 3; start++) {
            two.failPower();
            while (!two.isRunning()) {
                cluster.step(two);
            }
            // Nothing that it writes from now on is left after the next power failure.
            two.disk.stall();
            cluster.pass(ELECTION_MILLIS, one, two, three);
            String value = "after start " + start;
            CompletableFuture<Reply> answer = put(two, value);
            cluster.pass(10, one, two, three);
            assertThat(answer).isCompleted();
            assertThat(value(three)).isEqualTo(value);
            two.disk.goOn();
        }
    }

    /** So young a member has not told the others the number of its disk: they listen to it whatever it has lost. */
    @Test
    void whatAMemberSaysAfterItsDiskForgotIsNotTakenForWhatItSaidBefore() {
        ManualCluster young = new ManualCluster(3);
        Member[] all = {young.member(1), young.member(2), young.member(3)};
        for (Member member : all) {
            member.start();
        }
        Member forgetful = all[1];
        young.pass(ELECTION_MILLIS, all);
        CompletableFuture<Reply> before = put(forgetful, "before");
        young.pass(10, all);
        assertThat(before).isCompleted();

        forgetful.disk.lose(name -> name.startsWith("log"));
        forgetful.failPower();
        while (!forgetful.isRunning()) {
            young.step(forgetful);
        }
        // What it says now waits while the others' logs tell it what it said before.
        CompletableFuture<Reply> after = put(forgetful, "after");
        young.pass(ELECTION_MILLIS, all);
        assertThat(after).isCompleted();
        assertThat(all).extracting(ClusterEdgeCasesTest::value).containsOnly("after");
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.*", "pages|checkpoint.*"})
    void whoHasLostPartOfItsDiskVotesNoMore(String names) {
        two.disk.lose(name -> name.matches(names));
        two.failPower();
        cluster.run(two);
        assertThat(two.consensus().hasAmnesia()).isTrue();

        memberTwoHasNoVote();
    }

    @Test
    void whoHasLostItsWholeDiskIsNotListenedTo() {
        two.disk.lose(name -> true);
        two.failPower();
        cluster.run(two);

        memberTwoHasNoVote();
    }

    private void memberTwoHasNoVote() {
        cluster.drop();
        CompletableFuture<Reply> answer = put(one, "a");
        cluster.pass(100, one, two);
        assertThat(answer).isNotDone();
        cluster.run(one, two, three);
        assertThat(answer).isCompleted();

        cluster.pass(2 * ELECTION_MILLIS, two, three);
        assertThat(two.leads()).isFalse();
        assertThat(three.leads()).isFalse();
    }

    @Test
    void whoJoinsIsAddedWholeAndOnceThoughTheLeaderEndsMeanwhile() {
        Member four = cluster.member(4);
        long before = two.consensus().lastSlot();
        CompletableFuture<Long> asked = two.replica()
                .requestFromLeader(new RequestBody.Change(new MembershipChange.Add(List.of(four.url()), false)));
        while (two.consensus().lastSlot() == before) {
            cluster.step(one, two, three);
        }
        cluster.drop();
        cluster.pass(3 * ELECTION_MILLIS, two, three);
        assertThat(asked).isCompleted();

        four.start();
        cluster.pass(5_000, two, three, four);
        assertThat(two.consensus().membership().voters()).containsExactly(1L, 2L, 3L, 4L);
    }

    /** Compare etcd-io/etcd pulls 21737, 15096 and 21669. */
    @Test
    void aLearnerIsAddedWithAMemberDownAndPromotedNeitherByAnUpdateNorBeforeItStarts() {
        for (MembershipChange change : List.of(
                new MembershipChange.Add(List.of("manual://elsewhere"), /* learner= */ true),
                new MembershipChange.Update(4, List.of(cluster.member(4).url())))) {
            CompletableFuture<Long> done = one.replica().requestFromLeader(new RequestBody.Change(change));
            cluster.run(one, two);
            assertThat(done).isCompleted();
        }
        CompletableFuture<Long> promoted =
                one.replica().requestFromLeader(new RequestBody.Change(new MembershipChange.Promote(4)));
        cluster.run(one, two);
        assertThat(promoted).isCompletedExceptionally();

        cluster.member(4).start();
        cluster.pass(2_500, one, two, cluster.member(4));
        assertThat(one.consensus().membership().learners()).containsExactly(4L);
    }

    /** Compare etcd-io/etcd pulls 13932 and 20616. */
    @Test
    void aLeaseIsRenewedRightAfterItsGrantAndNotAfterItsRevocation() {
        var _ = one.replica().submit(new Command.GrantLease(7, 60));
        cluster.run(one, three);
        CompletableFuture<Long> granted = two.replica().requestFromLeader(new RequestBody.KeepAlive(7));
        cluster.pass(50, one, two, three);
        assertThat(granted).isCompletedWithValue(60L);

        var _ = one.replica().submit(new Command.RevokeLease(7));
        cluster.run(one, three);
        CompletableFuture<Long> revoked = two.replica().requestFromLeader(new RequestBody.KeepAlive(7));
        cluster.pass(50, one, two, three);
        assertThat(revoked).isCompletedWithValue(0L);
    }

    /** Compare etcd-io/etcd pull 17704. */
    @Test
    void aTimeToLiveRequestSurvivesALeaderChange() {
        var _ = one.replica().submit(new Command.GrantLease(7, 60));
        cluster.run(one, two, three);

        CompletableFuture<Long> seconds = three.replica().requestFromLeader(new RequestBody.TimeToLive(7));
        cluster.pass(2 * ELECTION_MILLIS, two, three);

        assertThat(seconds).isCompletedWithValueMatching(left -> left >= 59);
    }

    /** It follows the leader, and so promises, before it has anything else. */
    @Test
    void whoJoinsMayLoseItsPowerAtAnyMoment() {
        Member four = cluster.member(4);
        var _ = one.replica()
                .requestFromLeader(new RequestBody.Change(new MembershipChange.Add(List.of(four.url()), false)));
        cluster.pass(10, one, two, three);
        four.start();
        boolean isVoter = false;
        for (int steps = 0; !isVoter; steps++) {
            for (int i = 0; i < steps; i++) {
                cluster.pass(1, one, two, three);
                cluster.step(one, four);
            }
            boolean isRunning = four.isRunning();
            isVoter = isRunning && four.consensus().membership().isVoter(4);
            Ballot promised = Ballot.NONE;
            if (isRunning && steps % 2 == 0) {
                cluster.run(four);
                promised = four.consensus().hardState().promised();
            }
            four.failPower();
            cluster.run(four);
            assertThat(four.consensus().hasAmnesia())
                    .as("after %s steps", steps)
                    .isFalse();
            assertThat(four.consensus().hardState().promised())
                    .as("after %s steps", steps)
                    .isGreaterThanOrEqualTo(promised);
        }
    }

    @Test
    void aFounderThatHasLostItsStateVotesNoMoreThoughItHasVotedForNothing() {
        ManualCluster fresh = new ManualCluster(3);
        Member founder = fresh.member(2);
        founder.start();
        fresh.run(founder);
        founder.receive(fresh.member(3), new PaxosMessage.Prepare(new Ballot(9, 3), 2, Ballot.NONE));
        fresh.run(founder);
        assertThat(founder.consensus().hardState().promised()).isEqualTo(new Ballot(9, 3));

        founder.disk.lose(name -> name.startsWith("checkpoint"));
        founder.failPower();
        fresh.run(founder);
        assertThat(founder.consensus().hasAmnesia()).isTrue();
    }

    @Test
    void aMemberAloneReadsAtOnceUntilAnotherOneJoins() {
        ManualCluster young = new ManualCluster(1);
        Member first = young.member(1);
        Member second = young.member(2);
        first.start();
        young.pass(1_000, first);
        assertThat(first.replica().localReadIndex()).isZero();
        CompletableFuture<Long> read = first.replica().readIndex();
        young.run(first);
        assertThat(read).isCompleted();
        assertThat(first.replica().localReadIndex())
                .isEqualTo(first.replica().keyspace().revision());

        var _ = first.replica()
                .requestFromLeader(new RequestBody.Change(new MembershipChange.Add(List.of(second.url()), false)));
        young.pass(10, first);
        assertThat(first.replica().localReadIndex()).isZero();
        second.start();
        young.pass(5_000, first, second);
        assertThat(first.consensus().membership().voters()).containsExactly(1L, 2L);
        CompletableFuture<Long> cutOff = first.replica().readIndex();
        young.run(first);
        assertThat(first.replica().localReadIndex()).isZero();
        assertThat(cutOff).isNotDone();
    }
}
