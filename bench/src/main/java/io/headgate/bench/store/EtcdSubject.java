package io.headgate.bench.store;

import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Starts etcd as a store under test, with default settings except for the quota: the default of 2 GiB would stop long
 * runs.
 *
 * @param isPeer false for a second etcd beside the first, whose ratios show the noise
 */
record EtcdSubject(String name, boolean isPeer) implements StoreSubject {
    private static final long QUOTA_BYTES = 8L << 30;

    @Override
    public String version() throws IOException, InterruptedException {
        return ExternalCommand.output("etcd", "--version").lines().findFirst().orElse("");
    }

    @Override
    public ServerLaunch launch(Member member, List<Member> cluster) {
        return ServerLaunch.of(
                "etcd",
                "--name=" + member.name(),
                "--data-dir=" + member.data(),
                "--listen-client-urls=" + member.clientUrl(),
                "--advertise-client-urls=" + member.clientUrl(),
                "--listen-peer-urls=" + member.peerUrl(),
                "--initial-advertise-peer-urls=" + member.peerUrl(),
                "--initial-cluster=" + StoreSubject.peers(cluster),
                "--initial-cluster-token=headgate-bench",
                "--quota-backend-bytes=" + QUOTA_BYTES,
                "--logger=zap");
    }

    @Override
    public Path dataFile(Member member) {
        return member.data().resolve("member/snap/db");
    }

    @Override
    public List<String> cache(long bytes) {
        return List.of(); // etcd maps its whole file.
    }

    @Override
    public int warmUpSeconds() {
        return 5;
    }
}
