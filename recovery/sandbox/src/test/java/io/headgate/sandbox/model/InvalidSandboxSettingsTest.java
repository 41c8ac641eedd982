package io.headgate.sandbox.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.sandbox.Sandbox;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that an invalid setting is rejected before anything starts, with its location, its value and the expected
 * value.
 */
class InvalidSandboxSettingsTest {
    private static SandboxSettings settings(Path folder, String address) {
        return new SandboxSettings(
                folder,
                Map.of("a.example", List.of(InetAddress.ofLiteral(address))),
                List.of(),
                Map.of(),
                List.of(),
                List.of());
    }

    private static void assertRefused(ThrowingCallable call, String message) {
        assertThatThrownBy(call).hasMessage(message);
    }

    @Test
    void valuesAreRefusedWhereTheyAreGiven() {
        assertRefused(
                () -> settings(Path.of("/tmp"), "0.0.0.0"), "names.a.example: 0.0.0.0 (expected: a unicast address)");
        assertRefused(
                () -> new ApplicationReadyCheck.Answers(URI.create("https://a.example/")),
                "https://a.example/ (expected: http://HOST:PORT/PATH). For other protocols, use a command.");
        assertRefused(() -> new StubResponse("*", "/", 99, "text/plain", ""), "status: 99 (expected: 200..599)");
        assertRefused(
                () -> new ApplicationSpec(
                        "a/b",
                        List.of("true"),
                        Path.of("/"),
                        Map.of(),
                        "",
                        new ApplicationReadyCheck.Runs(),
                        Duration.ofDays(1)),
                "name: a/b (expected: up to 63 letters, digits, '.', '_' and '-')");
        assertRefused(
                () -> new ApplicationSpec(
                        "a",
                        List.of("true"),
                        Path.of("/"),
                        Map.of(),
                        "",
                        new ApplicationReadyCheck.Runs(),
                        Duration.ofDays(1)),
                "a.patience: PT24H (expected: 1ms..1h)");
    }

    @Test
    void aFolderThatTheToolsCannotNameIsRefusedAndNotMade(@TempDir Path folder) {
        Path bad = folder.resolve("a,b");
        assertRefused(
                () -> Sandbox.open(settings(bad, "10.1.0.1")).close(),
                "folder: " + bad + " (expected: a path of at most 80 characters, without spaces, quotes, ',', ':' and"
                        + " '\\')");
        assertThat(bad).doesNotExist();
    }
}
