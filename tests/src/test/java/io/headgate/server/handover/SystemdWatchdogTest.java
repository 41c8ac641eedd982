package io.headgate.server.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.handover.SystemdNotifier;
import io.headgate.process.SystemdWatchdog;
import io.headgate.server.testing.FakeServiceManager;
import io.headgate.server.testing.NodeProcess;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SystemdWatchdogTest {
    private final Path folder;

    @AutoClose
    private final FakeServiceManager systemd;

    SystemdWatchdogTest(@TempDir Path folder) {
        this.folder = folder;
        systemd = new FakeServiceManager(folder);
    }

    private List<String> messagesUpToNow(SystemdNotifier notifier) throws Exception {
        notifier.status("end");
        Await.until("the last message", () -> systemd.heard().contains("STATUS=end"));
        return systemd.heard().subList(0, systemd.heard().indexOf("STATUS=end"));
    }

    @Test
    void onlyTheMainProcessPingsAndItsSuccessorHasToTurnTheWatchdogOnAgain() throws Exception {
        var notifier = SystemdNotifier.of(systemd.environmentWithWatchdog());

        notifier.ping();
        notifier.ready("serves");
        notifier.ping();
        notifier.replacedBy(42, "replaced");
        notifier.ping();

        assertThat(messagesUpToNow(notifier))
                .containsExactly(
                        "READY=1\nWATCHDOG_USEC=400000\nSTATUS=serves",
                        "WATCHDOG=1",
                        "MAINPID=42\nREADY=1\nWATCHDOG_USEC=0\nSTATUS=replaced");
    }

    @Test
    void aProcessThatDoesNotKnowTheTimeoutPingsAndLeavesItUnchanged() throws Exception {
        var notifier = SystemdNotifier.of(systemd.environment());

        notifier.ready("serves");
        notifier.ping();
        notifier.replacedBy(42, "replaced");

        assertThat(messagesUpToNow(notifier))
                .containsExactly("READY=1\nSTATUS=serves", "WATCHDOG=1", "MAINPID=42\nREADY=1\nSTATUS=replaced");
    }

    @Test
    void pingsPauseDuringAStall() throws Exception {
        var notifier = SystemdNotifier.of(systemd.environmentWithWatchdog());
        var isStalled = new AtomicBoolean(true);
        var checks = new Semaphore(0);
        try (var watchdog = new SystemdWatchdog(notifier)) {
            watchdog.pauseWhile(() -> {
                checks.release();
                return isStalled.get();
            });
            checks.acquire();
            notifier.ready("serves");
            checks.drainPermits();
            checks.acquire(2);
            assertThat(messagesUpToNow(notifier)).doesNotContain(FakeServiceManager.PING);

            isStalled.set(false);
            systemd.awaitPing();
        }
    }

    /** A witness, and a node that waits for its first configuration. */
    @ParameterizedTest
    @Tag("system-node")
    @ValueSource(strings = {"node: { name: a }", "node: { name: a }\nstore: {}"})
    @Tag("exhaustive")
    void aNodeThatServesNoTrafficPings(String role) throws Exception {
        Path file =
                Files.writeString(folder.resolve("node.yaml"), """
                %s
                member: { client: "http://127.0.0.1:%d", peer: "http://127.0.0.1:%d" }
                """.formatted(role, FreePorts.next(), FreePorts.next()));
        assertPings("run", file.toString(), "--data", folder + "/data");
    }

    @Test
    @Tag("system-node")
    void storeServePings() throws Exception {
        assertPings(
                "store",
                "serve",
                "--data",
                folder + "/data",
                "--listen-client",
                "http://127.0.0.1:" + FreePorts.next(),
                "--listen-peer",
                "http://127.0.0.1:" + FreePorts.next());
    }

    private void assertPings(String... arguments) throws Exception {
        try (var node = new NodeProcess(folder, systemd.environmentWithWatchdog(), List.of(arguments))) {
            Await.until(Duration.ofMinutes(3), node::said, () -> systemd.heard().contains(FakeServiceManager.PING));
        }
    }
}
