package io.headgate.fleet.membership;

import static io.headgate.property.Generators.enums;
import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.fleet.membership.NodeRegistry.Entry;
import io.headgate.fleet.membership.NodeRegistry.State;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.LeaseHold;
import io.headgate.store.MemberStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeRegistryTest {
    private static final int NODES = 4;

    private enum Happening {
        STARTS,
        LOOKS,
        DIES,
        STOPS,
        IS_REMOVED
    }

    /** Nodes at a store that come and go. Time is the number of things that have happened. */
    private static final class World implements AutoCloseable {
        private final EphemeralMember member = new EphemeralMember();
        private final MemberStore store = new MemberStore(member, Duration.ofSeconds(20));
        private final Map<String, Node> there = new TreeMap<>();

        /** How the others should be listed, and when they went. */
        private final Map<String, State> gone = new TreeMap<>();

        private final Map<String, Instant> wentAt = new HashMap<>();
        private Instant now = Instant.EPOCH;

        private record Node(NodeReport report, LeaseHold lease, NodeRegistry roster) {}

        private void happens(Happening what, String name) {
            now = now.plusSeconds(1);
            @Nullable Node node = there.get(name);
            switch (what) {
                case STARTS -> {
                    if (node == null) {
                        start(name);
                    }
                }
                case LOOKS -> {
                    if (node != null) {
                        node.roster.update(NodeReport.all(store), now);
                    }
                }
                case DIES -> {
                    if (node != null) {
                        store.delete(KeyRange.of(node.report.key())); // as when its lease ends
                        goes(name, State.LOST);
                    }
                }
                case STOPS -> {
                    if (node != null) {
                        node.roster.stopped(node.report, node.lease.id(), now);
                        goes(name, State.STOPPED);
                    }
                }
                case IS_REMOVED -> remove(name);
            }
        }

        private void start(String name) {
            var node = new Node(
                    NodeReport.starting(name, null, name, null),
                    store.lease(Duration.ofMinutes(1)),
                    new NodeRegistry(store, name, _ -> {}));
            store.put(node.report.key(), node.report.value(), node.lease.id());
            node.roster.update(NodeReport.all(store), now);
            there.put(name, node);
            gone.remove(name);
        }

        private void goes(String name, State state) {
            there.remove(name);
            gone.put(name, state);
            wentAt.put(name, now);
        }

        private void remove(String name) {
            if (gone.remove(name) == null) {
                assertThatThrownBy(() -> NodeRegistry.remove(store, name))
                        .isInstanceOf(ConfigRejectedException.class)
                        .hasMessageContaining(name);
            } else {
                assertThat(NodeRegistry.remove(store, name).node()).isEqualTo(name);
            }
        }

        private void check() {
            List<NodeReport> reports = NodeReport.all(store);
            assertThat(reports.stream().map(NodeReport::node)).containsExactlyElementsOf(there.keySet());
            Map<String, State> listed = new TreeMap<>();
            for (Entry entry : NodeRegistry.absent(store)) {
                listed.put(entry.node(), entry.state());
                if (!entry.since().isEmpty()) {
                    assertThat(Instant.parse(entry.since())).isBetween(wentAt.get(entry.node()), now);
                }
            }
            assertThat(listed).isEqualTo(gone);
        }

        @Override
        public void close() {
            store.close();
            member.close();
        }
    }

    @HegelTest
    void whoeverWasThereIsListedUntilSomebodyRemovesIt(TestCase tc) {
        int steps = tc.draw(integers(1, 40), "steps");
        try (var world = new World()) {
            for (int i = 0; i < steps; i++) {
                world.happens(tc.draw(enums(Happening.class), "what"), "n" + tc.draw(integers(1, NODES), "node"));
                world.check();
            }
            // Who has seen all of them there tells since when they are not.
            List<String> left = new ArrayList<>(world.there.keySet());
            if (left.size() > 1) {
                for (String name : left) {
                    world.happens(Happening.LOOKS, name);
                }
                List<NodeReport> before = NodeReport.all(world.store);
                for (String name : left.subList(1, left.size())) {
                    world.happens(Happening.DIES, name);
                }
                assertThat(NodeRegistry.absentBeside(before, world.store, _ -> {}))
                        .noneMatch(entry -> left.contains(entry.node()));
                Instant looked = world.now.plusSeconds(1);
                world.happens(Happening.LOOKS, left.getFirst());
                assertThat(NodeRegistry.absent(world.store))
                        .filteredOn(entry -> left.contains(entry.node()))
                        .hasSize(left.size() - 1)
                        .allMatch(entry -> entry.since().equals(looked.toString()));
            }
        }
    }

    @Test
    void aNodeLeavesMostChangesToOthersAndRecordsThemIfTheyDoNot() {
        try (var member = new EphemeralMember();
                var store = new MemberStore(member, Duration.ofSeconds(20));
                var registry = new NodeRegistry(store, "n0", _ -> {})) {
            for (int i = 0; i < 40; i++) {
                NodeReport report = NodeReport.starting("n" + i, null, "1", null);
                store.put(report.key(), report.value());
            }
            KeyRange entries = KeyRange.prefix(Bytes.of("/headgate/roster/"));
            List<NodeReport> nodes = NodeReport.all(store);
            registry.update(nodes, Instant.EPOCH);
            assertThat(store.range(entries, 0))
                    .hasSizeLessThan(15)
                    .anyMatch(entry -> entry.key().text().endsWith("/n0"));
            for (int i = 0; i < 7; i++) {
                registry.update(nodes, Instant.EPOCH);
            }
            assertThat(store.range(entries, 0)).hasSize(40);
        }
    }

    @Test
    void aNodeWithoutTheSqlFormatCountsUntilItIsRemoved() {
        try (var member = new EphemeralMember();
                var store = new MemberStore(member, Duration.ofSeconds(20))) {
            NodeReport upgraded = NodeReport.starting("a", null, "1", null);
            store.put(upgraded.key(), upgraded.value());
            assertThat(NodeRegistry.allReadSqlFormat(store, NodeReport.SQL_FORMAT))
                    .isTrue();

            NodeReport old = NodeReport.starting("b", null, "2", null);
            store.put(old.key(), Bytes.of(old.value().text().replace("sqlFormat", "unknownField")));
            assertThat(NodeRegistry.allReadSqlFormat(store, NodeReport.SQL_FORMAT))
                    .isFalse();

            new NodeRegistry(store, "a", _ -> {}).update(NodeReport.all(store), Instant.EPOCH);
            store.delete(KeyRange.of(old.key()));
            assertThat(NodeRegistry.allReadSqlFormat(store, NodeReport.SQL_FORMAT))
                    .isFalse();

            NodeRegistry.remove(store, "b");
            assertThat(NodeRegistry.allReadSqlFormat(store, NodeReport.SQL_FORMAT))
                    .isTrue();
        }
    }
}
