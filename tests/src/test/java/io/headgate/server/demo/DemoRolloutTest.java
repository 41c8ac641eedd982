package io.headgate.server.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the rollout demo with its real nodes. */
@Tag("exhaustive")
@Tag("system-fleet")
final class DemoRolloutTest {
    @Test
    void aHarmlessChangeIsPromotedAndAHarmfulOneStopsAtTheFirstNode(@TempDir Path directory) throws Exception {
        try (var demo = RunningDemo.start(directory, "demo rollout")) {
            demo.assertExitCode(0);

            assertThat(demo.output())
                    .containsSubsequence(
                            "1. A harmless change",
                            "stage 1 of 2, node east",
                            "stage 2 of 2, site west",
                            "is promoted to revision 2",
                            "0 at east and 0 at west",
                            "2. A harmful change",
                            "is rolled back in stage 1 of 2",
                            "east: route all of *",
                            "4xx",
                            "headgate apply exited with 1",
                            "What to try next:")
                    .containsPattern("requests failed: [1-9][0-9]* at east and 0 at west");
            assertThat(demo.temporary()).isEmptyDirectory();
        }
    }
}
