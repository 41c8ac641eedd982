package io.headgate.bench.store;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Starts Headgate's store as a store under test, through the launcher. The arguments go to each member's JVM. */
record HeadgateStoreSubject(HeadgateBuild headgate) implements StoreSubject {

    @Override
    public String name() {
        return headgate.name();
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return headgate.version();
    }

    @Override
    public ServerLaunch launch(Member member, List<Member> cluster) {
        var command = List.of(
                headgate.launcher().toString(),
                "store",
                "serve",
                "--name",
                member.name(),
                "--data",
                member.data().toString(),
                "--listen-client",
                member.clientUrl(),
                "--listen-peer",
                member.peerUrl(),
                "--cluster",
                StoreSubject.peers(cluster));
        return new ServerLaunch(command, Map.of("HEADGATE_OPTS", headgate.arguments()));
    }

    @Override
    public int warmUpSeconds() {
        // Three members share two cores with their compilers, which go on for about that long.
        return 40;
    }

    @Override
    public boolean isPeer() {
        return false;
    }
}
