package io.headgate.failover.fencing;

import io.headgate.base.DurableFiles;
import io.headgate.base.ErrorText;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.WriterVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the newest {@link WriterVersion} that a fencing agent has seen, as {@code GENERATION EPOCH} in a file beside
 * the data directory. Confined to the agent's thread.
 */
final class WriterVersionFile {
    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,18}) ([0-9]{1,18})");

    private final Path file;
    private WriterVersion saved;
    private WriterVersion newest;

    /** @throws DataStoreException if the file exists and cannot be read */
    WriterVersionFile(Path data) {
        file = Path.of(data + ".headgate-writer");
        saved = read(file);
        newest = saved;
    }

    private static WriterVersion read(Path file) {
        try {
            Matcher line = FORMAT.matcher(Files.readString(file).strip());
            if (!line.matches()) {
                throw new DataStoreException(
                        DataStoreException.Kind.SETUP,
                        file + " is invalid (expected: GENERATION EPOCH)."
                                + " Check that headgate drill writer shows the real primary, then delete the file.");
            }
            return new WriterVersion(Long.parseLong(line.group(1)), Long.parseLong(line.group(2)));
        } catch (NoSuchFileException _) {
            return WriterVersion.FIRST;
        } catch (IOException e) {
            throw failure("read", file, e);
        }
    }

    WriterVersion newest() {
        return newest;
    }

    /**
     * Remembers a version unless it is older than the newest.
     *
     * @throws DataStoreException if it is remembered only in memory; the next call writes it again
     */
    void observe(WriterVersion version) {
        if (newest.isOlderThan(version)) {
            newest = version;
        }
        if (newest.equals(saved)) {
            return;
        }
        try {
            // The agent may run as root, so it must not follow a link that the server's user has created.
            DurableFiles.replace(file, newest.generation() + " " + newest.epoch() + "\n");
            saved = newest;
        } catch (IOException e) {
            throw failure("write", file, e);
        }
    }

    private static DataStoreException failure(String action, Path file, IOException e) {
        return new DataStoreException(
                DataStoreException.Kind.SETUP,
                "cannot " + action + " " + file + ": " + ErrorText.of(file, e)
                        + ". The fencing agent needs access to that directory.",
                e);
    }
}
