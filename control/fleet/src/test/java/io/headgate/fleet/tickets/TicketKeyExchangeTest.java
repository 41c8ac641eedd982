package io.headgate.fleet.tickets;

import static io.headgate.fleet.tickets.TicketKeyScheduleTest.current;
import static io.headgate.fleet.tickets.TicketKeyScheduleTest.hour;
import static io.headgate.fleet.tickets.TicketKeyScheduleTest.keys;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.fleet.config.HistoryCompactor;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.pki.SealedBox;
import io.headgate.store.BackupWriter;
import io.headgate.store.Bytes;
import io.headgate.store.EphemeralMember;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.LeaseHold;
import io.headgate.store.MemberStore;
import io.headgate.store.Store;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the exchange step by step on one thread. */
final class TicketKeyExchangeTest {
    private final EphemeralMember member = new EphemeralMember();
    private final Store store = new MemberStore(member, Await.LIMIT);
    private final Random random = new Random(1);
    private final List<Node> nodes = new ArrayList<>();
    private final Path directory;
    private final SealingKeys sealing;

    private final class Node {
        final TicketKeySchedule schedule;
        final LeaseHold lease = store.lease(Duration.ofHours(1));
        final TicketKeyExchange exchange;
        SealingKeys sealingKeys;

        Node(SealingKeys sealingKeys, int hour) {
            this.sealingKeys = sealingKeys;
            schedule = new TicketKeySchedule(random, hour(hour));
            exchange = new TicketKeyExchange(store, "n" + nodes.size(), lease.id(), schedule, new HistoryCompactor());
            nodes.add(this);
        }

        void sync() {
            exchange.requestsChanged();
            exchange.sync(sealingKeys);
        }

        void stop() {
            nodes.remove(this);
            exchange.close();
            lease.close();
        }
    }

    TicketKeyExchangeTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        sealing = appendKey("right");
    }

    @AfterEach
    void stop() {
        store.close();
        member.close();
    }

    private SealingKeys appendKey(String file) throws IOException {
        SealingKeys.append(directory.resolve(file));
        return SealingKeys.read(directory.resolve(file));
    }

    private Node start() {
        return new Node(sealing, 0);
    }

    /** Runs the nodes in the order of their start until none writes any more. */
    private void settle() {
        for (int round = 0; round < 10; round++) {
            long before = member.keyspace().revision();
            nodes.forEach(Node::sync);
            if (member.keyspace().revision() == before) {
                return;
            }
        }
        throw new AssertionError("the nodes keep writing");
    }

    private void advanceTo(int hour) {
        nodes.forEach(node -> node.schedule.advance(hour(hour)));
    }

    private static void assertFollow(Node leader, List<Node> followers) {
        assertThat(leader.exchange.isLeader()).isTrue();
        assertThat(followers).allSatisfy(node -> {
            assertThat(keys(node.schedule)).startsWith(current(leader.schedule)).containsAll(keys(leader.schedule));
            assertThat(node.schedule.isShared()).isTrue();
        });
    }

    @Test
    void nodesConvergeAndAgreeAtEachRotationBeforeTheyExchangeAgain() {
        Node leader = start();
        // More than a RangeMirror reads without a watch.
        for (int i = 0; i < 10; i++) {
            start();
        }
        for (int hour = 1; hour < 4; hour++) {
            settle();
            assertFollow(leader, nodes);
            String before = current(leader.schedule);

            advanceTo(hour);

            assertThat(nodes).extracting(node -> current(node.schedule)).containsOnly(current(leader.schedule));
            assertThat(current(leader.schedule)).isNotEqualTo(before);
        }
    }

    @Test
    void theNextLeaderContinuesWithTheSameKeys() {
        Node first = start();
        Node second = start();
        start();
        settle();

        first.stop();
        start();
        settle();

        assertFollow(second, nodes);
        assertThat(keys(second.schedule)).startsWith(current(first.schedule)).containsAll(keys(first.schedule));
        assertThat(store.range(TicketKeyExchange.REQUESTS, 0)).hasSize(2);
    }

    @Test
    void aLeaderThatHasJustStartedInvalidatesNoTicketAtTheOthers() {
        Node first = start();
        Node follower = start();
        settle();

        first.stop();
        Node fresh = start();
        fresh.sync();
        settle();

        assertFollow(fresh, nodes);
        assertThat(keys(follower.schedule)).contains(current(first.schedule));
    }

    @Test
    void aNodeWithOtherSealingKeysKeepsItsOwnTicketKeys() throws IOException {
        Node leader = start();
        Node stray = new Node(appendKey("wrong"), 0);
        Node follower = start();

        settle();

        assertFollow(leader, List.of(follower));
        assertThat(keys(stray.schedule)).doesNotContainAnyElementsOf(keys(leader.schedule));
        assertThat(stray.schedule.isShared()).isFalse();
    }

    @Test
    void aLeaderWithOtherSealingKeysResignsAndFollowsOnceItHasTheRightOnes() throws IOException {
        Node stray = new Node(appendKey("wrong"), 0);
        Node next = start();
        Node follower = start();

        settle();
        assertFollow(next, List.of(follower));
        assertThat(keys(stray.schedule)).doesNotContainAnyElementsOf(keys(next.schedule));
        assertThat(stray.schedule.isShared()).isFalse();

        stray.sealingKeys = sealing;
        settle();
        assertFollow(next, nodes);
    }

    @Test
    void nodesShareDuringARotationOfTheSealingKey() throws IOException {
        Node leader = start();
        SealingKeys both = appendKey("right");
        Node ahead = new Node(both, 0);
        settle();
        assertFollow(leader, nodes);

        Path file = directory.resolve("right");
        Files.writeString(file, Files.readAllLines(file).getLast());
        leader.sealingKeys = SealingKeys.read(file);
        advanceTo(1);
        settle();
        assertFollow(leader, List.of(ahead));
    }

    @Test
    void aNodeWhoseClockIsCorrectedGetsTheKeysWithoutWaitingForARotation() {
        Node leader = start();
        Node late = new Node(sealing, -1000);
        settle();
        assertThat(late.schedule.isShared()).isFalse();

        late.schedule.advance(hour(0));
        settle();

        assertFollow(leader, nodes);
    }

    @Test
    void nodesConvergeAfterTheStoreHasLostTheirKeys() {
        Node leader = start();
        start();
        settle();

        store.delete(KeyRange.ALL);
        advanceTo(1);
        settle();

        assertFollow(leader, nodes);
    }

    @Test
    void anUnsealedOrOutdatedGrantIsIgnored() {
        Node leader = start();
        Node follower = start();
        settle();
        Bytes grantKey = follower.exchange.grantKey();
        Bytes outdated = store.get(grantKey).orElseThrow().value();
        List<String> before = keys(follower.schedule);
        String planted = new TicketKeySchedule(random, hour(0)).share();

        for (Bytes value :
                List.of(outdated, Bytes.of(planted), Bytes.of(sealing.ids().getFirst() + " " + planted))) {
            store.put(grantKey, value);
            follower.sync();
            assertThat(keys(follower.schedule)).isEqualTo(before);
        }
        store.put(Bytes.of("/headgate/tickets/request/stray"), Bytes.of("nonsense"));
        advanceTo(1);
        settle();
        assertFollow(leader, nodes);
    }

    @Test
    void noTicketKeyIsInTheHistoryOrABackupEvenWithTheSealingKeys() {
        Node leader = start();
        start();
        Set<String> secrets = new LinkedHashSet<>();
        for (int hour = 0; hour < 3; hour++) {
            advanceTo(hour);
            nodes.forEach(node -> secrets.addAll(keys(node.schedule)));
            settle();
        }
        assertFollow(leader, nodes);

        Set<KeyValue> history = new LinkedHashSet<>();
        for (long revision = 1; revision <= member.keyspace().revision(); revision++) {
            history.addAll(store.rangeAt(revision, KeyRange.ALL, 0));
        }
        List<String> readable = new ArrayList<>(List.of(backup()));
        assertThat(readable.getFirst()).contains("/headgate/tickets/grant/");
        PrivateKey lasting = sealing.privateKey(sealing.ids().getFirst()).orElseThrow();
        Set<String> publicKeys = new LinkedHashSet<>();
        String context = "";
        for (KeyValue entry : history) {
            readable.add(entry.value().text());
            if (TicketKeyExchange.REQUESTS.contains(entry.key())) {
                readable.add(unseal(entry, entry.key().text()));
                String publicKey = readable.getLast().split(" ", 2)[0];
                assertThat(publicKeys.add(publicKey)).as("a new key pair").isTrue();
                context = "/headgate/tickets/grant/" + publicKey;
            } else if (!entry.key().equals(TicketKeyExchange.LEADER)) {
                String box = unseal(entry, context);
                String boxContext = context;
                assertThatThrownBy(() -> SealedBox.open(lasting, box, boxContext))
                        .isInstanceOf(GeneralSecurityException.class);
                readable.addAll(List.of(box, new String(Base64.getDecoder().decode(box), ISO_8859_1)));
            }
        }
        assertThat(publicKeys)
                .as("one for each of three grants, and an unused one")
                .hasSize(4);
        for (String secret : secrets) {
            String raw = new String(HexFormat.of().parseHex(secret), ISO_8859_1);
            assertThat(readable).allSatisfy(text -> assertThat(text).doesNotContain(secret, raw));
        }
    }

    private String unseal(KeyValue entry, String context) {
        String[] words = entry.value().text().split(" ", 2);
        return sealing.unseal(new SealingKeys.Sealed(words[0], words[1]), context)
                .orElseThrow()
                .pem();
    }

    private String backup() {
        var into = ByteBuffer.allocate(1 << 20);
        try (BackupWriter writer = member.backup().join()) {
            assertThat(writer.write(into)).as("has more").isFalse();
        }
        return new String(into.array(), 0, into.position(), ISO_8859_1);
    }
}
