package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.log.DurableLog;
import io.headgate.replica.ManualCluster.Member;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.KeyRange;
import io.headgate.store.MembershipChange;
import io.headgate.store.Operation;
import io.headgate.store.Reply;
import io.headgate.store.Unavailable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the rolling upgrade of three members, the third of which runs a release that supports only format 0. Member 1
 * is the leader.
 */
final class RollingUpgradeTest {
    /** From one look at what members know to the next. */
    private static final int LOOK_MILLIS = 1_000;

    private static final Command HOLD =
            new Command.Execute(Operation.Put.of(RunningMember.FORMAT_HOLD, Bytes.of("me")));
    private static final Command RELEASE = new Command.Execute(
            new Operation.DeleteRange(KeyRange.of(RunningMember.FORMAT_HOLD), /* previous= */ false));

    private final ManualCluster cluster = new ManualCluster(3);
    private final Member one = cluster.member(1);
    private final Member two = cluster.member(2);
    private final Member three = cluster.member(3);

    @BeforeEach
    void theThirdIsOlder() {
        three.newestFormat = 0;
        one.start();
        two.start();
        three.start();
        cluster.pass(3 * LOOK_MILLIS, one, two, three);
        assertThat(one.leads()).isTrue();
    }

    private static int format(Member member) {
        return member.replica().view().format();
    }

    private static void upgrade(Member member) {
        member.newestFormat = ClusterFormats.NEWEST;
        member.start();
    }

    /** The version of the newest segment of its log: releases that do not know it refuse the folder. */
    private static int version(Member member) {
        String newest = member.disk.list().stream()
                .filter(name -> name.matches("log-\\d{10}"))
                .sorted()
                .toList()
                .getLast();
        return ByteBuffer.wrap(member.disk.bytes(newest)).getInt(8);
    }

    private Reply submit(Member member, Command command) {
        CompletableFuture<Reply> answer = member.replica().submit(command);
        cluster.run(one, two, three);
        return answer.join();
    }

    @Test
    void theFormatRisesWhenAllKnowTheNextAndNotBefore() {
        assertThat(List.of(one, two, three)).allMatch(member -> format(member) == 0 && version(member) == 1);
        assertThat(one.replica().view().withoutFormat()).containsExactly(3L);

        upgrade(three);
        cluster.pass(2 * LOOK_MILLIS, one, two, three);

        assertThat(List.of(one, two, three))
                .allMatch(member ->
                        format(member) == ClusterFormats.NEWEST && version(member) == DurableLog.NEWEST_VERSION);
        assertThat(one.replica().view().withoutFormat()).isEmpty();
    }

    @Test
    void whoIsDownKeepsTheFormatWhereItIs() {
        cluster.pass(3 * LOOK_MILLIS, one, two);
        assertThat(format(one)).isZero();

        upgrade(three);
        cluster.pass(10, one, two, three);
        // Said once, and gone again: nobody knows which release it comes back with.
        cluster.pass(3 * LOOK_MILLIS, one, two);
        assertThat(format(one)).isZero();
    }

    @Test
    void whoHoldsTheFormatKeepsItUntilItIsReleased() {
        submit(two, HOLD);
        upgrade(three);
        cluster.pass(3 * LOOK_MILLIS, one, two, three);
        assertThat(format(one)).isZero();

        submit(three, RELEASE);
        cluster.pass(2 * LOOK_MILLIS, one, two, three);
        assertThat(format(one)).isEqualTo(ClusterFormats.NEWEST);
    }

    /** Both are under way at one time. Whoever was told that the format is held may go back to the release before. */
    @Test
    void aFormatThatIsHeldInTheLastMomentLeavesNothingBehind() {
        upgrade(three);
        cluster.pass(LOOK_MILLIS - 10, one, two, three);
        CompletableFuture<Reply> held = one.replica().submit(HOLD);
        cluster.pass(20, one);
        long proposed = one.consensus().lastSlot();
        cluster.pass(20, one, two, three);

        assertThat(held).isCompleted();
        assertThat(proposed).isGreaterThan(held.join().slot());
        assertThat(List.of(one, two, three))
                .allMatch(member -> format(member) == 0
                        && version(member) == 1
                        && member.consensus().compactedThrough() >= proposed);
    }

    /** That one shows the state before the entry. */
    @Test
    void aCheckpointThatIsUnderWayWhenTheFormatIsHeldIsFollowedByAnother() {
        upgrade(three);
        cluster.pass(LOOK_MILLIS - 10, one, two, three);
        var _ = one.replica().submit(HOLD);
        cluster.pass(20, one);
        long proposed = one.consensus().lastSlot();
        two.disk.stall();
        CompletableFuture<Void> underWay = two.replica().checkpoint();
        cluster.pass(20, one, two, three);
        two.disk.goOn();
        cluster.run(one, two, three);
        assertThat(underWay).isCompleted();
        assertThat(two.consensus().compactedThrough()).isLessThan(proposed);

        cluster.pass(2 * LOOK_MILLIS, one, two, three);

        assertThat(format(two)).isZero();
        long covered = two.consensus().compactedThrough();
        assertThat(covered).isGreaterThanOrEqualTo(proposed);

        submit(one, HOLD);
        cluster.pass(2 * LOOK_MILLIS, one, two, three);
        assertThat(two.consensus().compactedThrough()).as("no third one").isEqualTo(covered);
    }

    @Test
    void theFormatIsAmongWhatOutlivesARestartAndIsGivenToWhoJoins() {
        upgrade(three);
        cluster.pass(2 * LOOK_MILLIS, one, two, three);
        CompletableFuture<Void> checkpoint = one.replica().checkpoint();
        cluster.run(one, two, three);
        assertThat(checkpoint).isCompleted();

        one.failPower();
        cluster.run(one);
        assertThat(format(one)).isEqualTo(ClusterFormats.NEWEST);

        cluster.pass(LOOK_MILLIS, one, two, three);
        Member four = cluster.member(4);
        Member leader = two.leads() ? two : three.leads() ? three : one;
        var _ = leader.replica()
                .requestFromLeader(new RequestBody.Change(new MembershipChange.Add(List.of(four.url()), true)));
        cluster.run(one, two, three);
        four.start();
        cluster.pass(LOOK_MILLIS, one, two, three, four);
        assertThat(format(four)).isEqualTo(ClusterFormats.NEWEST);
        assertThat(four.replica().hash()).isEqualTo(leader.replica().hash());
    }

    @Test
    void whoIsTooOldForItsFolderSaysSoAndEnds() {
        upgrade(three);
        cluster.pass(2 * LOOK_MILLIS, one, two, three);
        CompletableFuture<Void> checkpoint = two.replica().checkpoint();
        cluster.run(one, two, three);
        assertThat(checkpoint).isCompleted();

        two.newestFormat = 0;
        assertThatThrownBy(() -> {
                    two.start();
                    cluster.run(two);
                })
                .hasMessage(
                        "the cluster has format 3, but this release supports formats up to 0. Start the member with a"
                                + " newer release of headgate.");
    }

    @Test
    void aCommandWaitsForTheFormatThatItCameWith() {
        Command command = new Command.Compact(1);
        assertThat(one.replica().submit(command, /* since= */ 1).exceptionNow())
                .isInstanceOfSatisfying(Unavailable.class, refused -> {
                    assertThat(refused.reason()).isEqualTo(Unavailable.Reason.FORMAT);
                    assertThat(refused.definite()).isTrue();
                    assertThat(refused)
                            .hasMessageContaining("the cluster has format 0, but this request needs format 1");
                });

        upgrade(three);
        cluster.pass(2 * LOOK_MILLIS, one, two, three);
        CompletableFuture<Reply> taken = one.replica().submit(command, /* since= */ 1);
        cluster.run(one, two, three);
        assertThat(taken).isCompleted();
    }
}
