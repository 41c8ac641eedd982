package io.headgate.member.backup;

import io.headgate.base.UnitText;
import io.headgate.subprocess.ProcessFamily;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** One run of the command that copies a verified backup elsewhere. Confined to one thread; blocks. */
final class BackupUpload {
    /** The end of the output usually has the reason for a failure. */
    private static final int MAX_OUTPUT_CHARS = 1_000;

    private static final long POLL_MILLIS = 50;

    /** Has the path of the backup, and so identifies the command's processes after a crash. */
    static final String FILE_VARIABLE = "HEADGATE_BACKUP_FILE";

    /** Matches no process and no session. Zero would: it is the session of processes that enter a container. */
    private static final long NO_LEADER = Long.MAX_VALUE;

    private final StringBuilder output = new StringBuilder();

    /** Returns when the command has exited with 0. Otherwise it throws, and no process of the command is left. */
    void run(BackupSettings.Destination.Command command, Path file, BooleanSupplier isCancelled)
            throws IOException, InterruptedException {
        String path = file.toAbsolutePath().toString();
        ProcessBuilder builder = new ProcessBuilder(command.words().stream()
                        .map(word -> word.replace(BackupSettings.FILE_PLACEHOLDER, path))
                        .toList())
                .directory(command.workingDirectory().toFile())
                .redirectErrorStream(true);
        builder.environment().put(FILE_VARIABLE, path);
        ProcessFamily family = ProcessFamily.startCommand(builder);
        Process process = family.process();
        long deadlineNanos = System.nanoTime() + command.timeout().toNanos();
        try (InputStream from = process.getInputStream()) {
            process.getOutputStream().close();
            while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                read(from);
                if (isCancelled.getAsBoolean()) {
                    throw new IOException(BackupSchedule.INTERRUPTED);
                }
                if (deadlineNanos - System.nanoTime() <= 0) {
                    throw new IOException("the command timed out after " + UnitText.duration(command.timeout()));
                }
            }
            read(from);
            if (process.exitValue() != 0) {
                throw new IOException("the command exited with code " + process.exitValue());
            }
        } finally {
            if (family.exitStatus().orElse(-1) != 0) {
                family.kill();
            }
        }
    }

    /** Kills the command that a crashed process has started for this file, because nothing would time it out. */
    static void killAbandoned(Path file) {
        String variable = FILE_VARIABLE + "=" + file.toAbsolutePath();
        ProcessFamily.adopt(NO_LEADER, _ -> false, entry -> entry.hasVariable(variable))
                .kill();
    }

    private void read(InputStream from) throws IOException {
        output.append(new String(from.readNBytes(from.available()), StandardCharsets.UTF_8));
        output.delete(0, Math.max(0, output.length() - MAX_OUTPUT_CHARS));
    }

    /** Returns the end of the command's output, on one line. */
    String output() {
        return output.toString().strip().replaceAll("\\s*\\R\\s*", " / ");
    }
}
