package io.headgate.fleet.sealed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.base.Json;
import io.headgate.base.PrivateFiles;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.sealed.EntryLayout.Head;
import io.headgate.fleet.sealed.EntryStorage.Entry;
import io.headgate.fleet.sealed.EntryStorage.Writer;
import io.headgate.fleet.secrets.SealingKeyRow;
import io.headgate.fleet.secrets.SealingKeyRow.State;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.fleet.secrets.Secret;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.telemetry.EventLog;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FleetStorageTest {
    private static final EntryLayout LAYOUT = new EntryLayout(EntryNamespace.CERTIFICATES);
    private static final String KEY = SealingKeys.generate();
    private static final String NEXT_KEY = SealingKeys.generate();
    private static final String PEM = "-----BEGIN PRIVATE KEY-----\nMIGHAgEAMBMGByqGSM49AgEGCCqGSM49\n";
    private static final Entry ONE = new Entry("1", new Secret(PEM + "one"));
    private static final Entry TWO = new Entry("2", new Secret(PEM + "two"));
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    @TempDir
    Path directory;

    private final RestorableStore store = new RestorableStore();
    private final EventLog events = new EventLog(InstantSource.system());
    private final List<Node> nodes = new ArrayList<>();

    /** One process of a node. */
    private final class Node {
        final RecordedEntries seen = new RecordedEntries();
        final FleetStorage storage;
        final String name;
        volatile @Nullable SealingKeys keys;
        volatile CompletableFuture<Boolean> listenerGate = CompletableFuture.completedFuture(true);

        Node(String name, String... keyLines) throws IOException {
            this.name = name;
            useKeys(keyLines);
            storage = new FleetStorage(
                    EntryNamespace.CERTIFICATES,
                    name,
                    new TaskSupervisor(),
                    store,
                    directory.resolve(name),
                    () -> keys,
                    events,
                    POLL_INTERVAL);
            nodes.add(this);
            storage.start((written, deleted) -> {
                listenerGate.join();
                seen.changed(written, deleted);
            });
        }

        void useKeys(String... lines) throws IOException {
            Path file = directory.resolve(name + ".keys");
            PrivateFiles.replace(file, String.join("\n", lines).getBytes(UTF_8));
            keys = lines.length == 0 ? null : SealingKeys.read(file);
        }

        Writer lead() throws Exception {
            var writer = new AtomicReference<Optional<Writer>>(Optional.empty());
            Await.until(() -> name + " leads: " + storage.problem(), () -> {
                try {
                    writer.set(storage.lead());
                } catch (IOException _) {
                    return false;
                }
                return writer.get().isPresent();
            });
            return writer.get().orElseThrow();
        }

        void await(Map<String, Entry> entries) throws Exception {
            Await.until(() -> name + " has the entries: " + storage.problem(), () -> seen.entries.equals(entries));
        }

        void awaitKeys(State... states) throws Exception {
            Await.until(
                    () -> "the keys of " + name + ": " + storage.sealingKeys(),
                    () -> storage.sealingKeys().stream()
                            .map(SealingKeyRow::state)
                            .toList()
                            .equals(List.of(states)));
        }
    }

    private Node start(String name) throws IOException {
        return new Node(name, KEY);
    }

    @AfterEach
    void close() {
        nodes.forEach(node -> node.listenerGate.complete(true));
        nodes.forEach(node -> node.storage.close());
        store.close();
    }

    private static Map<String, Entry> many(int count) {
        Map<String, Entry> entries = new HashMap<>();
        for (int index = 0; index < count; index++) {
            entries.put("certificates/" + index, new Entry("" + index, new Secret(PEM + index)));
        }
        return entries;
    }

    @Test
    void oneNodeWritesAndAllRead() throws Exception {
        Node a = start("a");
        Node b = start("b");
        Writer writer = a.lead();
        assertThat(b.storage.lead()).isEmpty();
        assertThat(a.storage.lead()).containsSame(writer);

        writer.write(Map.of("one", ONE, "two", TWO), Set.of());
        writer.write(Map.of(), Set.of("two"));
        assertThat(a.seen.entries).isEqualTo(Map.of("one", ONE));

        b.storage.submit("request", "3");
        assertThat(b.seen.entries).isEqualTo(Map.of("one", ONE, "request", new Entry("3", null)));
        a.await(b.seen.entries);
        writer.check();
    }

    @Test
    void noPrivateKeyIsInTheStoreItsHistoryABackupOrTheLocalCopy() throws Exception {
        Node a = start("a");
        a.lead().write(Map.of("one", ONE), Set.of());
        a.lead().write(Map.of("one", TWO), Set.of());
        a.storage.close();

        var history = new StringBuilder();
        for (long revision = 1; revision <= store.revision(); revision++) {
            store.direct()
                    .rangeAt(revision, KeyRange.ALL, 0)
                    .forEach(found -> history.append(found.value().text()));
        }
        String copy;
        try (Stream<Path> files = Files.list(directory.resolve("a"))) {
            copy = Files.readString(files.findFirst().orElseThrow());
        }
        assertThat(List.of(history.toString(), new String(store.backup(), ISO_8859_1), copy))
                .allSatisfy(raw -> assertThat(raw)
                        .contains("keyId")
                        .doesNotContain("PRIVATE KEY", "MIGHAgEAMBMG", KEY)
                        .doesNotContain(Base64.getEncoder()
                                .encodeToString(PEM.substring(0, 30).getBytes(UTF_8))));
    }

    @Test
    void theWriterKeepsItsLeadershipWhenAPollTimesOut() throws Exception {
        Writer writer = start("a").lead();
        for (int i = 0; i < 2; i++) {
            store.timesOutOnce.set(true);
            Await.until("a poll has timed out", () -> !store.timesOutOnce.get());
        }

        writer.write(Map.of("one", ONE), Set.of());

        start("b").await(Map.of("one", ONE));
    }

    @Test
    void aDeposedWriterCannotWrite() throws Exception {
        Writer deposed = start("a").lead();
        deposed.write(Map.of("one", ONE), Set.of());
        store.direct().delete(KeyRange.of(Bytes.of("/headgate/loop/certificates")));
        Node b = start("b");
        Writer next = b.lead();
        assertThat(b.seen.entries).isEqualTo(Map.of("one", ONE));

        assertThatIOException().isThrownBy(deposed::check);
        assertThatIOException().isThrownBy(() -> deposed.write(Map.of("one", TWO), Set.of()));

        next.write(Map.of("two", TWO), Set.of());
        assertThat(b.seen.history).containsExactly("one=1", "two=2");
    }

    @Test
    void inAHandoverTheNewProcessLeadsOnlyOnceTheOldOneResigns() throws Exception {
        Node old = start("a");
        Writer writer = old.lead();
        Node next = start("a");
        assertThat(next.storage.lead()).isEmpty();
        writer.write(Map.of("one", ONE), Set.of());

        old.storage.resign();

        assertThat(next.storage.lead()).isPresent();
        assertThat(next.seen.entries).isEqualTo(Map.of("one", ONE));
    }

    @Test
    void aNodeIsBehindUntilAllItsProcessesHaveAcknowledged() throws Exception {
        Writer writer = start("a").lead();
        Node slow = start("b");
        assertThat(slow.storage.lead()).isEmpty();
        slow.listenerGate = new CompletableFuture<>();
        Node fast = start("b");
        NodeReport older = NodeReport.starting("older-release", null, "identity", null);
        store.direct().put(older.key(), older.value());
        NodeReport idle = NodeReport.starting("without-listeners", null, "other", null)
                .rejecting(new ConfigRevision(1, "id", "", "", "", new TreeMap<>()), List.of("no keys"));
        store.direct().put(idle.key(), idle.value());

        long version = writer.write(Map.of("one", ONE), Set.of());
        fast.await(Map.of("one", ONE));
        assertThat(writer.nodesBehind(version)).containsExactly("b", "older-release");

        slow.listenerGate.complete(true);
        store.direct().delete(KeyRange.of(older.key()));
        Await.until("no node is behind", () -> writer.nodesBehind(version).isEmpty());
    }

    @Test
    void theKeysOfAFleetThatIsLargeEnoughToBeWatchedAreFollowed() throws Exception {
        for (int i = 0; i < 10; i++) {
            start("n" + i);
        }
        Node first = nodes.getFirst();
        first.useKeys(KEY, NEXT_KEY);
        Await.until(
                "nine nodes lack the new key",
                () -> first.storage.sealingKeys().getLast().missingOn().size() == 9);
        for (Node node : nodes) {
            node.useKeys(KEY, NEXT_KEY);
        }
        first.awaitKeys(State.REMOVABLE, State.ACTIVE);
    }

    @Test
    void aLiveNodeWithAnUnparsableReportIsBehindAndStopsNoWrite() throws Exception {
        try (var lease = store.direct().lease(Duration.ofMinutes(5))) {
            store.direct()
                    .put(NodeReport.starting("damaged", null, "identity", null).key(), Bytes.of("{"), lease.id());
            Node a = start("a");
            Writer writer = a.lead();
            long version = writer.write(Map.of("one", ONE), Set.of());
            a.await(Map.of("one", ONE));
            assertThat(writer.nodesBehind(version)).contains("damaged");
        }
    }

    @Test
    void anIdleFleetWritesNothing() throws Exception {
        Node a = start("a");
        long version = a.lead().write(Map.of("one", ONE), Set.of());
        Await.until(
                "the write is acknowledged",
                () -> store.direct()
                        .range(LAYOUT.acknowledgements(), 0)
                        .getFirst()
                        .value()
                        .text()
                        .contains(Long.toString(version)));
        long revision = store.revision();

        int requests = store.requests.get();
        Await.until("several polls", () -> store.requests.get() > requests + 15);
        a.lead();

        assertThat(store.revision()).isEqualTo(revision);
    }

    @Test
    void aNodeRestartsFromItsCopyWhileTheStoreIsDown() throws Exception {
        Node before = start("a");
        before.lead().write(Map.of("one", ONE, "two", TWO), Set.of());
        before.lead().write(Map.of(), Set.of("two"));
        before.storage.close();
        store.close();

        Node after = start("a");

        assertThat(after.seen.entries).isEqualTo(Map.of("one", ONE));
        assertThat(after.storage.problem()).as("also during the first attempt").isPresent();
        assertThatIOException().isThrownBy(after.storage::lead).withMessageContaining("cannot synchronize");
    }

    @Test
    void aDeletionThatANodeMissedStandsAfterCompaction() throws Exception {
        Writer writer = start("a").lead();
        writer.write(Map.of("one", ONE, "two", ONE), Set.of());
        Node b = start("b");
        b.await(Map.of("one", ONE, "two", ONE));
        b.storage.close();
        writer.write(Map.of("two", TWO), Set.of("one"));
        store.direct().compact(store.revision());

        start("b").await(Map.of("two", TWO));
        writer.check();
    }

    @Test
    void aBackupAndTheKeysRestoreANewNode() throws Exception {
        Node a = start("a");
        a.lead().write(Map.of("one", ONE), Set.of());
        a.storage.close();
        store.restore(store.backup());

        start("new").await(Map.of("one", ONE));
    }

    @Test
    void runningNodesRepairAStoreThatWasRestoredFromAnOlderBackup() throws Exception {
        Node a = start("a");
        Node b = start("b");
        Writer writer = a.lead();
        writer.write(Map.of("renewed", ONE), Set.of());
        byte[] backup = store.backup();
        Map<String, Entry> newest = Map.of("renewed", TWO, "added", ONE);
        writer.write(newest, Set.of());
        b.await(newest);
        List<String> history = List.copyOf(b.seen.history);

        store.restore(backup);

        assertThatIOException().isThrownBy(() -> writer.write(Map.of("late", ONE), Set.of()));
        Node joined = start("new");
        joined.await(newest);
        // A node that connects only after the deletion would write the entry back once more.
        a.lead();
        a.storage.resign();
        b.lead().write(Map.of(), Set.of("added"));
        a.await(Map.of("renewed", TWO));
        joined.await(Map.of("renewed", TWO));
        assertThat(b.seen.history.subList(history.size(), b.seen.history.size()))
                .containsExactly("added");
    }

    @Test
    void aNodeThatStartsLaterRepairsAnEmptyStoreButKeepsNewerWrites() throws Exception {
        Node before = start("a");
        long version = before.lead().write(Map.of("lost", ONE, "replaced", ONE), Set.of());
        before.storage.close();
        Await.until("the clock orders the next commit", () -> System.currentTimeMillis() > version);
        store.replaceWithEmpty();
        Node fresh = start("new");
        Writer writer = fresh.lead();
        writer.write(Map.of("replaced", TWO), Set.of());

        Node after = start("a");

        after.await(Map.of("lost", ONE, "replaced", TWO));
        fresh.await(Map.of("lost", ONE, "replaced", TWO));
        assertThatIOException().isThrownBy(writer::check);
    }

    @Test
    void aRunningNodeRepairsAStoreWhoseKeysWereAllDeleted() throws Exception {
        Node a = start("a");
        a.lead().write(Map.of("one", ONE), Set.of());

        store.direct().delete(KeyRange.prefix(Bytes.of("/headgate/certificates/")));

        start("new").await(Map.of("one", ONE));
        assertThat(a.seen.history).containsExactly("one=1");
    }

    @Test
    void aGapInTheCommitsMakesANodeReadEverythingAgain() throws Exception {
        Node a = start("a");
        Writer before = a.lead();
        long version = before.write(Map.of("one", ONE), Set.of());

        store.direct().put(LAYOUT.head(), Bytes.of(Json.line(new Head(version + 2, version + 1))));

        Await.until("the node has a new session", () -> !a.lead().equals(before));
        assertThat(a.seen.history).containsExactly("one=1");
    }

    @Test
    void anAppendedKeyTakesOverOnceEveryNodeHasIt() throws Exception {
        Map<String, Entry> entries = many(StorageSession.BATCH_ENTRIES + 1);
        Node a = start("a");
        Node b = start("b");
        a.lead().write(entries, Set.of());
        assertThat(b.storage.lead()).isEmpty();
        a.storage.resign();
        b.await(entries);

        a.useKeys(KEY, NEXT_KEY);
        a.awaitKeys(State.ACTIVE, State.PENDING);
        Await.until(
                "b is named",
                () -> a.storage.sealingKeys().getLast().missingOn().equals(List.of("b")));
        assertThat(a.storage.needsLead()).isFalse();

        b.useKeys(KEY, NEXT_KEY);
        Await.until("resealing is due", a.storage::needsLead);
        a.lead();
        b.awaitKeys(State.REMOVABLE, State.ACTIVE);
        Await.until("resealing is done", () -> !a.storage.needsLead());
        assertThat(b.seen.history).hasSameSizeAs(entries.keySet());

        new Node("new", NEXT_KEY).await(entries);
        b.storage.close();
        store.close();
        assertThat(new Node("b", NEXT_KEY).seen.entries).isEqualTo(entries);
    }

    @Test
    void aNodeWithAWrongOrMissingKeyReportsItAndNeverLeads() throws Exception {
        Node a = start("a");
        a.lead().write(Map.of("one", ONE), Set.of());
        a.storage.close();
        Node wrong = new Node("wrong", NEXT_KEY);
        Node without = new Node("without");

        assertThatIOException().isThrownBy(wrong.storage::lead).withMessageContaining("wrong.keys lacks the sealing");
        assertThatIOException().isThrownBy(without.storage::lead).withMessageContaining("Set node.sealing-keys");
        assertThat(wrong.storage.problem().orElseThrow()).contains("Copy the key from another node");
        assertThat(wrong.seen.entries).isEmpty();

        wrong.useKeys(KEY);
        wrong.lead();
        assertThat(wrong.seen.entries).isEqualTo(Map.of("one", ONE));
    }

    @Test
    void aDamagedOrMovedValueIsReportedAndTheLastGoodOneIsKept() throws Exception {
        Node a = start("a");
        Writer writer = a.lead();
        writer.write(Map.of("one", ONE, "two", TWO), Set.of());
        KeyValue one = store.direct().get(LAYOUT.entry("one")).orElseThrow();

        store.direct().put(LAYOUT.entry("two"), one.value());
        store.direct().put(one.key(), Bytes.of("garbage"));
        writer.write(Map.of("three", ONE), Set.of());

        assertThat(a.seen.entries).isEqualTo(Map.of("one", ONE, "two", TWO, "three", ONE));
        assertThat(a.storage.problem().orElseThrow()).contains("entry/one in the store is damaged");
        writer.write(Map.of("one", TWO), Set.of());
        assertThat(a.storage.problem().orElseThrow()).contains("entry/two in the store is damaged");
        writer.write(Map.of(), Set.of("two"));
        assertThat(a.storage.problem()).isEmpty();
    }

    @Test
    void aNodeDoesNotLeadOverEntriesOfANewerRelease() throws Exception {
        String newer = "{\"format\":2,\"session\":\"s\",\"commit\":1,\"origin\":1,\"json\":\"1\"}";
        store.direct().put(LAYOUT.entry("one"), Bytes.of(newer));

        assertThatIOException().isThrownBy(start("a").storage::lead).withMessageContaining("newer release");
    }

    @Test
    @Tag("exhaustive")
    void tenThousandEntriesAreReadInPages() throws Exception {
        Map<String, Entry> entries = many(10_000);
        start("a").lead().write(entries, Set.of());

        start("b").await(entries);
    }
}
