package io.headgate.drill.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class RehearsalDirectoriesTest {
    @TempDir
    Path directory;

    private RehearsalDirectories directories(String reachable) {
        return new RehearsalDirectories(directory.resolve("home"), directory.resolve(reachable));
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void othersCanOnlyPassThroughAndCleanupFindsTheCopies() throws IOException {
        RehearsalDirectories directories = directories("lib");

        assertThat(mode(directories.createReachable())).isEqualTo("rwx--x--x");
        assertThat(directories.toClean(directories.standard())).contains(directories.reachable());
        assertThat(directories.toClean(directory)).containsExactly(directory);

        Files.setPosixFilePermissions(directories.reachable(), PosixFilePermissions.fromString("rwx------"));
        directories.createReachable();
        assertThat(mode(directories.reachable())).isEqualTo("rwx------");
    }

    @Test
    void aLinkOrADirectoryThatOthersCanWriteToIsNeitherUsedNorCleaned() throws IOException {
        Path target = Files.createDirectory(directory.resolve("target"));
        Files.createSymbolicLink(directory.resolve("link"), target);
        Files.setPosixFilePermissions(
                Files.createDirectory(directory.resolve("open")), PosixFilePermissions.fromString("rwxrwxrwx"));

        for (String name : new String[] {"link", "open"}) {
            RehearsalDirectories directories = directories(name);
            assertThatIOException().isThrownBy(directories::createReachable).withMessageContaining("--folder");
            assertThat(directories.toClean(directories.standard())).containsExactly(directories.standard());
            assertThat(directories.reachable()).isEmptyDirectory();
        }
    }
}
