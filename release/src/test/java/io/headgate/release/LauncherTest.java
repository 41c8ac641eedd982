package io.headgate.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the build that {@code ./headgate} runs in a fresh clone, and how it coexists with that of {@code ./verify}. */
@Tag("exhaustive")
final class LauncherTest {
    private static final String NULL_BUG = """
            package io.headgate.disk;

            final class NullBug {
                String name() {
                    return null;
                }
            }
            """;

    @TempDir
    private Path clone = Path.of("");

    private Shell.Said run(String... command) throws IOException, InterruptedException {
        return Shell.run(clone, Map.of("HEADGATE_JAVA_HOME", System.getProperty("java.home")), List.of(command));
    }

    @Test
    void theLauncherBuildsTheJarsThatTestsRunAndVerifyDoesNotTrustItsClasses() throws Exception {
        Counterparts.require("git");
        MadePackages.cloneCheckout(clone);
        Path output = clone.resolve("server/target/headgate");

        assertThat(run("./headgate", "version").ok())
                .containsPattern("headgate: building [0-9]+/[0-9]+ ")
                .contains("built in");
        assertThat(output).isDirectoryNotContaining("glob:**.aot");
        run("./headgate", "--make-cache").ok();
        for (String cache : List.of("proxy", "node", "store", "cli")) {
            assertThat(output.resolve(cache + ".aot"))
                    .as("the training run printed:%n%s", Files.readString(output.resolve("train-" + cache + ".log")))
                    .isNotEmptyFile();
        }
        try (Stream<Path> tested = Files.list(MadePackages.LIB)) {
            assertThat(tested)
                    .isNotEmpty()
                    .allSatisfy(jar -> assertThat(
                                    Files.mismatch(jar, output.resolve("lib").resolve(jar.getFileName())))
                            .as("first difference in %s", jar.getFileName())
                            .isEqualTo(-1));
        }

        Files.writeString(clone.resolve("proof/disk/src/main/java/io/headgate/disk/NullBug.java"), NULL_BUG);
        assertThat(run("./headgate", "version").ok()).contains("built in");
        assertThat(clone.resolve("proof/disk/target/classes/io/headgate/disk/NullBug.class"))
                .exists();

        // The second run must not mistake the output of the first for a finished build.
        for (int i = 0; i < 2; i++) {
            Shell.Said verify = run("./verify", "--full", "-pl", "proof/disk");
            assertThat(verify.exitCode()).isEqualTo(1);
            assertThat(verify.text()).contains("NullBug.java", "[NullAway]");
        }
        assertThat(run("./headgate", "version").ok()).startsWith("headgate ").hasLineCount(1);
    }
}
