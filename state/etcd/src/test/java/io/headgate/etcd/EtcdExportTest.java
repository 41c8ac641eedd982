package io.headgate.etcd;

import static io.headgate.etcd.EtcdSnapshotTest.imported;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.headgate.etcd.EtcdProto.CompactionRequest;
import io.headgate.etcd.EtcdProto.LeaseRevokeRequest;
import io.headgate.etcd.EtcdProto.LeaseTimeToLiveRequest;
import io.headgate.etcd.EtcdProto.PutRequest;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.WatchCreateRequest;
import io.headgate.etcd.Requests.Step;
import io.headgate.etcd.snapshot.EtcdExport;
import io.headgate.property.HealthCheck;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.store.BackupWriter;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.Keyspace;
import io.headgate.store.Operation;
import io.headgate.store.TransactionId;
import io.headgate.store.Write;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores exports with etcdutl, and compares the responses of a real etcd with those of the exported store. */
@Tag("system-store")
class EtcdExportTest {
    private static final ByteString LEAST = ByteString.copyFrom(new byte[1]);
    private static final long[] LEASES = {1, 2, -3};

    @TempDir
    private static Path directory;

    @Test
    void etcdServesTheSameHistoryAndContinuesIt() throws Exception {
        var store = new Keyspace();
        for (long lease : LEASES) {
            apply(store, new Command.GrantLease(lease, 1_000 * Math.abs(lease)));
        }
        commit(store, put("z", 1), put("y", -3), put("b", 0), put("deleted early", 0));
        // Enough pages for three levels, which etcd's compaction below rebalances.
        for (int i = 0; i < 300; i++) {
            commit(store, new Write.Put(Bytes.of("large/" + i * 7 % 300), Bytes.wrap(new byte[3_700]), 0));
        }
        commit(store, put("a", 1), new Write.Delete(Bytes.of("deleted early")));
        commit(store, put("x", 0), new Write.Delete(Bytes.of("b")), put("c", 2));
        apply(store, new Command.Compact(store.revision()));
        commit(store, new Write.Delete(Bytes.of("absent")));
        commit(store, put("b", 2), put("a", 0));
        apply(store, new Command.Execute(new Operation.DeleteRange(KeyRange.prefix(Bytes.of("large/")), false)));
        commit(store, new Write.Delete(Bytes.of("absent")));
        commit(store, new Write.Delete(Bytes.of("absent")));
        assertThat(store.revision()).isEqualTo(309);

        assertEtcdServes(store);
    }

    @Test
    @Tag("exhaustive")
    void anEmptyStoreAndABumpedRevisionAreExported() throws Exception {
        assertEtcdServes(new Keyspace());

        var bumped = new Keyspace();
        commit(bumped, put("a", 0));
        bumped.skip(1_000_000);
        assertEtcdServes(bumped);

        var deleted = new Keyspace();
        commit(deleted, put("a", 0));
        commit(deleted, new Write.Delete(Bytes.of("a")));
        apply(deleted, new Command.Compact(deleted.revision()));
        assertEtcdServes(deleted);
    }

    @Tag("exhaustive")
    @HegelTest(testCases = 5, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void anEtcdThatWasImportedAndExportedRespondsAsBefore(TestCase tc) throws Exception {
        try (RealEtcd original = RealEtcd.start(directory);
                var before = EtcdClient.to(original.address())) {
            EtcdSnapshotTest.grant(1).ask(before);
            EtcdSnapshotTest.grant(2).ask(before);
            var requests = new Requests(1);
            for (int step = 0; step < 40; step++) {
                EtcdSnapshotTest.drawn(tc, requests).ask(before);
            }
            Path saved = Files.createTempFile(directory, "saved", ".db");
            String endpoint = "--endpoints=127.0.0.1:" + original.address().getPort();
            run("etcdctl", endpoint, "snapshot", "save", saved.toString());
            Keyspace store = imported(saved);

            try (RealEtcd restored = RealEtcd.restore(directory, export(store, directory));
                    var after = EtcdClient.to(restored.address())) {
                assertSameResponses(after, before, Math.max(1, store.compactedRevision()), store.revision());
            }
        }
    }

    private static void assertEtcdServes(Keyspace store) throws Exception {
        long oldest = Math.max(1, store.compactedRevision());
        long newest = store.revision();
        Path snapshot = export(store, directory);
        assertThat(run("etcdutl", "snapshot", "status", snapshot.toString(), "--write-out=json"))
                .contains("\"revision\":" + (newest == 1 ? 0 : newest) + ",");
        Keyspace again = imported(snapshot);
        assertThat(again.revision()).isEqualTo(newest);
        assertThat(export(again, directory)).hasSameBinaryContentAs(snapshot);

        try (RealEtcd etcd = RealEtcd.restore(directory, snapshot);
                var theirs = EtcdClient.to(etcd.address());
                var server = EphemeralServer.start(store);
                var ours = EtcdClient.to(server.address())) {
            assertSameResponses(theirs, ours, oldest, newest);
        }
    }

    private static void assertSameResponses(EtcdClient actual, EtcdClient expected, long oldest, long newest)
            throws Exception {
        List<Step<?, ?>> reads = new ArrayList<>(EtcdSnapshotTest.leases());
        reads.add(new Step<>(
                EtcdClient.TIME_TO_LIVE,
                LeaseTimeToLiveRequest.newBuilder().setID(-3).setKeys(true).build()));
        for (long revision = oldest - 1; revision <= newest + 1; revision++) {
            reads.add(all(revision));
        }
        assertSame(actual, expected, reads);
        assertThat(history(actual, oldest)).isEqualTo(history(expected, oldest));
        assertSame(
                actual,
                expected,
                List.of(
                        new Step<>(
                                EtcdClient.REVOKE,
                                LeaseRevokeRequest.newBuilder().setID(2).build()),
                        new Step<>(
                                EtcdClient.COMPACT,
                                CompactionRequest.newBuilder()
                                        .setRevision(newest + 1)
                                        .setPhysical(true)
                                        .build()),
                        all(0)));
    }

    private static void assertSame(EtcdClient actual, EtcdClient expected, List<Step<?, ?>> steps) {
        for (Step<?, ?> step : steps) {
            assertThat(step.ask(actual)).as("%s", step).isEqualTo(step.ask(expected));
        }
    }

    private static Step<?, ?> all(long revision) {
        var range = RangeRequest.newBuilder().setKey(LEAST).setRangeEnd(LEAST).setRevision(revision);
        return new Step<>(EtcdClient.RANGE, range.build());
    }

    /** Writes one more key, and returns all events from a revision up to that write. */
    private static Map<Long, List<String>> history(EtcdClient client, long from) throws Exception {
        long last = client.call(
                        EtcdClient.PUT, PutRequest.newBuilder().setKey(LEAST).build())
                .getHeader()
                .getRevision();
        try (var watch = new RecordedStream(client)) {
            watch.create(WatchCreateRequest.newBuilder()
                    .setKey(LEAST)
                    .setRangeEnd(LEAST)
                    .setStartRevision(from)
                    .build());
            watch.await(responses -> responses.stream()
                    .flatMap(response -> response.getEventsList().stream())
                    .anyMatch(event -> event.getKv().getModRevision() == last));
            return watch.told();
        }
    }

    private static Write put(String key, long lease) {
        return new Write.Put(Bytes.of(key), Bytes.of("value of " + key), lease);
    }

    private static void commit(Keyspace store, Write... writes) {
        var id = new TransactionId(1, store.slot());
        apply(
                store,
                new Command.Commit(
                        id, IsolationLevel.SERIALIZABLE, store.revision(), List.of(), List.of(), List.of(writes)));
    }

    private static void apply(Keyspace store, Command command) {
        store.apply(store.slot() + 1, 1, command);
    }

    private static byte[] backup(Keyspace store) {
        try (var writer = new BackupWriter(store.snapshot(), /* clusterId= */ 1)) {
            ByteBuffer all = ByteBuffer.allocate(2 << 20);
            assertThat(writer.write(all)).isFalse();
            return Arrays.copyOf(all.array(), all.position());
        }
    }

    static Path export(Keyspace store, Path parent) throws IOException {
        Path snapshot = Files.createTempFile(parent, "export", ".db");
        EtcdExport.write(new ByteArrayInputStream(backup(store)), snapshot, _ -> {});
        return snapshot;
    }

    private static String run(String... command) throws Exception {
        Programs.Ended ended = Programs.run(directory, Map.of("ETCDCTL_API", "3"), List.of(command), "");
        assertThat(ended.exitCode()).as(ended.output()).isZero();
        return ended.output();
    }
}
