package io.headgate.store;

import java.io.IOException;
import java.io.InputStream;

/** Fills a {@link Keyspace} from a backup, and verifies every byte. {@link BackupScanner} reads one without a store. */
public final class BackupReader {
    private BackupReader() {}

    /**
     * The contents of an intact backup.
     *
     * @param digest the file's SHA-256 trailer, as 64 hexadecimal digits
     */
    public record Backup(BackupHeader header, Keyspace keyspace, String digest) {}

    /** Reads a backup into a new store in memory. */
    public static Backup read(InputStream from) throws IOException {
        return read(from, new Keyspace());
    }

    /**
     * Reads a backup to its end, in bounded memory if the store is on a page file.
     *
     * @param from need not be buffered; not closed
     * @param target an empty store, which is unusable after a failure
     * @throws BackupException if the backup is damaged
     * @throws IOException if it cannot be read, or the target's disk is full
     */
    public static Backup read(InputStream from, Keyspace target) throws IOException {
        var state = new StateReader(target);
        BackupScanner.Summary summary = BackupScanner.records(from, record -> {
            state.add(record);
            if (state.hasRunOutOfSpace()) {
                throw new IOException("No space left on device");
            }
        });
        return new Backup(summary.header(), target, summary.digest());
    }
}
