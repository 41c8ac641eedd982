package io.headgate.bench.store;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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
        return serve(member, "--cluster", StoreSubject.peers(cluster));
    }

    /** Returns the launch of a member that was added to the cluster at {@code clientUrl}. */
    ServerLaunch join(Member member, String clientUrl) {
        return serve(member, "--join", clientUrl);
    }

    /** Returns the launch of a {@code headgate store} command that connects to a loopback port. */
    ServerLaunch client(int port, String... words) {
        return store(words).with(List.of("--endpoints", "127.0.0.1:" + port));
    }

    @Override
    public Path dataFile(Member member) {
        return member.data().resolve("pages");
    }

    @Override
    public List<String> cache(long bytes) {
        return List.of("--cache-bytes", Long.toString(bytes));
    }

    private ServerLaunch serve(Member member, String option, String value) {
        return store(
                "serve",
                "--name",
                member.name(),
                "--data",
                member.data().toString(),
                "--listen-client",
                member.clientUrl(),
                "--listen-peer",
                member.peerUrl(),
                option,
                value);
    }

    private ServerLaunch store(String... words) {
        var command = new ArrayList<>(List.of(headgate.launcher().toString(), "store"));
        command.addAll(List.of(words));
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
