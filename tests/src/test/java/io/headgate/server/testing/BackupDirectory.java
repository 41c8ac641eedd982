package io.headgate.server.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The directory of a member's scheduled backups. */
public record BackupDirectory(Path path) {
    /** Waits for a backup that contains a text, and returns it. */
    public Path awaitBackupWith(String text) throws Exception {
        Await.until(
                Duration.ofMinutes(2),
                () -> "a backup with " + text,
                () -> find(text).isPresent());
        return find(text).orElseThrow();
    }

    private Optional<Path> find(String text) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(Files.createDirectories(path), "*.backup")) {
            for (Path file : files) {
                if (Files.readString(file, ISO_8859_1).contains(text)) {
                    return Optional.of(file);
                }
            }
            return Optional.empty();
        }
    }
}
