package io.headgate.replica;

import static io.headgate.replica.PagedCluster.agree;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.replica.ManualCluster.Member;
import io.headgate.simulation.FragileDisk;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.Operation;
import io.headgate.store.auth.AuthChange;
import io.headgate.store.auth.AuthSecret;
import io.headgate.store.auth.AuthState;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the transfer of the page file's contents, in about 15 parts, to a member that is behind the leader's log. */
final class StateTransferTest {
    private final PagedCluster cluster = PagedCluster.started(3);
    private final Member one = cluster.member(1);
    private final Member two = cluster.member(2);
    private final Member three = cluster.member(3);

    @BeforeEach
    void memberThreeFallsBehind() {
        cluster.running = new Member[] {one, two};
        cluster.load();
        cluster.manual.drop();
        cluster.running = new Member[] {one, two, three};
    }

    private void passParts(int parts) {
        long target = cluster.manual.checkpointParts() + parts;
        cluster.passUntil(() -> cluster.manual.checkpointParts() >= target);
    }

    private long startedTransfers() {
        return three.logged.stream()
                .filter(line -> line.startsWith("receiving the state"))
                .count();
    }

    private boolean hasInstalled() {
        return three.replica().counters().installedStates() > 0;
    }

    @Test
    void transferResumesAfterLostPartsAndAcknowledgements() {
        passParts(3);
        cluster.manual.drop();
        passParts(3);
        cluster.manual.step(three, one);
        cluster.manual.run(three);
        cluster.manual.drop();
        assertThat(hasInstalled()).isFalse();

        cluster.passUntil(() -> agree(three, one));

        assertThat(startedTransfers()).isEqualTo(1);
        assertThat(three.disk.list()).doesNotContain(PageFiles.INCOMING);
    }

    @Test
    void usersAndTheTokenKeyArriveAndSurviveARestart() {
        cluster.running = new Member[] {one, two};
        for (AuthChange change : List.of(
                new AuthChange.AddUser("root", AuthSecret.NONE, /* noPassword= */ true),
                new AuthChange.GrantRole("root", "root"),
                new AuthChange.Enable(new AuthSecret(new byte[] {1, 2, 3})))) {
            cluster.await(one.replica().submit(new Command.ChangeAuth(change)));
        }
        cluster.await(one.replica().checkpoint());
        cluster.manual.drop();
        cluster.running = new Member[] {one, two, three};
        AuthState auth = one.replica().keyspace().auth();
        assertThat(auth.isEnabled()).isTrue();

        cluster.passUntil(this::hasInstalled);
        assertThat(three.replica().keyspace().auth()).isEqualTo(auth);

        three.failPower();
        cluster.manual.run(three);
        assertThat(three.replica().keyspace().auth()).isEqualTo(auth);
    }

    @Test
    void transferToleratesDuplicatedMessages() {
        cluster.manual.repeatAll();

        cluster.passUntil(() -> agree(three, one));
    }

    @Test
    void newLeaderCompletesTheTransfer() {
        passParts(6);
        assertThat(hasInstalled()).isFalse();

        cluster.running = new Member[] {two, three};
        cluster.passUntil(two::leads);
        cluster.await(PagedCluster.put(two, 1));

        cluster.passUntil(() -> agree(three, two));
    }

    @Test
    void oneTransferSufficesUnderWriteLoad() {
        passParts(1);
        long checkpoints = one.consensus().compactedThrough();
        var put = new Command.Execute(Operation.Put.of(Bytes.of("load"), Bytes.of("v".repeat(300))));

        cluster.passUntil(() -> {
            var _ = one.replica().submit(put);
            return hasInstalled()
                    && one.replica().view().appliedSlot()
                                    - three.replica().view().appliedSlot()
                            < 10;
        });

        assertThat(one.replica().view().appliedSlot()).isGreaterThan(checkpoints + 20);
        assertThat(startedTransfers()).isEqualTo(1);
        cluster.passUntil(() -> agree(three, one));
    }

    @Test
    void receiverSurvivesAPowerCutAtEveryStep() {
        interruptEveryStep(/* seed= */ 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 3})
    @Tag("exhaustive")
    void receiverSurvivesOtherLossesAtEveryStep(int seed) {
        interruptEveryStep(seed);
    }

    /** Each round starts from the same directories of all members. Member 3 alone would count as restored. */
    private void interruptEveryStep(int seed) {
        List<Member> members = List.of(one, two, three);
        List<FragileDisk> disks =
                members.stream().map(member -> member.disk.copy()).toList();
        int step = 0;
        for (boolean isCut = true; isCut; step++) {
            for (int i = 0; i < members.size(); i++) {
                members.get(i).disk = disks.get(i).copy();
                members.get(i).start();
            }
            isCut = isInterrupted(step);
            three.disk.failPower(seed * (step + 1L));
            three.start();

            cluster.passUntil(() -> agree(three, one));

            assertThat(three.consensus().hasAmnesia()).as("after step %d", step).isFalse();
            assertThat(three.disk.list()).doesNotContain(PageFiles.INCOMING, PageFiles.DAMAGED);
        }
        assertThat(step).isGreaterThan(20);
    }

    private boolean isInterrupted(int step) {
        cluster.manual.run(three);
        cluster.manual.drop();
        three.disk.cutAfter(step);
        try {
            cluster.passUntil(() -> one.isRunning() && agree(three, one) && hasInstalled());
            cluster.pass(50);
            return false;
        } catch (FragileDisk.Cut | IllegalStateException end) {
            // The log turns the cut into a fatal error.
            assertThat(three.disk.operations()).as("%s", end).isEqualTo(step);
            return true;
        }
    }
}
