package io.headgate.ratelimit.share;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.limit.KeyBans;
import io.headgate.limit.RateShare;
import io.headgate.limit.TokenAmounts;
import io.headgate.limit.TokenClaims;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.LeaseHold;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests nodes that synchronize quotas through a store, round by round. A round takes one second on the nodes' clock and
 * no real time.
 */
class ShareSyncTest {
    private static final RateShare LIMIT = new RateShare(100, 100);
    private static final long CLIENT = 42;

    private final EphemeralMember member = new EphemeralMember();
    private final Store store = new MemberStore(member, Duration.ofSeconds(5));
    private long nowNanos;

    private final class Node {
        private final GlobalLimit limit;
        private final ShareSync visit;
        private final TokenClaims claims = new TokenClaims();

        Node(String name) {
            this(name, /* ban= */ null);
        }

        Node(String name, KeyBans.@Nullable Policy ban) {
            limit = new GlobalLimit(
                    new GlobalLimit.Settings(LIMIT, GlobalLimit.Overrides.NONE, GlobalLimit.Away.HOLD, 100, ban),
                    nowNanos);
            var limits = new GlobalLimits();
            limits.set(Map.of("api", limit), nowNanos);
            visit = new ShareSync(
                    name,
                    store,
                    limits,
                    new ShareSync.Memory(),
                    () -> nowNanos,
                    () -> Instant.EPOCH.plusNanos(nowNanos));
        }

        void look() {
            visit.report();
            visit.readGrantAndBans();
            visit.divide();
        }

        int admitted(int requests) {
            int admitted = 0;
            for (int i = 0; i < requests; i++) {
                claims.clear();
                claims.add(limit.buckets(CLIENT), CLIENT, 1);
                boolean isAdmitted = claims.take(nowNanos) < 0;
                limit.count(CLIENT, isAdmitted, nowNanos);
                admitted += isAdmitted ? 1 : 0;
            }
            return admitted;
        }
    }

    private void pass() {
        nowNanos += TimeUnit.SECONDS.toNanos(1);
    }

    @AfterEach
    void close() {
        store.close();
        member.close();
    }

    @Test
    void aNodeFollowsAnOlderDividerThatNumbersGrantsFromABackup() {
        Node one = new Node("one");
        for (int round = 0; round < 5; round++) {
            one.look();
            one.admitted(150);
            pass();
        }
        Bytes key = ShareSync.given("one").from();
        ShareGrant held = ShareGrant.of(store.get(key).orElseThrow().value());
        var restored = new ShareGrant(
                held.version() - 1,
                held.lease(),
                held.limits(),
                held.before(),
                held.deliveries(),
                /* knowsYieldedKeys= */ false);
        store.put(key, restored.value());

        one.visit.readGrantAndBans();
        pass();
        one.visit.report();

        KeyValue report = store.range(ShareRecords.ALL_WANTED, 0).getFirst();
        assertThat(report.lease()).isNotEqualTo(held.lease());
        assertThat(ShareDemand.of(report.value()).confirmed()).isEqualTo(restored.version());
    }

    @Test
    void aClientThatKeepsToOneNodeGetsItsWholeLimitThere() {
        Node one = new Node("one");
        Node other = new Node("other");
        int admitted = 0;
        for (int round = 0; round < 30; round++) {
            one.look();
            other.look();
            admitted = one.admitted(150);
            pass();
        }

        assertThat(admitted).isBetween(94, 101);
        // Clients that nobody speaks of have an equal part everywhere.
        assertThat(other.limit.buckets(7).allowance().share(nowNanos).perSecond())
                .isBetween(47.0, 51.0);
    }

    @Test
    void theFirstReportOfARestartedNodeShowsItsSavings() {
        Node node = new Node("one");
        node.limit.restore(TokenAmounts.of(0.5), /* ageNanos= */ 0, nowNanos);

        node.visit.report();

        KeyValue report = store.get(Bytes.of("/headgate/share/wanted/one")).orElseThrow();
        assertThat(ShareDemand.of(report.value()).activity("api").hasSavings()).isTrue();
    }

    @Test
    void onlyOneDivides() {
        Node one = new Node("one");
        Node other = new Node("other");
        one.visit.report();
        other.visit.report();

        assertThat(one.visit.divide()).isTrue();
        assertThat(other.visit.divide()).isFalse();
        one.visit.close();
        assertThat(other.visit.divide()).isTrue();
    }

    @Test
    void aNodeThatEndsLeavesItsPartToTheOthers() {
        Node one = new Node("one");
        Node other = new Node("other");
        for (int round = 0; round < 5; round++) {
            one.look();
            other.look();
            pass();
        }
        one.visit.close();
        int admitted = 0;
        for (int round = 0; round < 10; round++) {
            other.look();
            admitted = other.admitted(150);
            pass();
        }

        assertThat(admitted).isGreaterThan(94);
        assertThat(one.admitted(10)).as("it has its floor").isLessThan(10);
    }

    @Test
    void aBanReachesOtherNodesAndLaterOnesAndIsDeletedAfterItsEnd() {
        var policy = new KeyBans.Policy(TimeUnit.SECONDS.toNanos(2), /* countsFailures= */ false, /* isShared= */ true);
        Node one = new Node("one", policy);
        Node other = new Node("other", policy);
        requireNonNull(one.limit.bans()).impose(CLIENT, nowNanos);
        one.look();
        pass();

        for (Node node : List.of(other, new Node("later", policy))) {
            node.look();
            assertThat(requireNonNull(node.limit.bans()).leftNanos(CLIENT, nowNanos))
                    .isEqualTo(TimeUnit.SECONDS.toNanos(1));
        }

        pass();
        pass();
        requireNonNull(one.limit.bans()).impose(CLIENT + 1, nowNanos);
        one.look();
        assertThat(store.range(KeyRange.prefix(Bytes.of("/headgate/share/bans/")), 0))
                .hasSize(1);
    }

    @Test
    void anUnparsableBatchOfBansHoldsUpNoLaterOneAndIsDeletedAfterTheLongestBan() {
        store.put(Bytes.of("/headgate/share/bans"), Bytes.of("1"), 0);
        store.put(Bytes.of("/headgate/share/bans/0000000000000000001"), Bytes.of("{"), 0);
        store.put(Bytes.of("/headgate/share/bans/stray"), Bytes.of("{"), 0);
        var policy = new KeyBans.Policy(TimeUnit.MINUTES.toNanos(1), /* countsFailures= */ false, /* isShared= */ true);
        Node one = new Node("one", policy);
        Node other = new Node("other", policy);
        assertThatThrownBy(one::look).hasMessageContaining("bans/0000000000000000001");
        assertThatThrownBy(other::look).hasMessageContaining("bans/0000000000000000001");

        requireNonNull(one.limit.bans()).impose(CLIENT, nowNanos);
        one.look();
        other.look();
        assertThat(requireNonNull(other.limit.bans()).leftNanos(CLIENT, nowNanos))
                .isPositive();
        Bytes unparsable = Bytes.of("/headgate/share/bans/0000000000000000001");
        assertThat(store.get(unparsable)).isPresent();

        nowNanos += 2 * policy.nanos();
        requireNonNull(one.limit.bans()).impose(CLIENT + 1, nowNanos);
        one.look();
        assertThat(store.get(unparsable)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nonsense",
                "{\"confirmed\":9,\"clockMillis\":1,\"wanted\":{\"api\":{\"no hash\":900000000}}}",
                "{\"confirmed\":9,\"clockMillis\":1,\"wanted\":{},\"activity\":{\"api\":null}}"
            })
    void aNodeWithAnUnparsableReportKeepsItsShareAndTheOthersDivideTheRest(String value) {
        List<Node> nodes = List.of(new Node("one"), new Node("other"), new Node("damaged"));
        for (int round = 0; round < 6; round++) {
            nodes.forEach(Node::look);
            pass();
        }
        store.put(Bytes.of("/headgate/share/wanted/damaged"), Bytes.of(value));
        store.put(Bytes.of("/headgate/share/wanted/stray"), Bytes.of(value));

        int admitted = 0;
        for (int round = 0; round < 10; round++) {
            nodes.forEach(Node::look);
            admitted = nodes.getFirst().admitted(150);
            pass();
        }

        assertThat(admitted).isBetween(62, 66);
        assertThat(nodes.getLast().limit.part(nowNanos)).isBetween(0.32, 0.34);
    }

    @ParameterizedTest
    @CsvSource({"false, 100", "true, 0"})
    void aLimitStartsFullUnlessAnOlderReleaseHasUsedTheStore(boolean wasUsed, int admitted) {
        if (wasUsed) {
            store.put(Bytes.of("/headgate/secret/limits"), Bytes.of("00".repeat(16)), 0);
        }
        Node node = new Node("one");
        node.visit.loadSecret(new SplittableRandom(1));

        node.look();
        node.look();

        assertThat(node.admitted(150)).isEqualTo(admitted);
    }

    /** The records of a node that runs the previous release. */
    @Test
    void aNodeOfAnOlderReleaseKeepsItsPartAndNoTokensAreCreatedBesideIt() {
        try (LeaseHold lease = store.lease(ShareSync.TTL)) {
            store.put(
                    Bytes.of("/headgate/share/wanted/old"),
                    Bytes.of("{\"confirmed\":1,\"clockMillis\":0,\"wanted\":{}}"),
                    lease.id());
            store.put(Bytes.of("/headgate/share/given/old"), Bytes.of("""
                    {"version":1,"lease":%d,"before":{},"limits":{"api":{"keys":{},
                     "floor":{"rate":10000000,"burst":10000000},"rest":{"rate":480000000,"burst":490000000}}}}
                    """.formatted(lease.id())), 0);
            Node node = new Node("new");

            node.look();
            node.look();

            assertThat(node.limit.part(nowNanos)).isBetween(0.48, 0.5);
            assertThat(node.admitted(10)).isZero();
        }
    }

    @Test
    void aQuietClusterWritesNothing() {
        Node one = new Node("one");
        Node other = new Node("other");
        long revision = 0;
        for (int round = 0; round < 20; round++) {
            revision = round == 10 ? member.keyspace().revision() : revision;
            one.look();
            other.look();
            one.admitted(round < 5 ? 0 : 10);
            pass();
        }

        assertThat(member.keyspace().revision()).isEqualTo(revision);
        assertThat(store.range(KeyRange.prefix(Bytes.of("/headgate/share/")), 0))
                .hasSize(5);
    }
}
