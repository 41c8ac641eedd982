package io.headgate.importer.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OutsideLinksTest {
    @Test
    void aSearchThatEndsAtItsLimitIsReported(@TempDir Path directory) throws IOException {
        Path root = directory.resolve("root");
        Path deep = Files.createDirectories(root.resolve("a/b/c"));
        Files.createSymbolicLink(deep.resolve("uploads"), directory);

        assertThat(OutsideLinks.describe(root, 3).orElseThrow())
                .contains("beyond the first 3 files")
                .doesNotContain("uploads");
        assertThat(OutsideLinks.describe(root, 5).orElseThrow())
                .contains("a/b/c/uploads -> ")
                .doesNotContain("beyond");
    }
}
