package io.headgate.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system-node")
class TrainTest {

    @Test
    void aTrainingRunServesReloadsDrainsAndEnds() {
        int exitCode =
                Main.commandLine().setErr(new PrintWriter(new StringWriter())).execute("train", "--seconds", "1");
        assertThat(exitCode).isZero();
    }

    @Test
    @Tag("exhaustive")
    void theStoresTrainingRunEnds() {
        assertThat(Main.commandLine().execute("train", "--store", "--seconds", "0"))
                .isZero();
    }

    @Test
    @Tag("exhaustive")
    void theTrainingRunOfShortCommandsEnds() {
        assertThat(Main.commandLine().execute("train", "cli")).isZero();
    }

    @Test
    void itIsNotOfferedToUsers() {
        assertThat(Main.commandLine().getUsageMessage()).contains("demo", "run").doesNotContain("train", "demo-node");
    }
}
