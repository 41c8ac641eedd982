package io.headgate.cli.store;

import com.google.protobuf.ByteString;
import io.headgate.base.ErrorText;
import io.headgate.cli.CommandError;
import io.headgate.cli.ProgressReporter;
import io.headgate.log.LogFormatException;
import io.headgate.log.LogIdentity;
import io.headgate.member.StoreText;
import io.headgate.replica.DirectorySalvage;
import io.headgate.replica.disk.FileDisk;
import io.headgate.store.BackupException;
import io.headgate.store.BackupScanner;
import io.headgate.store.Bytes;
import io.headgate.store.DataLoss;
import io.headgate.store.KeyRange;
import io.headgate.telemetry.DisplayText;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate store salvage}: saves the intact data of a stopped, damaged member as a backup. */
@Command(
        name = "salvage",
        description = {
            "Save what is intact in the data directory of a stopped member to FILE, as a backup for `restore`, and list"
                    + " what is missing from it. Changes nothing in DIR. Exits with 0 if nothing is missing, with 3 if"
                    + " FILE is a partial backup, and with 1 if no file was written."
        },
        mixinStandardHelpOptions = true)
final class StoreSalvageCommand implements Callable<Integer> {
    /** Differs from a failure, so that a script can tell a partial backup from none. */
    private static final int PARTIAL = 3;

    private static final String NOTHING_WRITTEN = "; nothing was saved";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "DIR", description = "The member's data directory.")
    private Path directory = Path.of("");

    @Parameters(index = "1", paramLabel = "FILE", description = "The backup file to create; it must not exist.")
    private Path file = Path.of("");

    @Option(
            names = "--without-auth",
            description = "If the users and roles are damaged, save the rest with authentication disabled.")
    private boolean acceptsLostUsers;

    private long losses;

    @Override
    public Integer call() throws IOException {
        PendingFile.requireAbsent(spec, file);
        LogIdentity identity = StoreVerifyCommand.identity(StoreVerifyCommand.memberFile(spec, directory));
        BackupScanner.Summary backup;
        try (FileDisk disk = FileDisk.open(directory, Runnable::run);
                ProgressReporter work = ProgressReporter.on(spec);
                var pending = new PendingFile(file)) {
            work.isAt(() -> "salvaging " + directory + ": "
                    + (pending.temporary().toFile().length() >> 20) + " MiB written");
            write(disk, identity, pending.temporary());
            backup = BackupInput.verify(pending.temporary(), file, work);
            pending.commit();
        } catch (LogFormatException | BackupException e) {
            return CommandError.say(spec, directory + ": " + e.getMessage() + NOTHING_WRITTEN);
        } catch (UncheckedIOException e) {
            return CommandError.say(spec, ErrorText.of(e) + NOTHING_WRITTEN);
        } catch (IOException e) {
            return CommandError.say(spec, ErrorText.of(e) + NOTHING_WRITTEN);
        }
        say(file + (losses == 0 ? ": complete backup, " : ": PARTIAL backup, ") + Files.size(file) + " bytes, revision "
                + backup.header().revision() + ", sha256 " + backup.digest());
        return losses == 0 ? CommandLine.ExitCode.OK : PARTIAL;
    }

    private void write(FileDisk disk, LogIdentity identity, Path target) throws IOException {
        var lostUsers =
                acceptsLostUsers ? DirectorySalvage.LostUsers.DISABLE_AUTHENTICATION : DirectorySalvage.LostUsers.FAIL;
        try (FileChannel channel = FileChannel.open(target, StandardOpenOption.WRITE)) {
            DirectorySalvage.write(disk, identity, lostUsers, Channels.newOutputStream(channel), this::report);
            channel.force(/* metaData= */ true);
        }
    }

    private void report(DataLoss loss) {
        losses++;
        KeyRange keys = loss.keys();
        say("missing: " + (keys == null ? "" : describe(keys) + ": ") + DisplayText.text(loss.description()));
    }

    private static String describe(KeyRange keys) {
        if (keys.isPoint()) {
            return "key " + shown(keys.from());
        }
        Bytes to = keys.to();
        return "keys from " + (keys.from().isEmpty() ? "the first" : shown(keys.from()))
                + (to == null ? " to the last" : " to before " + shown(to));
    }

    private static String shown(Bytes key) {
        return StoreText.shown(ByteString.copyFrom(key.buffer()));
    }

    private void say(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }
}
