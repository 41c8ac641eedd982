package io.headgate.server.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.io.IoTransport;
import io.headgate.server.Main;
import io.headgate.testkit.Await;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the whole demo with real processes, sockets and health checks, and a site that actually stops. */
@Tag("system-node")
class DemoTest {
    @TempDir
    private Path directory = Path.of("");

    private record Run(int exitCode, String out, String err) {
        static Run of(String... arguments) {
            var out = new StringWriter();
            var err = new StringWriter();
            int exitCode = Main.commandLine()
                    .setOut(new PrintWriter(out))
                    .setErr(new PrintWriter(err))
                    .execute(arguments);
            return new Run(exitCode, out.toString(), err.toString());
        }
    }

    /** The demo extends each step until its backends carry traffic or are idle, and fails if they never do. */
    @Test
    void aSiteIsCutOffAndComesBackAndOnlyItsOwnClientsNoticeIt() throws Exception {
        try (var demo = RunningDemo.start(directory, "demo --duration 15s --rate 100 --port 0 --keep")) {
            String admin = demo.await("until you press Ctrl-C.\n  console  (http://127.0.0.1:\\d+)/console/");
            String token = demo.await("sign in  with the token (\\S+)");

            assertThat(RunningDemo.get(admin + "/status", token)).contains("hello.demo.example");
            assertThat(RunningDemo.get(demo.await("east +curl (\\S+)"), token)).contains(" in east");

            demo.awaitNodes(3).forEach(ProcessHandle::destroyForcibly);
            demo.await("(node west stopped)");
            URI repair = URI.create(demo.await("repair +curl -X POST (\\S+)").replace("east", "west"));
            try (var client = HttpClient.newHttpClient()) {
                client.send(
                        HttpRequest.newBuilder(repair)
                                .POST(HttpRequest.BodyPublishers.noBody())
                                .build(),
                        BodyHandlers.discarding());
            }
            demo.awaitNodes(1);

            demo.assertStopsCleanly(0);
            assertWholeScript(demo.output());
            if (IoTransport.AUTO.servesLayer4()) {
                assertThat(demo.output()).contains("TCP connections were reopened after their backend stopped");
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void itServesOnNioWithOneLoopbackAddress() throws Exception {
        try (var demo = RunningDemo.startAsOnMacOs(directory, "demo --duration 15s --rate 50")) {
            // The second step begins only after both sites and all backends have served their clients.
            demo.await("(east-1 stopped)");

            demo.assertStopsCleanly(0);
            assertThat(demo.output()).contains("omits its TCP listener").doesNotContain("What was shown");
        }
    }

    @Test
    @Tag("exhaustive")
    void itCompletesOnNioWithOneLoopbackAddress() throws Exception {
        try (var demo = RunningDemo.startAsOnMacOs(directory, "demo --duration 15s --rate 50")) {
            demo.assertExitCode(0);
            assertWholeScript(demo.output());
        }
    }

    @Test
    @Tag("exhaustive")
    void aSiteThatIsDrainedWhileItsNodeRestartsIsUndrainedAtOnce() throws Exception {
        try (var demo = RunningDemo.start(directory, "demo --duration 15s --rate 50 --port 0")) {
            List<ProcessHandle> first = demo.awaitNodes(3);
            demo.await("(east is back)");
            ProcessHandle east = demo.awaitNodes(3).stream()
                    .filter(node -> !first.contains(node))
                    .findFirst()
                    .orElseThrow();
            signal("-STOP", east);
            try {
                demo.await("(node west serves revision 3)");
            } finally {
                signal("-CONT", east);
            }

            demo.assertExitCode(0);
            assertThat(demo.output()).containsSubsequence("Ran headgate undrain site east:", "~ sites/east");
            assertWholeScript(demo.output());
        }
    }

    @Test
    @Tag("exhaustive")
    void aNodeThatCrashesBetweenTwoStepsIsReportedAndNotRestarted() throws Exception {
        try (var demo = RunningDemo.start(directory, "demo --duration 15s --rate 50 --port 0")) {
            demo.await("(site east is down)");
            demo.awaitNodes(2).forEach(ProcessHandle::destroyForcibly);

            demo.assertExitCode(1);
            assertThat(demo.output()).containsPattern("expected: the process (west|witness) keeps running");
        }
    }

    @Test
    @Tag("exhaustive")
    @EnabledOnOs(OS.LINUX)
    void aHangUpRemovesTheTemporaryFiles() throws Exception {
        try (var demo = RunningDemo.startAsInATerminal(directory, "demo --port 0")) {
            demo.awaitNodes(3);
            signal("-HUP", demo.process().toHandle());

            demo.assertExitCode(1);
            assertThat(demo.temporary()).isEmptyDirectory();
        }
    }

    private static void signal(String signal, ProcessHandle process) throws Exception {
        assertThat(new ProcessBuilder("kill", signal, Long.toString(process.pid()))
                        .start()
                        .waitFor())
                .isZero();
    }

    private static void assertWholeScript(String output) {
        assertThat(output).as("without control characters").doesNotContain("\u001b");
        assertThat(output)
                .containsSubsequence(
                        "  all up: ",
                        "  east-1 stopped: ",
                        "  east cut off: ",
                        "  changed without east: ",
                        "  east is back: ",
                        "What was shown:",
                        "What to try next:")
                .containsSubsequence(
                        "DNS now sends clients of east to west",
                        "+ hosts/hello.demo.example",
                        "DNS now sends clients of east to east")
                .as("later revisions are a drain of east, on a machine where its node takes long to start")
                .containsPattern("node east serves revision [2-9]");
    }

    @Test
    void theDrillRefusesOneLoopbackAddress() throws Exception {
        try (var demo = RunningDemo.startAsOnMacOs(directory, "demo drill")) {
            demo.assertExitCode(1);
            assertThat(demo.output()).contains("sudo ifconfig lo0 alias 127.0.1.1");
            assertThat(demo.temporary()).isEmptyDirectory();
        }
    }

    @ParameterizedTest
    @CsvSource({"demo --port 0, 3", "demo delivery, 1", "demo drill --port 0, 3"})
    void aFailureNamesTheExpectationAndTheObservationAndKeepsTheLogs(String arguments, int count) throws Exception {
        try (var demo = RunningDemo.start(directory, arguments)) {
            List<ProcessHandle> nodes = demo.awaitNodes(count);
            nodes.getFirst().destroyForcibly();

            demo.assertExitCode(1);
            assertThat(demo.output())
                    .containsPattern("expected: the process \\w+ keeps running\n  observed: it exited with code 137");
            assertThat(Path.of(demo.await("The logs are in (.*)/\\*.log"))).isDirectoryContaining("glob:**.log");
            assertThat(nodes).noneMatch(ProcessHandle::isAlive);
        }
    }

    /** Its nodes are not left behind by a demo that has no time to end them. */
    @Test
    void itsNodesEndWithItEvenIfItIsKilled() throws Exception {
        List<ProcessHandle> nodes;
        try (var demo = RunningDemo.start(directory, "demo --port 0")) {
            nodes = demo.awaitNodes(3);
        }
        Await.until("the nodes end", () -> nodes.stream().noneMatch(ProcessHandle::isAlive));
    }

    @Test
    void wrongOptionsAreExplained() {
        assertThat(Run.of("demo", "--duration", "1s"))
                .isEqualTo(new Run(2, "", "--duration: 1s (expected: 15s..1h)\n"));
        assertThat(Run.of("demo", "--rate", "0")).isEqualTo(new Run(2, "", "--rate: 0 (expected: 50..5000)\n"));
        assertThat(Run.of("demo", "--port", "65536")).isEqualTo(new Run(2, "", "--port: 65536 (expected: 0..65535)\n"));
        assertThat(Run.of("demo", "delivery", "--duration", "1s"))
                .isEqualTo(new Run(2, "", "--duration: 1s (expected: 5s..10m)\n"));
        assertThat(Run.of("demo", "--duration", "soon").exitCode()).isEqualTo(2);
    }
}
