package io.headgate.cli.store;

import io.headgate.base.ErrorText;
import io.headgate.cli.CommandError;
import io.headgate.cli.ProgressReporter;
import io.headgate.log.LogFormatException;
import io.headgate.log.LogIdentity;
import io.headgate.log.LogProblem;
import io.headgate.member.MemberFile;
import io.headgate.member.StoreText;
import io.headgate.replica.DirectoryVerifier;
import io.headgate.replica.disk.FileDisk;
import io.headgate.store.BackupException;
import io.headgate.store.BackupScanner;
import io.headgate.telemetry.DisplayText;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate store verify}: checks the integrity of a backup or of a stopped member's data directory. */
@Command(
        name = "verify",
        description = {
            "Check a backup, or the data directory of a stopped member, for corruption. Lists each finding with its"
                    + " file, offset and severity, and changes nothing. Exits with 1 if there are findings."
        },
        mixinStandardHelpOptions = true)
final class StoreVerifyCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "FILE|DIR", description = "A backup file, or a member's data directory.")
    private Path path = Path.of("");

    @Override
    public Integer call() throws IOException {
        if (!Files.exists(path)) {
            throw new ParameterException(spec.commandLine(), path + ": no such file or directory");
        }
        return Files.isDirectory(path) ? directory() : backup();
    }

    private int backup() throws IOException {
        try (ProgressReporter work = ProgressReporter.on(spec)) {
            BackupScanner.Summary backup = BackupInput.verify(path, path, work);
            say(path + ": intact: cluster " + StoreText.id(backup.header().clusterId()) + ", slot "
                    + backup.header().slot() + ", revision " + backup.header().revision() + ", sha256 "
                    + backup.digest());
            return CommandLine.ExitCode.OK;
        } catch (BackupException e) {
            say(path + ":" + e.offset() + ": LOST: " + e.getMessage());
            return CommandLine.ExitCode.SOFTWARE;
        }
    }

    private int directory() throws IOException {
        MemberFile member = memberFile(spec, path);
        LogIdentity identity = identity(member);
        try (FileDisk disk = FileDisk.open(path, Runnable::run);
                ProgressReporter work = ProgressReporter.on(spec)) {
            var verifiedBytes = new AtomicLong();
            work.isAt(() -> "verifying " + path + ": " + (verifiedBytes.get() >> 20) + " MiB");
            List<LogProblem> findings = DirectoryVerifier.verify(disk, identity, verifiedBytes::set);
            findings.forEach(finding -> say(path.resolve(finding.file()) + ":" + finding.offset() + ": "
                    + finding.severity() + ": " + finding.text()));
            if (findings.isEmpty()) {
                say(path + ": intact: member " + member.name() + " of cluster " + member.cluster());
            }
            return findings.isEmpty() ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
        } catch (LogFormatException e) {
            return CommandError.say(spec, path + ": " + e.getMessage());
        } catch (UncheckedIOException e) {

            return CommandError.say(spec, ErrorText.of(e));
        }
    }

    /** Reads the file that identifies a member's data directory. */
    static MemberFile memberFile(CommandSpec spec, Path directory) throws IOException {
        return MemberFile.read(directory)
                .orElseThrow(() -> new ParameterException(
                        spec.commandLine(),
                        directory + ": not a member's data directory: it has no " + MemberFile.NAME));
    }

    static LogIdentity identity(MemberFile member) {
        return new LogIdentity(
                Long.parseUnsignedLong(member.cluster(), 16), Long.parseUnsignedLong(member.member(), 16));
    }

    private void say(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(DisplayText.text(line));
        out.flush();
    }
}
