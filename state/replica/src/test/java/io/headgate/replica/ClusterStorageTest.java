package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.replica.ManualCluster.Member;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.KeyRange;
import io.headgate.store.MembershipChange;
import io.headgate.store.Operation;
import io.headgate.store.Refusal;
import io.headgate.store.Reply;
import io.headgate.store.Response;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests full disks and checkpoints in both checkpoint formats, with three members. Member 1 is the initial leader. */
@Tag("slow")
final class ClusterStorageTest {
    /** Longer than the leader lease and the election timeout. */
    private static final int ELECTION_MILLIS = 400;

    private static final Bytes KEY = Bytes.of("key");

    private final ManualCluster cluster = new ManualCluster(3);
    private final Member one = cluster.member(1);
    private final Member two = cluster.member(2);
    private final Member three = cluster.member(3);

    private void start(int format) {
        for (long id = 1; id <= 4; id++) {
            cluster.member(id).newestFormat = format;
        }
        one.start();
        two.start();
        three.start();
        // Long enough for the members to exchange their disk ids.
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

    @Test
    void everyCheckpointRecordsItsCommitDuration() {
        start(ClusterFormats.PAGED);

        assertThat(Arrays.stream(one.replica().counters().commitTimes().counts())
                        .sum())
                .isPositive()
                .isEqualTo(checkpoints(one));
    }

    // Full disks.

    /** Fills the disks of these members, then writes more than their logs have preallocated. */
    private void fill(Member... full) {
        for (Member member : full) {
            member.disk.setFull(true);
        }
        for (int i = 0; i < 32; i++) {
            put(one, "x".repeat(1_000));
            cluster.pass(50, one, two, three);
        }
        cluster.pass(3_000, one, two, three);
    }

    private static long checkpoints(Member member) {
        return Arrays.stream(member.replica().counters().checkpointTimes().counts())
                .sum();
    }

    private static boolean isRefusedForRoom(CompletableFuture<Reply> answer) {
        return answer.isDone()
                && !answer.isCompletedExceptionally()
                && answer.join().response() instanceof Response.Refused(Refusal.NoSpace());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, ClusterFormats.PAGED})
    void aLeaderWithAFullDiskHandsOverToAMemberWithSpace(int format) {
        start(format);
        fill(one);

        assertThat(one.leads()).isFalse();
        assertThat(two.leads() || three.leads()).isTrue();
        CompletableFuture<Reply> answer = put(two, "taken");
        cluster.run(two, three);
        assertThat(answer).isCompletedWithValueMatching(reply -> reply.response() instanceof Response.Written);
    }

    @Test
    void aCheckpointThatFoundTheDiskFullBeforeAnUpgradeDoesNotLeaveTheMemberFull() {
        three.newestFormat = 0;
        for (Member member : List.of(one, two, three)) {
            member.start();
        }
        cluster.pass(3_000, one, two, three);
        two.disk.setFull(true);
        CompletableFuture<Void> checkpoint = two.replica().checkpoint();
        cluster.pass(100, one, two, three);
        assertThat(checkpoint).isCompletedExceptionally();
        two.disk.setFull(false);

        three.newestFormat = ClusterFormats.TARGET;
        three.failPower();
        cluster.pass(20_000, one, two, three);

        assertThat(two.replica().view().format()).isEqualTo(ClusterFormats.TARGET);
        assertThat(two.replica().view().isDiskFull()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, ClusterFormats.PAGED})
    void aLeaderRefusesWhatAMajorityHasNoRoomForUntilThereIsRoom(int format) {
        start(format);
        fill(one, two, three);

        assertThat(one.leads()).isTrue();
        assertThat(isRefusedForRoom(put(one, "refused"))).isTrue();
        CompletableFuture<Long> read = one.replica().readIndex();
        cluster.run(one, two, three);
        assertThat(read).isCompleted();

        List.of(one, two, three).forEach(member -> member.disk.setFull(false));
        cluster.pass(5_000, one, two, three);
        CompletableFuture<Reply> answer = put(one, "taken");
        cluster.run(one, two, three);
        assertThat(value(one)).isEqualTo("taken");
        assertThat(answer).isCompletedWithValueMatching(reply -> reply.response() instanceof Response.Written);
    }

    /** No member forwards a write that the leader could not commit. */
    @ParameterizedTest
    @ValueSource(ints = {0, ClusterFormats.PAGED})
    void aFollowerRefusesAtOnceWhatAMajorityHasNoRoomFor(int format) {
        start(format);
        fill(one, two);

        for (Member asked : List.of(one, two, three)) {
            assertThat(isRefusedForRoom(put(asked, "refused")))
                    .as("by member %d", asked.id)
                    .isTrue();
        }
        two.disk.setFull(false);
        cluster.pass(5_000, one, two, three);
        CompletableFuture<Reply> answer = put(three, "taken");
        cluster.pass(10, one, two, three);
        assertThat(answer).isCompletedWithValueMatching(reply -> reply.response() instanceof Response.Written);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, ClusterFormats.PAGED})
    void aLeaderWithRoomRefusesAtOnceWhatAMajorityHasNoRoomFor(int format) {
        start(format);
        fill(two, three);

        assertThat(one.leads()).isTrue();
        assertThat(isRefusedForRoom(put(one, "refused"))).isTrue();

        three.disk.setFull(false);
        cluster.pass(5_000, one, two, three);
        assertThat(value(one)).isNotEqualTo("refused");
        CompletableFuture<Reply> answer = put(one, "taken");
        cluster.run(one, two, three);
        assertThat(answer).isCompletedWithValueMatching(reply -> reply.response() instanceof Response.Written);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, ClusterFormats.PAGED})
    void fullDisksOnAMinorityDoNotBlockWrites(int format) {
        start(format);
        fill(three);

        for (Member asked : List.of(one, two, three)) {
            CompletableFuture<Reply> answer = put(asked, "taken by " + asked.id);
            cluster.pass(10, one, two, three);
            assertThat(answer).isCompletedWithValueMatching(reply -> reply.response() instanceof Response.Written);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, ClusterFormats.PAGED})
    void aMemberAloneRefusesAtOnceWhatItHasNoRoomForAndReadsOn(int format) {
        ManualCluster alone = new ManualCluster(1);
        Member member = alone.member(1);
        member.newestFormat = format;
        member.start();
        alone.pass(1_000, member);
        member.disk.setFull(true);
        CompletableFuture<Reply> last = new CompletableFuture<>();
        for (int i = 0; i < 60 && !isRefusedForRoom(last); i++) {
            last = put(member, "x".repeat(1_000));
            alone.run(member);
            assertThat(last).isCompleted();
        }
        assertThat(isRefusedForRoom(last)).isTrue();
        alone.pass(100, member);

        CompletableFuture<Long> read = member.replica().readIndex();
        alone.run(member);
        assertThat(read).isCompleted();
        assertThat(isRefusedForRoom(put(member, "x".repeat(1_000)))).isTrue();

        member.disk.setFull(false);
        alone.pass(3_000, member);
        CompletableFuture<Reply> answer = put(member, "taken");
        alone.run(member);
        assertThat(answer).isCompletedWithValueMatching(reply -> reply.response() instanceof Response.Written);
    }

    // Checkpoints.

    @Test
    void membersWithDifferentCheckpointsRestartTogetherWithoutAStateTransfer() {
        ReplicaSettings usual = ManualCluster.SETTINGS;
        for (Member member : List.of(one, two, three)) {
            // Only member 1 finds a checkpoint due.
            long checkpointBytes = member == one ? 1 << 16 : 1 << 30;
            member.settings = new ReplicaSettings(
                    usual.consensus(), usual.log(), usual.requestTimeout(), usual.repeatAfter(), checkpointBytes, 0);
        }
        start(ClusterFormats.PAGED);
        for (int i = 0; i < 5; i++) {
            put(one, i + "x".repeat(1_000));
            cluster.run(one, two);
        }
        cluster.drop();
        cluster.pass(5_000, one, two);
        assertThat(checkpoints(one)).isGreaterThan(checkpoints(three));

        List.of(one, two, three).forEach(Member::failPower);
        cluster.pass(1_000, one, three);

        assertThat(value(three)).startsWith("4x");
        assertThat(cluster.checkpointParts()).isZero();
    }

    /** The log frees its reserve for a checkpoint, and recreates it when there is space again. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCheckpointFileThatAFullDiskEndedIsTriedAgain(boolean isBegun) {
        start(/* format= */ 0);
        long applied = one.replica().view().appliedSlot();
        if (!isBegun) {
            one.disk.setFull(true);
        }
        CompletableFuture<Void> asked = one.replica().checkpoint();
        one.disk.setFull(true);
        cluster.pass(20_000, one, two, three);
        assertThat(asked).isCompletedExceptionally();
        assertThat(one.disk.list()).doesNotContain("log-spare");

        one.disk.setFull(false);
        cluster.pass(10_000, one, two, three);
        assertThat(one.consensus().compactedThrough()).isGreaterThanOrEqualTo(applied);
        assertThat(one.disk.list()).contains("log-spare");
    }

    /** An automatic checkpoint has no caller to report its failure to. */
    @Test
    void aMemberKeepsRunningIfItCannotCreateACheckpointFile() {
        start(/* format= */ 0);
        long before = two.consensus().compactedThrough();
        two.disk.setFull(true);
        // The log grows and the state does not: a checkpoint is due.
        KeyRange absent = KeyRange.of(Bytes.of("x".repeat(1_000)));
        for (int i = 0; i < 8; i++) {
            var _ = one.replica().submit(new Command.Execute(new Operation.DeleteRange(absent, /* previous= */ false)));
            cluster.run(one, two, three);
        }
        cluster.pass(3_000, one, two, three);
        assertThat(two.consensus().compactedThrough()).isEqualTo(before);

        two.disk.setFull(false);
        cluster.pass(10_000, one, two, three);
        assertThat(two.consensus().compactedThrough()).isGreaterThan(before);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, ClusterFormats.PAGED})
    void aCheckpointTakesThePlaceOfTheLogAtNoMomentTooEarly(int format) {
        start(format);
        boolean isOver = false;
        for (int syncs = 0; !isOver; syncs++) {
            long before = one.replica().view().appliedSlot();
            put(one, "before cut " + syncs);
            cluster.run(one, two, three);
            two.disk.stall();
            CompletableFuture<Void> checkpoint = two.replica().checkpoint();
            cluster.run(two);
            put(one, "beside checkpoint " + syncs);
            cluster.run(one, two, three);
            two.disk.goOn();
            for (int i = 0; i < syncs; i++) {
                two.disk.endSync();
                two.disk.stall();
                cluster.run(one, two, three);
                two.disk.goOn();
            }
            isOver = checkpoint.isDone() && !two.disk.endSync();

            two.failPower();
            cluster.run(two);
            assertThat(two.consensus().hasAmnesia()).as("after %s syncs", syncs).isFalse();
            assertThat(two.consensus().lastSlot()).isGreaterThan(before);
            cluster.pass(ELECTION_MILLIS, one, two, three);
            assertThat(value(two)).isEqualTo("beside checkpoint " + syncs);
        }
    }

    /** A duplicated message must not double the number of all later messages. */
    @ParameterizedTest
    @ValueSource(ints = {0, ClusterFormats.PAGED})
    void aCheckpointComesWholeThroughANetworkThatRepeatsItself(int format) {
        start(format);
        for (int i = 0; i < 200; i++) {
            var _ = one.replica()
                    .submit(new Command.Execute(Operation.Put.of(Bytes.of("key " + i), Bytes.of("x".repeat(6_000)))));
            cluster.run(one, two, three);
        }
        CompletableFuture<Void> checkpoint = one.replica().checkpoint();
        cluster.run(one, two, three);
        assertThat(checkpoint).isCompleted();
        Member four = cluster.member(4);
        var _ = one.replica()
                .requestFromLeader(new RequestBody.Change(new MembershipChange.Add(List.of(four.url()), true)));
        cluster.run(one, two, three);

        cluster.repeatAll();
        four.start();
        cluster.pass(ELECTION_MILLIS, one, two, three, four);
        assertThat(four.replica().view().appliedSlot())
                .isEqualTo(one.replica().view().appliedSlot());
        // A checkpoint file has parts of 128 KiB, and the page file is sent in parts of 1 MiB.
        assertThat(cluster.checkpointParts()).isBetween(format == 0 ? 10L : 3L, format == 0 ? 20L : 6L);
    }
}
