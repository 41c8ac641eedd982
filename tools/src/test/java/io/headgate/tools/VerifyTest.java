package io.headgate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.tools.Checkout.Output;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the result of a {@code verify} run in a checkout whose Maven and installer are stubs. Maven itself ignores
 * failed tests.
 */
@Tag("slow")
class VerifyTest {
    private static final String REPORT = """
            case "$*" in *-Pquick*) build=quick ;; *) build=checked ;; esac
            mkdir -p a/target/$build/surefire-reports
            cat >a/target/$build/surefire-reports/TEST-a.ATest.xml <<END
            <testsuite name="a.ATest" time="1"><testcase classname="a.ATest" name="one">%s</testcase></testsuite>
            END
            """;
    private static final String PASSES = REPORT.formatted("");

    @TempDir
    private Path root = Path.of("");

    private String ci = "";

    private Path write(String path, String content) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        return Files.writeString(root.resolve(path), content);
    }

    private void script(String path, String commands) throws IOException {
        Files.setPosixFilePermissions(
                write(path, "#!/bin/sh\n" + commands + "\n"), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private void installer(String install) throws IOException {
        script("tools/counterparts", "if [ $1 = path ]; then echo \"$PATH\"; else " + install + "; fi");
    }

    @BeforeEach
    void writeCheckout() throws IOException {
        write("pom.xml", "<module>a</module><module>server</module>");
        write("a/pom.xml", "<artifactId>headgate-a</artifactId>");
        write("server/pom.xml", "<artifactId>headgate-server</artifactId>");
        write("tools/subjects", "");
        installer("exit 0");
    }

    /** Starts {@code ./verify -pl a} with these commands in place of Maven. */
    private Process start(String maven, String... arguments) throws IOException {
        script("mvnw", maven);
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Verify.class.getName(), "-pl", "a"));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command).directory(root.toFile()).redirectErrorStream(true);
        builder.environment().put("CI", ci);
        return builder.start();
    }

    private Output verify(String maven, String... arguments) throws IOException, InterruptedException {
        Process process = start(maven, arguments);
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Output(process.waitFor(), text);
    }

    private static void assertFails(Output output, String reason) {
        assertThat(output.text()).contains(reason);
        assertThat(output.exitCode()).isEqualTo(1);
    }

    @Test
    void aRunPassesWithItsTotalsAsTheLastLine() throws Exception {
        Output output = verify(PASSES);

        assertThat(output.text()).endsWith("\n1 passed, 0 failed, 0 skipped\n");
        assertThat(output.exitCode()).isZero();
    }

    @Test
    void aFailedTestFailsTheRunAlthoughMavenSucceeds() throws Exception {
        assertFails(verify(REPORT.formatted("<failure message=\"wrong\"/>")), "failed: a.ATest.one: wrong");
    }

    @Test
    void aFailedBuildFailsTheRunAlthoughTheReportedTestsPassed() throws Exception {
        assertFails(verify(PASSES + "exit 1"), "the build failed");
    }

    @Test
    void skipQuickTestsTheQuickBuildAndFailsWithTheChecksBesideIt() throws Exception {
        String maven = "case \"$*\" in *-Pchecks*test-compile) exit %d ;; esac\n" + PASSES;

        assertThat(verify(maven.formatted(0), "--full", "--skip-quick").exitCode())
                .isZero();
        assertThat(root.resolve("a/target/quick/surefire-reports")).isNotEmptyDirectory();
        assertFails(verify(maven.formatted(1), "--full", "--skip-quick"), "the checks failed");
    }

    @Test
    void theReportsOfAnEarlierRunDoNotCount() throws Exception {
        assertThat(verify(PASSES).exitCode()).isZero();

        assertFails(verify("exit 0"), "no test ran");
    }

    @Test
    void aMistypedTestFailsTheRunBesideOneThatPasses() throws Exception {
        assertFails(verify(PASSES, "-Dtest=ATest,BTset"), "no test of BTset ran");
    }

    @Test
    void aMissingCoverageReportFailsAll() throws Exception {
        assertFails(verify(PASSES, "--all"), "FAILED: JaCoCo could not write");
    }

    @Test
    void aMissingProgramSkipsItsTestsExceptInContinuousIntegration() throws Exception {
        installer("echo etcd; exit 1");

        Output local = verify(PASSES + "echo \"skip $HEADGATE_SKIP_MISSING\"", "--full");
        assertThat(local.text()).contains("skip etcd\n", "was skipped: etcd", "--install");
        assertThat(local.exitCode()).isZero();

        ci = "true";
        assertFails(verify(PASSES, "--full"), "a missing program is a failure: etcd");
    }

    @Test
    void onlyInstallAsksForSystemPackagesAndTheQuickLevelAsksForNothing() throws Exception {
        installer("echo \"counterparts $1\" >&2");

        assertThat(verify(PASSES + "echo \"$@\"").text())
                .contains("-Dtests.path=" + System.getProperty("java.home") + "/bin ", "Use --full")
                .doesNotContain("counterparts");
        assertThat(verify(PASSES, "--full").text()).contains("counterparts fetch");
        assertThat(verify(PASSES, "--full", "--install").text()).contains("counterparts install");
    }

    @Test
    void aResumedRunKeepsItsSeedAndRepeatsAllButThePassedClasses() throws Exception {
        for (String name : List.of("ATest", "FailedTest", "SkippedTest", "PartTest", "UnreachedTest")) {
            write("a/src/test/java/a/" + name + ".java", "");
        }
        assertThat(verify(PASSES, "--resume").text()).contains("no run of this level");
        String failed = REPORT.formatted("<failure/>").replace("ATest", "FailedTest");
        String skipped = REPORT.formatted("<skipped/>").replace("ATest", "SkippedTest");
        String part = PASSES.replace("ATest\" name", "ATest[1]\" name").replace("ATest", "PartTest");
        verify(PASSES + failed + skipped + part + "echo $HEGEL_SEED >first; exit 1", "--seed=new");
        assertThat(verify(PASSES, "--resume").text()).contains("which was: ./verify -pl a --seed=new");

        Output resumed =
                verify(PASSES.replace("ATest", "FailedTest") + "echo $HEGEL_SEED >second", "--seed=new", "--resume");

        assertThat(resumed.text()).endsWith("\n2 passed, 0 failed, 0 skipped\n");
        assertThat(root.resolve("second")).hasSameTextualContentAs(root.resolve("first"));
        assertThat(Files.readAllLines(root.resolve("target/quick/selected-tests.txt")))
                .contains("a/FailedTest.java", "a/SkippedTest.java", "a/PartTest.java", "a/UnreachedTest.java")
                .doesNotContain("a/ATest.java");
    }

    @Test
    void allRepeatsProxyTestsWithEachNumberOfWorkersAndResumesTheFailedOne() throws Exception {
        write("a/src/test/java/a/ATest.java", "%s.orElse(1)".formatted("TestWorkers"));
        String maven = "case \"$*\" in *workers=1*Suffix=workers-1*)\n%s;; *workers=32*Suffix=workers-32*)\n%s;; esac"
                .formatted(
                        PASSES.replace("ATest", "ATest-workers-1"),
                        REPORT.formatted("<failure/>").replace("ATest", "ATest-workers-32"));

        assertThat(verify(maven, "--all").text()).contains("failed: a.ATest-workers-32", "1 passed, 1 failed");
        assertThat(verify(maven, "--all", "--resume").text())
                .contains("workers=32")
                .doesNotContain("workers=1");
    }

    @Test
    void terminatingTheRunTerminatesMavensChildren() throws Exception {
        Process verify = start("tail -f /dev/null >/dev/null 2>&1 & echo \"child $!\"; wait");
        BufferedReader output = verify.inputReader();
        String line = "";
        while (!line.startsWith("child ")) {
            line = Objects.requireNonNull(output.readLine());
        }
        ProcessHandle child = ProcessHandle.of(Long.parseLong(line.substring("child ".length())))
                .orElseThrow();
        try {
            verify.destroy();
            assertThat(child.onExit()).succeedsWithin(1, TimeUnit.MINUTES);
        } finally {
            child.destroyForcibly();
        }
    }
}
