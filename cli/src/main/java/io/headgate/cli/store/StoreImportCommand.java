package io.headgate.cli.store;

import io.headgate.cli.CommandError;
import io.headgate.cli.ProgressReporter;
import io.headgate.etcd.snapshot.EtcdSnapshot;
import io.headgate.etcd.snapshot.EtcdSnapshotException;
import io.headgate.replica.BackupRestore;
import io.headgate.store.KeyRange;
import io.headgate.store.Keyspace;
import io.headgate.store.Operation;
import io.headgate.store.Response;
import io.headgate.store.StateWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate store import}: creates the data directories of a new cluster from an etcd's data. */
@Command(
        name = "import",
        description = {
            "Create a member of a new cluster from an etcd snapshot. Keys, revisions, history and leases are"
                    + " preserved. Import the same file for each member, with the same --cluster and --token, then"
                    + " start it with `serve`. Without --name, creates a directory NAME.store in --data for every"
                    + " member in --cluster."
        },
        mixinStandardHelpOptions = true)
final class StoreImportCommand implements Callable<Integer> {
    private static final int CHUNK_BYTES = 1 << 20;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterSeeder founders = new ClusterSeeder();

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "The output of `etcdctl snapshot save`, or member/snap/db of a stopped etcd member.")
    private Path file = Path.of("");

    /** From 0 to 1. Written by this command, read by whoever shows it. */
    private volatile double part;

    @Override
    public Integer call() {
        try (ProgressReporter work = ProgressReporter.on(spec)) {
            check();
            work.isAt(() -> "reading " + file + ": " + (int) (100 * part) + "%");
            return switch (EtcdSnapshot.read(file, BackupRestore.mostStoreBytes(), now -> part = now)) {
                case EtcdSnapshot.Contents.Whole whole -> {
                    tell(whole);
                    work.isAt(() -> "making the cluster id from the imported data");
                    founders.write(
                            whole.keyspace(),
                            digest(whole.keyspace()),
                            work,
                            spec.commandLine().getOut());
                    yield CommandLine.ExitCode.OK;
                }
                case EtcdSnapshot.Contents.TooLarge(var storeBytes) ->
                    CommandError.say(spec, file + ": " + BackupRestore.tooLarge(storeBytes) + "; nothing was written");
            };
        } catch (EtcdSnapshotException e) {
            return CommandError.say(spec, e.in(file) + "; nothing was written");
        } catch (IOException e) {
            return CommandError.say(spec, e);
        }
    }

    private void tell(EtcdSnapshot.Contents.Whole whole) {
        PrintWriter out = spec.commandLine().getOut();
        Keyspace store = whole.keyspace();
        long oldest = Math.max(1, store.compactedRevision());
        out.println(file + ": "
                + (whole.hasHash()
                        ? "snapshot, hash verified"
                        : "member database without a hash, so corrupt values cannot be detected")
                + "; keys: " + keys(store) + ", leases: " + store.leaseIds().size() + ", revisions: " + oldest + ".."
                + store.revision());
        out.flush();
        whole.leftOut().forEach(words -> CommandError.say(spec, "warning: " + words));
    }

    private static long keys(Keyspace store) {
        var counted = new Operation.Range(
                KeyRange.ALL,
                /* revision= */ 0,
                /* limit= */ 0,
                Operation.Order.NONE,
                Operation.Target.KEY,
                /* keysOnly= */ false,
                /* countOnly= */ true,
                0,
                0,
                0,
                0);
        return store.range(counted) instanceof Response.Ranged ranged ? ranged.count() : 0;
    }

    /** Of the state itself: whatever made another one of the same file would have made another cluster. */
    private static String digest(Keyspace store) {
        try (StateWriter state = store.snapshot()) {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
            boolean hasMore = true;
            while (hasMore) {
                hasMore = state.write(chunk.clear());
                digest.update(chunk.flip());
            }
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    private void check() throws IOException {
        List<String> problems = new ArrayList<>();
        if (!Files.isRegularFile(file)) {
            problems.add("FILE: " + file + " does not exist or is not a file");
        } else if (StoreBackupCommand.isOne(file)) {
            problems.add("FILE: " + file + " is a Headgate backup, not an etcd snapshot. Use headgate store restore.");
        }
        founders.problems(problems);
        if (!problems.isEmpty()) {
            throw new ParameterException(spec.commandLine(), String.join("\n", problems));
        }
    }
}
