package io.headgate.handover;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
final class HandoverClientTest {
    @Test
    void aSuccessorReportsThatTheOldProcessIsGone(@TempDir Path directory) {
        assertThatIOException()
                .isThrownBy(() -> HandoverClient.at(directory.resolve("gone")))
                .withMessageStartingWith("cannot take over, because the old process has exited or given up: ");
    }
}
