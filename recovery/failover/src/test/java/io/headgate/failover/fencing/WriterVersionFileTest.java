package io.headgate.failover.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.failover.FailoverLedger;
import io.headgate.failover.FencingPolicy;
import io.headgate.failover.WriterAssignment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriterVersionFileTest {
    @TempDir
    private Path directory;

    private FencingPolicy.Step stepAfterRestart(long generation, long epoch) {
        var known = new FailoverLedger.Snapshot(
                new WriterAssignment(epoch, "east", null), new TreeSet<>(), generation, /* isPromoting= */ false);
        var seen = new WriterVersionFile(directory.resolve("data"));
        seen.observe(known.version());
        return FencingPolicy.next(
                new FencingPolicy.Observation("east", FencingPolicy.Server.FENCED, null, known, false),
                seen.newest(),
                0,
                0);
    }

    @Test
    void anAgentClaimsNothingOnARestoredRecordUntilTheGenerationRises() {
        assertThat(stepAfterRestart(0, 8)).isEqualTo(FencingPolicy.Step.CLAIM);
        assertThat(stepAfterRestart(0, 4)).isEqualTo(FencingPolicy.Step.WAIT);
        assertThat(stepAfterRestart(1, 4)).isEqualTo(FencingPolicy.Step.CLAIM);
        assertThat(stepAfterRestart(0, 9)).isEqualTo(FencingPolicy.Step.WAIT);
    }

    @Test
    void aDamagedFileIsAnError() throws IOException {
        Path file = Files.writeString(directory.resolve("data.headgate-writer"), "");

        assertThatThrownBy(() -> stepAfterRestart(0, 1)).hasMessageStartingWith(file + " is invalid");
    }
}
