package io.headgate.server.testing;

import io.headgate.etcd.EtcdRequestLimits;
import io.headgate.etcd.EtcdServerSettings;
import io.headgate.member.ClusterBootstrap;
import io.headgate.member.MemberFile;
import io.headgate.member.StoreMember;
import io.headgate.replica.ReplicaSettings;
import io.headgate.server.Main;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** A single-member store in this process, as {@code store serve} starts it, and the commands that connect to it. */
public final class RunningStore implements AutoCloseable {
    public final StoreMember member;
    public final String endpoint;

    private RunningStore(StoreMember member) {
        this.member = member;
        this.endpoint = "127.0.0.1:" + member.clientAddress().getPort();
    }

    /** Starts, or goes on with, the member of a folder. */
    public static RunningStore in(Path folder) throws IOException {
        return in(folder, ReplicaSettings.DEFAULT);
    }

    /** As the other, with other sizes and times. */
    public static RunningStore in(Path folder, ReplicaSettings replica) throws IOException {
        return in(folder, replica, Map.of());
    }

    /** One of two members, of which the other is not there. */
    public static RunningStore withoutMajority(Path folder) throws IOException {
        return in(folder, ReplicaSettings.DEFAULT, Map.of("lost", URI.create("http://127.0.0.1:" + FreePorts.next())));
    }

    private static RunningStore in(Path folder, ReplicaSettings replica, Map<String, URI> others) throws IOException {
        URI client = URI.create("http://127.0.0.1:" + FreePorts.next());
        URI peer = URI.create("http://127.0.0.1:" + FreePorts.next());
        var members = new TreeMap<>(others);
        members.put("default", peer);
        var founding = new ClusterBootstrap(members, "headgate", "");
        Optional<MemberFile> before = MemberFile.read(folder);
        MemberFile file =
                before.orElseGet(() -> MemberFile.of(founding.identity("default", List.of()), founding.origin()));
        if (before.isEmpty()) {
            Files.createDirectories(folder);
            file.write(folder);
        }
        var settings = new StoreMember.Settings(
                folder,
                file.identity(List.of(client.toString())),
                client,
                peer,
                null,
                null,
                replica,
                EtcdServerSettings.PROGRESS_INTERVAL,
                EtcdRequestLimits.DEFAULT);
        return new RunningStore(StoreMember.start(settings, fatal -> {}));
    }

    /** What a command printed, and how it ended. */
    public record Run(int exitCode, String out, String err) {}

    /** Runs {@code headgate store} with these arguments, asking this store. */
    public Run run(String command, String... arguments) {
        List<String> all = new ArrayList<>(List.of("store"));
        all.addAll(List.of(command.split(" ")));
        all.addAll(List.of("--endpoints", endpoint));
        all.addAll(List.of(arguments));
        return RunningStore.headgate(all.toArray(String[]::new));
    }

    /** What it printed; nothing else was expected of it than to succeed. */
    public String ok(String command, String... arguments) {
        Run run = run(command, arguments);
        if (run.exitCode() != 0) {
            throw new AssertionError(command + ": " + run);
        }
        return run.out();
    }

    /**
     * Waits until these nodes have reported a revision. A node prints {@code ready:} before that, and a change is not
     * staged while the store lists no node that serves.
     */
    public void awaitServing(String... nodes) throws Exception {
        Supplier<String> listed =
                () -> headgate("nodes", "--endpoints", endpoint).out();
        for (String node : nodes) {
            Await.until(listed, () -> listed.get().lines().anyMatch(line -> line.matches(node + " +\\S+ +[1-9].*")));
        }
    }

    /** Runs {@code headgate}. */
    public static Run headgate(String... arguments) {
        var out = new StringWriter();
        var err = new StringWriter();
        int exitCode = Main.commandLine(arguments)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        return new Run(exitCode, out.toString(), err.toString());
    }

    @Override
    public void close() {
        member.close();
    }
}
