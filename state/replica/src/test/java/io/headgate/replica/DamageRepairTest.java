package io.headgate.replica;

import static io.headgate.replica.PagedCluster.agree;
import static io.headgate.replica.PagedCluster.damageValue;
import static io.headgate.replica.PagedCluster.get;
import static io.headgate.replica.PagedCluster.put;
import static io.headgate.replica.PagedCluster.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.pages.DamagedPageException;
import io.headgate.pages.PageFile;
import io.headgate.pages.PageSettings;
import io.headgate.pages.PageVerifier;
import io.headgate.replica.ManualCluster.Member;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.store.Command;
import io.headgate.store.Compare;
import io.headgate.store.KeyRange;
import io.headgate.store.Operation;
import io.headgate.store.Reply;
import io.headgate.store.Unavailable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DamageRepairTest {
    private static final int DAMAGED = 7;
    private static final int INTACT = 25;
    private static final int PAGE_BYTES = 4096;

    private static PagedCluster loaded(int members) {
        PagedCluster cluster = PagedCluster.started(members);
        cluster.await(cluster.member(1).replica().submit(new Command.GrantLease(/* id= */ 9, 3_600)));
        cluster.load();
        return cluster;
    }

    /** Submits a write that has to read the damaged value, which a plain put does not. */
    private static CompletableFuture<Reply> rewriteDamaged(Member member) {
        var isUnchanged = new Compare(
                KeyRange.of(PagedCluster.key(DAMAGED)),
                Compare.Relation.EQUAL,
                new Compare.Subject.Value(value(DAMAGED)));
        Operation put = Operation.Put.of(PagedCluster.key(DAMAGED), value(DAMAGED));
        return member.replica()
                .submit(new Command.Execute(new Operation.Txn(List.of(isUnchanged), List.of(put), List.of())));
    }

    private static void assertUnreadable(PagedCluster cluster, Member member) {
        assertThatThrownBy(() -> cluster.await(get(member, DAMAGED)))
                .cause()
                .isInstanceOfSatisfying(
                        Unavailable.class,
                        failure -> assertThat(failure.reason()).isEqualTo(Unavailable.Reason.DISK));
    }

    private static void assertRepaired(PagedCluster cluster, Member member, Member intact) {
        cluster.passUntil(
                () -> member.isRunning() && member.replica().counters().installedStates() > 0 && agree(member, intact));
        assertThat(cluster.await(get(member, DAMAGED))).isEqualTo(value(DAMAGED));
        assertThat(PageVerifier.verify(member.disk.open(PageFiles.CURRENT), _ -> {})
                        .orElseThrow()
                        .problems())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void damageThatAReadFindsIsRepairedOnLeaderAndFollower(int id) {
        PagedCluster cluster = loaded(3);
        Member member = cluster.member(id);
        damageValue(member, DAMAGED);

        assertUnreadable(cluster, member);
        assertThat(cluster.await(get(member, INTACT))).isEqualTo(value(INTACT));

        assertRepaired(cluster, member, cluster.member(3));
        cluster.await(put(member, 1));
        assertThat(member.replica().view().errors()).isEmpty();
        assertThat(member.replica().view().isDamaged()).isFalse();
        assertThat(member.replica().counters().damages()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void damageThatAnEntryFindsIsRepairedOnLeaderAndFollower(int id) {
        PagedCluster cluster = loaded(3);
        Member member = cluster.member(id);
        Member three = cluster.member(3);
        damageValue(member, DAMAGED);

        var _ = put(three, INTACT);
        cluster.await(rewriteDamaged(three));

        assertRepaired(cluster, member, three);
        member.failPower();
        cluster.await(put(three, 1));
        cluster.passUntil(() -> agree(member, three));
        assertThat(member.replica().view().errors()).isEmpty();
    }

    @Test
    void twoDamagedMembersAreRepairedFromTheThird() {
        PagedCluster cluster = loaded(3);
        damageValue(cluster.member(1), DAMAGED);
        damageValue(cluster.member(2), INTACT);

        // Member 2 finds its damage when it sends its state to member 1.
        assertUnreadable(cluster, cluster.member(1));

        assertRepaired(cluster, cluster.member(1), cluster.member(3));
        assertRepaired(cluster, cluster.member(2), cluster.member(3));
    }

    @Test
    void damagedTablesAreFoundAtStartAndRepaired() {
        PagedCluster cluster = loaded(3);
        Member two = cluster.member(2);
        byte[] file = two.disk.bytes(PageFiles.CURRENT);
        for (int at = 2 * PAGE_BYTES; at < file.length; at += PAGE_BYTES) {
            file[at] ^= 1;
            if (!opens(two)) {
                file[at] ^= 1;
            }
        }

        two.failPower();
        cluster.manual.run(two);
        assertThat(two.replica().keyspace().isUsable()).isFalse();
        assertUnreadable(cluster, two);

        assertRepaired(cluster, two, cluster.member(1));
        assertThat(two.replica().keyspace().leaseIds()).containsExactly(9L);
        assertThat(two.consensus().hasAmnesia()).isFalse();
    }

    private static boolean opens(Member member) {
        try {
            return PageFile.open(member.disk.open(PageFiles.CURRENT), PageSettings.DEFAULT)
                    .isPresent();
        } catch (DamagedPageException _) {
            return false;
        }
    }

    @Test
    void fileThatDoesNotOpenIsKeptAndTheStateIsFetched() {
        PagedCluster cluster = loaded(3);
        Member two = cluster.member(2);
        byte[] file = two.disk.bytes(PageFiles.CURRENT);
        file[20] ^= 1;
        file[PAGE_BYTES + 20] ^= 1;

        two.failPower();

        assertRepaired(cluster, two, cluster.member(1));
        assertThat(two.disk.list()).contains(PageFiles.DAMAGED);
        assertThat(two.logged).anyMatch(line -> line.matches("repaired the damaged file: .*both root blocks.*"));
        assertThat(two.replica().view().errors()).singleElement().asString().contains("member replace");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void memberThatHasLostItsStateDoesNotServeTheEmptyOne(int members) {
        PagedCluster cluster = loaded(members);
        Member one = cluster.member(1);
        cluster.running = new Member[] {one};
        byte[] file = one.disk.bytes(PageFiles.CURRENT);
        file[20] ^= 1;
        file[PAGE_BYTES + 20] ^= 1;

        for (int start = 0; start < 2; start++) {
            one.failPower();
            cluster.pass(2_000);

            assertUnreadable(cluster, one);
            assertThat(put(one, 1).exceptionNow()).hasMessageContaining("has lost its data");
            assertThat(one.replica().view().isDamaged()).isTrue();
            assertThat(one.replica().view().errors())
                    .anyMatch(error -> error.contains("restore a backup"))
                    .noneMatch(error -> error.contains("salvage") || error.contains("member replace"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clusterWithoutAnIntactCopyKeepsItsLeaderAndReportsThat(boolean stalls) {
        PagedCluster cluster = loaded(3);
        for (Member member : cluster.running) {
            damageValue(member, DAMAGED);
            assertUnreadable(cluster, member);
        }
        if (stalls) {
            var _ = rewriteDamaged(cluster.member(1));
        }

        cluster.pass(18_000);
        var ballot = cluster.member(1).consensus().ballot();
        cluster.pass(10_000);

        assertThat(cluster.member(1).consensus().ballot()).isEqualTo(ballot);
        for (Member member : cluster.running) {
            assertThat(member.replica().view().errors())
                    .singleElement()
                    .asString()
                    .contains("No other member has sent an intact copy", "restore a backup");
            assertThat(member.logged)
                    .filteredOn(line -> line.contains("intact copy"))
                    .hasSize(1);
        }
    }

    @Test
    void repairCompletesWhileClientsWrite() {
        PagedCluster cluster = loaded(3);
        Member one = cluster.member(1);
        damageValue(one, DAMAGED);
        assertUnreadable(cluster, one);

        cluster.passUntil(() -> {
            if (one.nanoTime() / 1_000_000 % 20 == 0) {
                var _ = put(cluster.member(3), INTACT);
            }
            return one.replica().counters().installedStates() > 0;
        });

        assertRepaired(cluster, one, cluster.member(3));
    }

    @Test
    void singleMemberReportsDamageAndServesTheRest() {
        PagedCluster cluster = loaded(1);
        Member member = cluster.member(1);
        damageValue(member, DAMAGED);

        assertUnreadable(cluster, member);
        cluster.pass(2_000);

        assertThat(member.replica().view().errors())
                .singleElement()
                .asString()
                .contains("checksum mismatch", "restore a backup");
        assertThat(member.logged).anyMatch(line -> line.contains("restore a backup"));
        cluster.await(put(member, INTACT));
        assertThat(cluster.await(get(member, INTACT))).isEqualTo(value(INTACT));
    }

    @Test
    void singleMemberRejectsWritesAfterOneHasStalledAtADamagedPage() {
        PagedCluster cluster = loaded(1);
        Member member = cluster.member(1);
        damageValue(member, DAMAGED);
        var _ = rewriteDamaged(member);
        cluster.manual.run(member);

        CompletableFuture<Reply> later = put(member, INTACT);

        assertThat(later.exceptionNow()).isInstanceOfSatisfying(Unavailable.class, failure -> {
            assertThat(failure.reason()).isEqualTo(Unavailable.Reason.DISK);
            assertThat(failure.definite()).isTrue();
        });
        assertThat(cluster.await(get(member, INTACT))).isEqualTo(value(INTACT));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, ClusterFormats.PAGED})
    void batchThatStopsAtADamagedPageIsNotCheckpointedHalfway(int format) {
        var cluster = new PagedCluster(1);
        Member member = cluster.member(1);
        member.newestFormat = format;
        cluster.start();
        cluster.load();
        long revision = member.replica().keyspace().revision();
        damageValue(member, DAMAGED);
        var _ = put(member, INTACT);
        var _ = rewriteDamaged(member);
        cluster.manual.run(member);
        assertThat(member.replica().keyspace().revision()).isEqualTo(revision + 1);

        // The fault was in the read path, and the page is intact.
        damageValue(member, DAMAGED);
        var checkpoint = member.replica().checkpoint();
        cluster.manual.run(member);
        member.failPower();
        cluster.pass(1_000);

        assertThat(member.replica().keyspace().revision()).isEqualTo(revision + 2);
        assertThat(checkpoint).isCompletedExceptionally();
    }
}
