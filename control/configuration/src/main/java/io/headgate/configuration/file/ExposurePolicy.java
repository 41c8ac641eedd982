package io.headgate.configuration.file;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node's disk that a configuration may, and may not, make reachable for clients. {@link ExposureGuard}
 * enforces it.
 *
 * @param allowed the directories of {@code node.expose}; null if the node's owner writes the whole configuration
 * @param dataDirectories those of the node and of its store member, as far as they are known
 * @param secrets private keys that the node file names; the guard learns of those in the configuration itself
 * @param configurationFile the file that the node is started with, if it is known
 * @param backupDirectories those of the member's scheduled backups, which the configuration may not use in any way
 */
public record ExposurePolicy(
        @Nullable AllowedDirectories allowed,
        List<Path> dataDirectories,
        List<Path> secrets,
        @Nullable Path configurationFile,
        List<Path> backupDirectories) {

    /** For a configuration that is read apart from any node. */
    public static final ExposurePolicy ANYWHERE = new ExposurePolicy(null, List.of(), List.of(), null);

    /** For a shared configuration on a node that exposes nothing. */
    public static final ExposurePolicy NOWHERE =
            new ExposurePolicy(new AllowedDirectories(List.of(), /* own= */ ""), List.of(), List.of(), null);

    public ExposurePolicy {
        dataDirectories = List.copyOf(dataDirectories);
        secrets = List.copyOf(secrets);
        backupDirectories = List.copyOf(backupDirectories);
    }

    /** Creates the policy of a node without scheduled backups. */
    public ExposurePolicy(
            @Nullable AllowedDirectories allowed,
            List<Path> dataDirectories,
            List<Path> secrets,
            @Nullable Path configurationFile) {
        this(allowed, dataDirectories, secrets, configurationFile, List.of());
    }

    /** Returns the policy for a standalone configuration file. */
    public static ExposurePolicy of(Path configurationFile) {
        return new ExposurePolicy(/* allowed= */ null, List.of(), List.of(), configurationFile);
    }

    /** Returns this policy with one more data directory. */
    public ExposurePolicy withDataDirectory(Path directory) {
        List<Path> all =
                Stream.concat(Stream.of(directory), dataDirectories.stream()).toList();
        return new ExposurePolicy(allowed, all, secrets, configurationFile, backupDirectories);
    }

    /** Returns this policy with these backup directories too. */
    public ExposurePolicy withBackupDirectories(List<Path> directories) {
        List<Path> all = Stream.concat(backupDirectories.stream(), directories.stream())
                .distinct()
                .toList();
        return new ExposurePolicy(allowed, dataDirectories, secrets, configurationFile, all);
    }
}
