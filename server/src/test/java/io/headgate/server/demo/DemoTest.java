package io.headgate.server.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.Main;
import io.headgate.server.testing.QuickJava;
import io.headgate.testkit.Await;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the whole demo with real processes, sockets and health checks, and a site that actually stops. */
@Tag("system-node")
class DemoTest {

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
    void aSiteIsCutOffAndComesBackAndOnlyItsOwnClientsNoticeIt() {
        Run run = Run.of("demo", "--duration", "15s", "--rate", "100", "--port", "0");

        assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
        assertThat(run.out())
                .doesNotContain("UNEXPECTED")
                .as("without control characters")
                .doesNotContain("\u001b");
        assertThat(run.out())
                .containsSubsequence(
                        "  all up: ",
                        "  east-1 stopped: ",
                        "  east cut off: ",
                        "  changed without east: ",
                        "  east is back: ")
                .contains(
                        "DNS now sends clients of east to west",
                        "+ hosts/hello.demo.example",
                        "DNS now sends clients of east to east")
                .containsPattern("console  http://[0-9.:]+/console/ +\\(token: [0-9a-f-]+\\)")
                .as("later revisions are a drain of east, on a machine where its node takes long to start")
                .containsPattern("node east serves revision [2-9]")
                .containsPattern("[1-9][0-9]* TCP connections were reopened after their backend stopped");
    }

    /** Its nodes are not left behind by a demo that has no time to end them. */
    @Test
    void itsNodesEndWithItEvenIfItIsKilled() throws Exception {
        Process demo = new ProcessBuilder(QuickJava.headgate(
                        List.of("-cp", System.getProperty("java.class.path")), "demo", "--port", "0"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        List<ProcessHandle> nodes = new ArrayList<>();
        try {
            Await.until("three nodes run", () -> demo.children().count() == 3);
            demo.children().forEach(nodes::add);
        } finally {
            demo.destroyForcibly();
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
