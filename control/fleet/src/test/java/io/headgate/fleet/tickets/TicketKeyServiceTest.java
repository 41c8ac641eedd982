package io.headgate.fleet.tickets;

import static io.headgate.fleet.tickets.TicketKeyScheduleTest.hex;
import static io.headgate.fleet.tickets.TicketKeyScheduleTest.hour;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the services with their threads and watches. A poll comes too late for these tests. */
final class TicketKeyServiceTest {
    private static final Duration BEFORE_A_POLL = Duration.ofSeconds(25);

    private final List<Node> nodes = new ArrayList<>();
    private final SealingKeys sealing;
    private volatile EphemeralMember member = new EphemeralMember();
    private volatile Instant now = hour(0);

    private final class Node {
        final TaskSupervisor tasks = new TaskSupervisor();
        final TicketKeyService service;

        /** The secrets that the proxy has received last. */
        volatile List<String> keys = List.of();

        Node(@Nullable SealingKeys sealingKeys) {
            service = new TicketKeyService(
                    () -> now,
                    secrets -> keys = hex(secrets),
                    new TicketKeyService.Fleet("n" + nodes.size(), timeout -> new MemberStore(member, timeout), tasks));
            service.shareBy(sealingKeys);
            nodes.add(this);
        }

        boolean isShared() {
            return service.status().source().equals("fleet");
        }
    }

    TicketKeyServiceTest(@TempDir Path directory) throws IOException {
        SealingKeys.append(directory.resolve("keys"));
        sealing = SealingKeys.read(directory.resolve("keys"));
    }

    @AfterEach
    void stop() {
        nodes.forEach(node -> node.service.close());
        member.close();
    }

    private void rotateAt(Instant time) {
        now = time;
        nodes.forEach(node -> node.service.rotate());
    }

    /** Waits until both nodes encrypt with the same key. */
    private static void awaitAgreement(Node a, Node b) throws Exception {
        Await.until(
                BEFORE_A_POLL,
                () -> "the same key",
                () -> a.isShared() && b.isShared() && a.keys.getFirst().equals(b.keys.getFirst()));
    }

    @Test
    void rotationContinuesWithoutTheStoreAndTheNodesConvergeWhenItReturns() throws Exception {
        var a = new Node(sealing);
        var b = new Node(sealing);
        awaitAgreement(a, b);
        String first = a.keys.getFirst();
        member.close();

        rotateAt(hour(1));
        assertThat(a.keys.getFirst()).isEqualTo(b.keys.getFirst()).isNotEqualTo(first);
        rotateAt(hour(2).plusSeconds(7));
        assertThat(a.keys).doesNotContain(first, b.keys.getFirst());
        assertThat(a.service.status()).isEqualTo(new TicketKeyStatus("node", 7));
        List<String> alone = List.of(a.keys.getFirst(), b.keys.getFirst());

        member = new EphemeralMember();
        awaitAgreement(a, b);
        assertThat(a.keys).contains(alone.getFirst());
        assertThat(b.keys).contains(alone.getLast());
    }

    @Test
    void anotherNodeLeadsWhenTheLeaderStopsSharing() throws Exception {
        var leader = new Node(sealing);
        Await.until("the election", leader::isShared);
        var follower = new Node(sealing);
        awaitAgreement(leader, follower);

        leader.service.shareBy(null);
        rotateAt(hour(5));

        awaitAgreement(follower, new Node(sealing));
        try (Store store = new MemberStore(member, Await.LIMIT)) {
            Await.until(
                    "another leader",
                    () -> store.get(TicketKeyExchange.LEADER)
                            .filter(entry -> !entry.value().text().equals("n0"))
                            .isPresent());
        }
    }

    @Test
    void withoutSealingKeysANodeRotatesAloneAndStartsNoTask() {
        var node = new Node(/* sealingKeys= */ null);
        String first = node.keys.getFirst();

        rotateAt(hour(1));

        assertThat(node.keys.getFirst()).isNotEqualTo(first);
        assertThat(node.isShared()).isFalse();
        assertThat(node.tasks.status()).isEmpty();
        try (Store store = new MemberStore(member, Await.LIMIT)) {
            assertThat(store.range(KeyRange.ALL, 0)).isEmpty();
        }
    }
}
