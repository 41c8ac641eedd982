package io.headgate.etcd;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.headgate.etcd.EtcdProto.CompactionRequest;
import io.headgate.etcd.EtcdProto.DeleteRangeRequest;
import io.headgate.etcd.EtcdProto.LeaseGrantRequest;
import io.headgate.etcd.EtcdProto.LeaseLeasesRequest;
import io.headgate.etcd.EtcdProto.LeaseRevokeRequest;
import io.headgate.etcd.EtcdProto.LeaseStatus;
import io.headgate.etcd.EtcdProto.LeaseTimeToLiveRequest;
import io.headgate.etcd.EtcdProto.PutRequest;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.WatchCreateRequest;
import io.headgate.etcd.Requests.Step;
import io.headgate.etcd.snapshot.EtcdSnapshot;
import io.headgate.etcd.snapshot.EtcdSnapshotException;
import io.headgate.property.HealthCheck;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.store.Keyspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads snapshots that etcdctl saved from a real etcd. {@link EtcdBucketsTest} covers the cases that such a small
 * snapshot does not contain.
 */
@Tag("system-store")
class EtcdSnapshotTest {
    private static final ByteString LEAST = ByteString.copyFrom(new byte[1]);

    @TempDir
    private static Path folder;

    private static RealEtcd etcd;
    private static EtcdClient theirs;
    private static JsonClient theirJson;

    @BeforeAll
    static void start() throws Exception {
        etcd = RealEtcd.start(folder);
        theirs = EtcdClient.to(etcd.address());
        theirJson = new JsonClient(etcd.address());
    }

    @AfterAll
    static void stop() {
        if (etcd != null) {
            theirJson.close();
            theirs.close();
            etcd.close();
        }
    }

    @HegelTest(testCases = 25, suppressHealthCheck = HealthCheck.TOO_SLOW)
    void whatWasReadAnswersAsEtcdDoesAndGoesOnLikeIt(TestCase tc) throws Exception {
        long base = empty();
        grant(1).ask(theirs);
        grant(2).ask(theirs);
        var requests = new Requests(base);
        int steps = tc.draw(integers(10, 40));
        for (int step = 0; step < steps; step++) {
            drawn(tc, requests).ask(theirs);
        }
        try (var server = EphemeralServer.start(imported(saved(etcd)));
                var ours = EtcdClient.to(server.address());
                var ourJson = new JsonClient(server.address())) {
            long newest = revision();
            tc.classify(newest - base > 10 ? "more than 10 revisions" : "fewer");
            for (long revision = base - 1; revision <= newest + 1; revision++) {
                var all =
                        new Step<>(EtcdClient.RANGE, all().setRevision(revision).build());
                assertThat(all.ask(ours)).as("at %s", revision).isEqualTo(all.ask(theirs));
                assertThat(ourJson.ask(all)).isEqualTo(theirJson.ask(all));
            }
            for (Step<?, ?> step : leases()) {
                assertThat(step.ask(ours)).as("%s", step).isEqualTo(step.ask(theirs));
            }
            assertWatchesTellTheSame(base + tc.draw(integers(0, (int) (newest - base)), "watched from"), ours);
            for (int step = 0; step < 10; step++) {
                Step<?, ?> more = drawn(tc, requests);
                assertThat(more.ask(ours)).as("%s", more).isEqualTo(more.ask(theirs));
            }
        }
    }

    /** Without leases that would end while the test runs. */
    static Step<?, ?> drawn(TestCase tc, Requests requests) {
        return switch (tc.draw(integers(0, 15))) {
            case 0 -> new Step<>(EtcdClient.COMPACT, tc.draw(requests.compactions()));
            case 1, 2, 3, 4, 5, 6 -> new Step<>(EtcdClient.PUT, tc.draw(Requests.puts()));
            default -> {
                Step<?, ?> drawn = tc.draw(requests.steps());
                yield drawn.request() instanceof LeaseGrantRequest grant ? grant(grant.getID()) : drawn;
            }
        };
    }

    static Step<?, ?> grant(long lease) {
        return new Step<>(
                EtcdClient.GRANT,
                LeaseGrantRequest.newBuilder()
                        .setID(lease)
                        .setTTL(1_000 * lease)
                        .build());
    }

    static List<Step<?, ?>> leases() {
        return List.of(
                new Step<>(EtcdClient.LEASES, LeaseLeasesRequest.getDefaultInstance()),
                new Step<>(EtcdClient.TIME_TO_LIVE, timeToLive(1)),
                new Step<>(EtcdClient.TIME_TO_LIVE, timeToLive(2)));
    }

    private static LeaseTimeToLiveRequest timeToLive(long lease) {
        return LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();
    }

    private static void assertWatchesTellTheSame(long from, EtcdClient ours) throws Exception {
        var last =
                new Step<>(EtcdClient.PUT, PutRequest.newBuilder().setKey(LEAST).build());
        WatchCreateRequest watch = WatchCreateRequest.newBuilder()
                .setKey(LEAST)
                .setRangeEnd(LEAST)
                .setStartRevision(from)
                .setPrevKv(true)
                .build();
        try (var their = new RecordedStream(theirs);
                var our = new RecordedStream(ours)) {
            for (RecordedStream side : List.of(their, our)) {
                side.create(watch);
                side.await(_ -> side.created() == 1);
            }
            assertThat(last.ask(ours)).isEqualTo(last.ask(theirs));
            for (RecordedStream side : List.of(their, our)) {
                // The history may hold earlier events of the same key, so wait for one newer than the watch.
                side.await(answers -> answers.stream()
                        .anyMatch(answer -> answer.getCanceled()
                                || answer.getEventsList().stream()
                                        .anyMatch(event -> event.getKv().getModRevision()
                                                > answers.getFirst().getHeader().getRevision())));
            }
            assertThat(our.told()).isEqualTo(their.told());
        }
    }

    /** Empties etcd, and gives the revision before which all is compacted. */
    private static long empty() {
        for (LeaseStatus lease : theirs.call(EtcdClient.LEASES, LeaseLeasesRequest.getDefaultInstance())
                .getLeasesList()) {
            theirs.call(
                    EtcdClient.REVOKE,
                    LeaseRevokeRequest.newBuilder().setID(lease.getID()).build());
        }
        theirs.call(EtcdClient.PUT, PutRequest.newBuilder().setKey(LEAST).build());
        theirs.call(
                EtcdClient.DELETE,
                DeleteRangeRequest.newBuilder().setKey(LEAST).setRangeEnd(LEAST).build());
        long base = revision();
        theirs.call(
                EtcdClient.COMPACT,
                CompactionRequest.newBuilder()
                        .setRevision(base)
                        .setPhysical(true)
                        .build());
        return base;
    }

    private static RangeRequest.Builder all() {
        return RangeRequest.newBuilder().setKey(LEAST).setRangeEnd(LEAST);
    }

    private static long revision() {
        return theirs.call(EtcdClient.RANGE, all().build()).getHeader().getRevision();
    }

    private static Path saved(RealEtcd from, String... options) throws Exception {
        Path file = Files.createTempFile(folder, "snapshot", ".db");
        etcdctl(from, options, "snapshot", "save", file.toString());
        return file;
    }

    private static void etcdctl(RealEtcd at, String[] options, String... arguments) throws Exception {
        var command = new ArrayList<>(
                List.of("etcdctl", "--endpoints=127.0.0.1:" + at.address().getPort()));
        command.addAll(List.of(options));
        command.addAll(List.of(arguments));
        Programs.Ended ended = Programs.run(folder, Map.of("ETCDCTL_API", "3"), command, "");
        assertThat(ended.exitCode()).as(ended.output()).isZero();
    }

    private static EtcdSnapshot.Contents read(Path file) throws IOException {
        return EtcdSnapshot.read(file, new Keyspace(), _ -> {});
    }

    static Keyspace imported(Path file) throws IOException {
        var store = new Keyspace();
        EtcdSnapshot.read(file, store, _ -> {});
        return store;
    }

    @HegelTest(testCases = 300)
    void aDamagedSnapshotIsRefused(TestCase tc) throws Exception {
        byte[] sample = sample();
        byte[] damaged = sample.clone();
        damaged[tc.draw(integers(0, sample.length - 1), "at")] ^= (byte) (1 << tc.draw(integers(0, 7), "bit"));
        assertThatThrownBy(() -> read(write(damaged))).isInstanceOf(EtcdSnapshotException.class);
    }

    /** Without its hash it is what a member's file is. */
    @HegelTest(testCases = 300)
    void aSnapshotThatWasCutIsRefusedUnlessItLacksTheHashOnly(TestCase tc) throws Exception {
        byte[] sample = sample();
        int size = tc.draw(integers(0, sample.length - 1), "size");
        Path cut = write(Arrays.copyOf(sample, size));
        if (size == sample.length - 32) {
            assertThat(read(cut).hasHash()).isFalse();
        } else {
            assertThatThrownBy(() -> read(cut)).isInstanceOf(EtcdSnapshotException.class);
        }
    }

    /** Whatever else is in it: without a hash nobody can tell a value that was damaged from another value. */
    @HegelTest(testCases = 300)
    void aDamagedFileWithoutAHashIsReadToItsEndOrRefused(TestCase tc) throws Exception {
        byte[] sample = sample();
        byte[] damaged = Arrays.copyOf(sample, sample.length - 32);
        damaged[tc.draw(integers(0, damaged.length - 1), "at")] ^= (byte) (1 << tc.draw(integers(0, 7), "bit"));
        try {
            assertThat(imported(write(damaged)).revision()).isPositive();
            tc.classify("read");
        } catch (EtcdSnapshotException refused) {
            assertThat(refused.in(Path.of("file"))).startsWith("file:");
            tc.classify("refused");
        }
    }

    private static byte[] sample = new byte[0];

    /** A small one with a little of everything, of an etcd of its own. */
    private static byte[] sample() throws Exception {
        if (sample.length == 0) {
            try (RealEtcd fresh = RealEtcd.start(folder);
                    var client = EtcdClient.to(fresh.address())) {
                client.call(
                        EtcdClient.GRANT,
                        LeaseGrantRequest.newBuilder().setID(1).setTTL(1_000).build());
                for (int i = 0; i < 200; i++) {
                    client.call(
                            EtcdClient.PUT,
                            PutRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("key" + i % 50))
                                    .setValue(ByteString.copyFromUtf8("value".repeat(i % 20)))
                                    .setLease(i % 2)
                                    .build());
                }
                sample = Files.readAllBytes(saved(fresh));
            }
        }
        return sample;
    }

    private static Path write(byte[] bytes) throws Exception {
        return Files.write(folder.resolve("damaged"), bytes);
    }

    @Test
    void usersAndRolesSurviveAnImportAndAnExport() throws Exception {
        String[] anonymous = {};
        Keyspace store;
        try (RealEtcd own = RealEtcd.start(folder)) {
            etcdctl(own, anonymous, "user", "add", "root:secret");
            etcdctl(own, anonymous, "user", "grant-role", "root", "root");
            etcdctl(own, anonymous, "user", "add", "app:other");
            etcdctl(own, anonymous, "role", "add", "writer");
            etcdctl(own, anonymous, "role", "grant-permission", "writer", "write", "app/", "--prefix");
            etcdctl(own, anonymous, "user", "grant-role", "app", "writer");
            etcdctl(own, anonymous, "auth", "enable");
            store = imported(saved(own, "--user=root:secret"));
        }
        assertThat(store.auth().isEnabled()).isTrue();
        assertThat(store.auth().users()).containsOnlyKeys("app", "root");

        Path exported = EtcdExportTest.export(store, folder);
        assertThat(imported(exported).auth()).isEqualTo(store.auth());
        try (RealEtcd restored = RealEtcd.restore(folder, exported)) {
            String[] asApp = {"--user=app:other"};
            etcdctl(restored, asApp, "put", "app/1", "allowed");
            assertThatThrownBy(() -> etcdctl(restored, asApp, "get", "app/1"))
                    .hasMessageContaining("permission denied");
        }
    }

    @Test
    void anotherFileIsNamedAsOne() throws Exception {
        Path text = Files.writeString(folder.resolve("text"), "no snapshot\n");
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(EtcdSnapshotException.class)
                .hasMessageContaining("not an etcd snapshot");
    }
}
