package io.headgate.server.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.headgate.etcd.EtcdAuthMethods;
import io.headgate.etcd.EtcdAuthProto.AuthRoleAddRequest;
import io.headgate.etcd.EtcdMethods;
import io.headgate.etcd.EtcdProto.DefragmentRequest;
import io.headgate.etcd.EtcdProto.DeleteRangeRequest;
import io.headgate.etcd.EtcdProto.PutRequest;
import io.headgate.etcd.EtcdProto.StatusRequest;
import io.headgate.etcd.EtcdProto.StatusResponse;
import io.headgate.member.MemberValues;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.server.testing.QuickJava;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades and downgrades a cluster of a real older release, whose built checkout {@code -Dheadgate.previous} names.
 * {@code state/torture --from} does the same under load and faults.
 */
@Tag("system-store")
@Tag("exhaustive")
@EnabledIfSystemProperty(named = PreviousReleaseTest.PROPERTY, matches = ".+")
final class PreviousReleaseTest {
    static final String PROPERTY = "headgate.previous";

    private static final Duration LIMIT = StoreFaults.RECOVERY;
    private static final AuthRoleAddRequest ROLE =
            AuthRoleAddRequest.newBuilder().setName("reader").build();

    @TempDir
    private Path directory = Path.of("");

    private final String older = StoreUpgrade.classPath(Path.of(System.getProperty(PROPERTY)));
    private final StoreTally tally = new StoreTally();
    private final StoreCluster cluster =
            StoreCluster.start(/* wantsLinks= */ false, older, MemberValues.MIN_CACHE_BYTES);
    private final StoreProbe probe = new StoreProbe(cluster, tally);
    private final StoreBallast data = new StoreBallast(cluster, probe, tally, MemberValues.MIN_CACHE_BYTES);

    PreviousReleaseTest() throws IOException {}

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aHeldClusterCanBeDowngradedUntilItsFormatRises() throws Exception {
        // Since 0.3.0 a new cluster switches to the page file by itself, which the hold must not race with.
        if (Files.exists(cluster.data(0).resolve("pages"))) {
            Await.until("the format has risen", () -> status(0).getHeadgateFormat() >= ClusterFormats.PAGED);
        }
        call(
                0,
                EtcdMethods.PUT,
                PutRequest.newBuilder().setKey(StoreUpgrade.HOLD).build());
        int heldFormat = status(0).getHeadgateFormat();
        long oldQuotaBytes = status(0).getDbSizeQuota();

        replaceAll(StoreUpgrade.CURRENT);
        for (int member : cluster.members()) {
            assertThat(status(member).getHeadgateFormat()).isEqualTo(heldFormat);
            assertThat(status(member).getDbSizeQuota()).isEqualTo(oldQuotaBytes);
            assertThat(cluster.data(member).resolve("pages")).exists();
        }
        if (heldFormat < ClusterFormats.PAGED) {
            assertThatThrownBy(() -> cluster.client(0).call(EtcdAuthMethods.ROLE_ADD, ROLE))
                    .hasMessageContaining("format");
        }
        restoreBackupWithOlderRelease();

        replaceAll(older);
        for (int member : cluster.members()) {
            replace(member, StoreUpgrade.CURRENT);
        }

        call(
                0,
                EtcdMethods.DELETE_RANGE,
                DeleteRangeRequest.newBuilder().setKey(StoreUpgrade.HOLD).build());
        for (int member : cluster.members()) {
            Await.until(
                    "the checkpoint file is gone",
                    () -> Files.notExists(cluster.data(member).resolve("checkpoint")));
            Await.until("the format has risen", () -> status(member).getHeadgateFormat() == ClusterFormats.TARGET);
            assertThat(status(member).getDbSizeQuota()).isEqualTo(32L << 30);
        }
        cluster.client(0).call(EtcdAuthMethods.ROLE_ADD, ROLE);
        if (heldFormat < ClusterFormats.TARGET) {
            olderReleaseRejects(0);
        } else {
            replace(0, older);
        }
    }

    /** Replaces all members. The first one then falls behind, and gets its state from the other release. */
    private void replaceAll(String classPath) throws Exception {
        replace(0, classPath);
        cluster.member(0).kill();
        Object own = storedState(0);
        data.load(LIMIT);
        call(1, EtcdMethods.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
        call(2, EtcdMethods.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
        start(0, classPath);
        // The member has applied too little to write a checkpoint of its own.
        assertThat(storedState(0)).as("the state after a transfer").isNotEqualTo(own);
        replace(1, classPath);
        replace(2, classPath);
    }

    /** Identifies the checkpoint or, from format 2 on, the page file. A state transfer replaces it. */
    private Object storedState(int member) throws IOException {
        Path checkpoint = cluster.data(member).resolve("checkpoint");
        return Files.exists(checkpoint)
                ? Arrays.hashCode(Files.readAllBytes(checkpoint))
                : Files.getAttribute(cluster.data(member).resolve("pages"), "fileKey");
    }

    /** Leaves a checkpoint and a log behind it for the other release to read. */
    private void replace(int member, String classPath) throws Exception {
        call(member, EtcdMethods.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
        data.load(LIMIT);
        cluster.member(member).terminate();
        start(member, classPath);
    }

    private void start(int member, String classPath) throws IOException {
        cluster.member(member).install(classPath);
        cluster.member(member).start();
        probe.demandProgress(LIMIT);
        probe.demandEqualHashes(LIMIT);
        data.checkAll(LIMIT);
        assertThat(tally.violations()).as(cluster.lastWords()).isEmpty();
        assertThat(status(member).getErrorsList()).isEmpty();
    }

    private void restoreBackupWithOlderRelease() throws IOException {
        String backup = directory.resolve("backup").toString();
        String endpoint = "127.0.0.1:" + cluster.network().client(0).getPort();
        assertThat(RunningStore.headgate("store", "backup", backup, "--endpoints", endpoint))
                .returns(0, Run::exitCode);
        runOlder(
                "store",
                "restore",
                backup,
                "--data",
                directory.resolve("by-older").toString());

        String restored = directory.resolve("by-current").toString();
        assertThat(RunningStore.headgate("store", "restore", backup, "--data", restored))
                .returns(0, Run::exitCode);
        runOlder("store", "verify", restored);
    }

    private void runOlder(String... arguments) throws IOException {
        StorePrograms.run(QuickJava.uncached(List.of("-cp", older), arguments).toArray(String[]::new));
    }

    private void olderReleaseRejects(int member) throws Exception {
        StoreMemberProcess process = cluster.member(member);
        process.terminate();
        Map<Path, Integer> before = contents(cluster.data(member));
        process.install(older);
        process.start();
        assertThat(process.awaitOwnEnd(LIMIT))
                .contains("format version: " + ClusterFormats.version(ClusterFormats.TARGET));
        assertThat(contents(cluster.data(member))).isEqualTo(before);
        start(member, StoreUpgrade.CURRENT);
    }

    private static Map<Path, Integer> contents(Path data) throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> files = Files.list(data)) {
            for (Path file : files.toList()) {
                hashes.put(file.getFileName(), Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }

    private StatusResponse status(int member) throws IOException {
        return call(member, EtcdMethods.STATUS, StatusRequest.getDefaultInstance());
    }

    private <Q extends Message, R extends Message> R call(int member, MethodDescriptor<Q, R> method, Q request)
            throws IOException {
        var response = probe.insist(member, method, request, System.nanoTime() + LIMIT.toNanos());
        assertThat(response).as(cluster.lastWords()).isPresent();
        return response.orElseThrow();
    }
}
