package io.headgate.cli.store;

import io.headgate.cli.ProgressReporter;
import io.headgate.log.LogSettings;
import io.headgate.member.ClusterBootstrap;
import io.headgate.member.MemberFile;
import io.headgate.member.MemberValues;
import io.headgate.member.StoreText;
import io.headgate.node.config.MemberConfig;
import io.headgate.node.config.NodeFile;
import io.headgate.replica.BackupRestore;
import io.headgate.replica.FileDisk;
import io.headgate.replica.MemberIdentity;
import io.headgate.store.Keyspace;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Creates the data directories of a new cluster from existing data, each atomically. Holds the options and final steps
 * that {@code restore} and {@code import} share.
 */
final class ClusterSeeder {
    /** A thousand years of a million revisions a second leave as many to come. */
    private static final long MOST_SKIPPED = 1L << 55;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    /** Read from what was given when it is first needed. */
    private @Nullable MemberOptions given;

    @Option(
            names = "--node",
            paramLabel = "FILE",
            description = "Node file of a node with an embedded member. The members are read from it, and --data is the"
                    + " node's data directory, as for headgate run.")
    private @Nullable Path node;

    @Option(
            names = "--listen-peer",
            paramLabel = "URL",
            description = "Peer URL of a single-member cluster (default: http://127.0.0.1:2380).")
    private URI peer = URI.create("http://127.0.0.1:2380");

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            description =
                    "Add N to the revision and mark all earlier revisions as compacted, so that clients that saw newer"
                            + " revisions than FILE has rebuild their watches and caches (default: 0).")
    private long skipped;

    private MemberOptions folder() {
        if (given == null) {
            given = new MemberOptions(spec.commandLine().getParseResult());
        }
        return given;
    }

    /** Adds what is wrong with the options, and with the folders that they name. */
    void problems(List<String> problems) throws IOException {
        if (node != null) {
            takeFrom(node, problems);
        }
        if (!MemberValues.isUrl(peer)) {
            problems.add("--listen-peer: " + peer + " (expected: http://HOST:PORT or https://HOST:PORT)");
        }
        if (skipped < 0 || skipped > MOST_SKIPPED) {
            problems.add("--bump-revision: " + skipped + " (expected: 0.." + MOST_SKIPPED + ")");
        }
        folder().foundersProblems(problems);
        for (Path path : folder().founders().values()) {
            if (Files.isDirectory(path)) {
                try (Stream<Path> entries = Files.list(path)) {
                    entries.findAny()
                            .ifPresent(entry -> problems.add("--data: " + path + " contains " + entry.getFileName()
                                    + ". Use an empty or new directory."));
                }
            }
        }
    }

    private void takeFrom(Path file, List<String> problems) {
        NodeFile.Result read = NodeFile.read(file).orElse(null);
        if (read instanceof NodeFile.Result.Invalid(var wrong)) {
            wrong.forEach(problem -> problems.add("--node: " + problem));
            return;
        }
        NodeFile its = read instanceof NodeFile.Result.Valid valid ? valid.node() : null;
        MemberConfig member = its == null ? null : its.member();
        if (its == null || member == null) {
            problems.add("--node: " + file + " has no member section. Use the file of a node with an embedded member.");
        } else {
            if (member.join() != null) {
                problems.add("--node: " + file
                        + " uses member.join. Replace it with member.cluster, listing all members of the new cluster.");
            }
            folder().takeFrom(its, member, problems);
        }
    }

    /**
     * Makes the folders, and says so.
     *
     * @param keyspace what the cluster begins with, but for what the options say
     * @param digest of that: members that are made elsewhere of the same are of the same cluster
     * @throws IOException if one cannot be written; then none is there
     */
    void write(Keyspace keyspace, String digest, ProgressReporter work, PrintWriter out) throws IOException {
        if (skipped > 0) {
            keyspace.skip(skipped);
        }
        ClusterBootstrap founding = folder().origin().founding(peer, skipped > 0 ? digest + " and " + skipped : digest);
        boolean isWhole = false;
        try {
            for (var member : folder().founders().entrySet()) {
                work.isAt(() -> "writing " + member.getValue());
                write(keyspace, founding, member.getKey(), member.getValue());
            }
            isWhole = true;
        } finally {
            if (!isWhole) {
                empty();
            }
        }
        folder().founders()
                .forEach((name, path) -> out.println(path + ": member " + name + " of the new cluster "
                        + StoreText.id(founding.identity(name, List.of()).clusterId()) + " at revision "
                        + keyspace.revision()));
    }

    private static void write(Keyspace keyspace, ClusterBootstrap founding, String name, Path path) throws IOException {
        MemberIdentity identity = founding.identity(name, List.of());
        try {
            write(keyspace, identity, path);
            // Last, as a folder without it is not started.
            MemberFile.of(identity, founding.origin()).write(path);
        } catch (UncheckedIOException e) {
            throw new IOException(path + ": " + e.getMessage(), e);
        } catch (CompletionException e) {
            throw new IOException(path + ": " + (e.getCause() == null ? e : e.getCause()).getMessage(), e);
        }
    }

    private static void write(Keyspace keyspace, MemberIdentity identity, Path path) {
        AtomicBoolean isClosed = new AtomicBoolean();
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            // The log makes its next segment ahead, and would go on with that after the disk was closed.
            Executor owner = task -> thread.execute(() -> {
                if (!isClosed.get()) {
                    task.run();
                }
            });
            FileDisk disk = CompletableFuture.supplyAsync(() -> FileDisk.open(path, owner), owner)
                    .join();
            try {
                CompletableFuture.supplyAsync(
                                () -> BackupRestore.write(disk, identity, LogSettings.DEFAULT, keyspace, new Random()),
                                owner)
                        .thenCompose(done -> done)
                        .join();
            } finally {
                CompletableFuture.runAsync(
                                () -> {
                                    isClosed.set(true);
                                    disk.close();
                                },
                                owner)
                        .join();
            }
        }
    }

    /** Takes back what was written. The folders were empty, or not there. */
    private void empty() throws IOException {
        for (Path path : folder().founders().values()) {
            if (Files.isDirectory(path)) {
                try (Stream<Path> entries = Files.list(path)) {
                    for (Path entry : entries.toList()) {
                        Files.delete(entry);
                    }
                }
            }
        }
    }
}
