package io.headgate.cli.store;

import io.headgate.cli.CommandError;
import io.headgate.cli.ProgressReporter;
import io.headgate.etcd.EtcdSnapshot;
import io.headgate.replica.BackupRestore;
import io.headgate.store.BackupException;
import io.headgate.store.BackupReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate store restore}: creates the data directories of a new cluster from a backup. */
@Command(
        name = "restore",
        description = {
            "Make the folder of a member of a new cluster that begins with a backup: same keys, revisions and leases, a"
                    + " cluster id of its own. Each member is restored from the same file with the same --cluster and"
                    + " --token, then started by `serve`. Without --name it makes the folders of all members in"
                    + " --cluster, NAME.store each, in --data. Where nodes keep the store, --node says all of it."
        },
        mixinStandardHelpOptions = true)
final class StoreRestoreCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterSeeder founders = new ClusterSeeder();

    @Parameters(index = "0", paramLabel = "FILE", description = "The backup.")
    private Path file = Path.of("");

    @Override
    public Integer call() {
        try (ProgressReporter work = ProgressReporter.on(spec)) {
            check();
            work.isAt(() -> "reading " + file);
            BackupReader.Backup backup = StoreBackupCommand.read(file);
            long storeBytes = backup.keyspace().storeBytes();
            if (storeBytes > BackupRestore.mostStoreBytes()) {
                return CommandError.say(
                        spec, file + ": " + BackupRestore.tooLarge(storeBytes) + "; nothing was restored");
            }
            founders.write(
                    backup.keyspace(), backup.digest(), work, spec.commandLine().getOut());
            return CommandLine.ExitCode.OK;
        } catch (BackupException e) {
            return CommandError.say(spec, file + ":" + e.offset() + ": " + e.getMessage() + "; nothing was restored");
        } catch (IOException e) {
            return CommandError.say(spec, e);
        }
    }

    private void check() throws IOException {
        List<String> problems = new ArrayList<>();
        if (!Files.isRegularFile(file)) {
            problems.add("FILE: " + file + " (expected: a backup that is there)");
        } else if (EtcdSnapshot.isOne(file)) {
            problems.add("FILE: " + file + " is a snapshot of etcd (expected: a backup; headgate store import takes"
                    + " snapshots)");
        }
        founders.problems(problems);
        if (!problems.isEmpty()) {
            throw new ParameterException(spec.commandLine(), String.join("\n", problems));
        }
    }
}
