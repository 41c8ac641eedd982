package io.headgate.ratelimit;

import io.headgate.base.ErrorText;
import io.headgate.base.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The files in which the state of a node's rate limits outlives its process. The node's snapshot is {@code NAME.state}.
 * A process that has been replaced writes its later changes to {@code NAME.handover}, which is read once.
 */
public final class LimitStateFiles {
    private final Path directory;
    private final Path state;
    private final Path handover;
    private final Consumer<String> problems;

    /** Whether the last write failed, so that the problem is reported once. */
    private boolean isFailing;

    /** Touches no file yet; {@code problems} receives a message when one cannot be read or written. */
    public LimitStateFiles(Path directory, String name, Consumer<String> problems) {
        this.directory = directory;
        state = directory.resolve(name + ".state");
        handover = directory.resolve(name + ".handover");
        this.problems = problems;
    }

    @Nullable
    LimitSnapshot readState() {
        return read(state);
    }

    /** Reads and removes the handover file. It is renamed first, because its writer may replace it at any time. */
    @Nullable
    LimitSnapshot takeHandover() {
        Path taken = handover.resolveSibling(handover.getFileName() + ".taken");
        try {
            if (!Files.exists(handover)) {
                return null;
            }
            Files.move(handover, taken, StandardCopyOption.ATOMIC_MOVE);
            LimitSnapshot snapshot = read(taken);
            Files.delete(taken);
            return snapshot;
        } catch (IOException e) {
            reportOnce(handover, e);
            return null;
        }
    }

    private @Nullable LimitSnapshot read(Path file) {
        try {
            return Files.exists(file) ? LimitSnapshot.decode(Files.readAllBytes(file)) : null;
        } catch (IOException e) {
            problems.accept("Could not read " + file + ": " + ErrorText.of(file, e)
                    + ". Rate limits start without the saved buckets and bans.");
            return null;
        }
    }

    void writeState(LimitSnapshot snapshot) {
        write(state, snapshot);
    }

    void writeHandover(LimitSnapshot snapshot) {
        write(handover, snapshot);
    }

    private void write(Path file, LimitSnapshot snapshot) {
        try {
            PrivateFiles.createDirectories(directory);
            PrivateFiles.replace(file, snapshot.encode());
            isFailing = false;
        } catch (IOException e) {
            reportOnce(file, e);
        }
    }

    private void reportOnce(Path file, IOException e) {
        if (!isFailing) {
            problems.accept("Could not write " + file + " (" + ErrorText.of(file, e)
                    + "), so a restart will reset buckets and bans."
                    + " Make the directory writable, or choose another with --data.");
        }
        isFailing = true;
    }
}
