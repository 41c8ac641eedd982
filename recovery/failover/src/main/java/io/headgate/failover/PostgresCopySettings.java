package io.headgate.failover;

import java.nio.file.Path;
import java.util.List;

/**
 * Configures how rehearsal copies of a PostgreSQL server are made on this machine.
 *
 * @param programs the folder with {@code pg_basebackup} and {@code postgres} here, of the servers' major version
 * @param machine how programs are run here; PostgreSQL refuses to run as root
 * @param snapshot a command that puts a copy of the site's data folder into {@code HEADGATE_FOLDER}, such as a clone of
 *     a file system's snapshot; it has to be of one moment. None: {@code pg_basebackup}
 * @param discard a command that removes what {@code snapshot} has made; none: its files are deleted
 */
public record PostgresCopySettings(Path programs, CommandHost machine, List<String> snapshot, List<String> discard) {
    public PostgresCopySettings {
        snapshot = List.copyOf(snapshot);
        discard = List.copyOf(discard);
        if (!programs.isAbsolute()) {
            throw new IllegalArgumentException(programs + " (expected: an absolute path)");
        }
    }

    /** By {@code pg_basebackup}. */
    public static PostgresCopySettings of(Path programs, CommandHost machine) {
        return new PostgresCopySettings(programs, machine, List.of(), List.of());
    }
}
