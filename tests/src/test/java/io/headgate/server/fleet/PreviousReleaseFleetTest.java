package io.headgate.server.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.QuickJava;
import io.headgate.server.testing.RunningStore;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.PackedClassPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades the nodes of a real fleet and store of release 0.4.0, whose configuration has an open door. */
@Tag("system-fleet")
@Tag("exhaustive")
@EnabledIfSystemProperty(named = "headgate.previous", matches = ".+")
final class PreviousReleaseFleetTest {
    private final String endpoint = "127.0.0.1:" + FreePorts.next();
    private final List<ProcessHandle> processes = new ArrayList<>();

    @TempDir
    private Path directory = Path.of("");

    @AfterEach
    void stop() {
        processes.forEach(ProcessHandle::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }

    @Test
    void theStepIsFoundAndTakenWhileThePreviousReleaseServes() throws Exception {
        start(
                "store",
                List.of(
                        "store",
                        "serve",
                        "--data",
                        directory.resolve("store").toString(),
                        "--listen-client",
                        "http://" + endpoint,
                        "--listen-peer",
                        "http://127.0.0.1:" + FreePorts.next()));
        applyWithPreviousRelease("");
        var first = new OpenDoorNode(directory, "first", endpoint);
        var second = new OpenDoorNode(directory, "second", endpoint);
        ProcessHandle firstProcess = start("first", first.arguments());
        ProcessHandle secondProcess = start("second", second.arguments());
        assertThat(first.statuses()).isEqualTo("200 200");

        Path exported = Files.writeString(
                directory.resolve("exported.yaml"),
                RunningStore.headgate("get", "--endpoints", endpoint).out());
        assertNamesTheStep(RunningStore.headgate("check", "--shared", exported.toString()));
        assertNamesTheStep(handOver(firstProcess));
        assertNamesTheStep(RunningStore.headgate("check", first.nodeFile(), "--data", first.data()));
        assertThat(first.statuses()).isEqualTo("200 200");

        secondProcess.destroy();
        secondProcess.onExit().join();
        try (var restarted = new NodeProcess(second.directory(), Map.of(), second.arguments())) {
            restarted.await("ready: ");
            assertThat(second.statuses()).isEqualTo("503 200");

            applyWithPreviousRelease("listeners: [web, secure],");
            assertThat(second.statuses()).isEqualTo("200 200");
            Run handover = handOver(firstProcess);
            assertThat(handover).returns(0, Run::exitCode);
            processes.add(NodeProcess.successor(handover.out()));
            firstProcess.onExit().join();
            assertThat(first.statuses()).isEqualTo("200 200");
        }
    }

    private static void assertNamesTheStep(Run run) {
        assertThat(run).returns(1, Run::exitCode);
        assertThat(run.err()).contains("listeners: [secure]", "listeners: [secure, web]");
    }

    private static Run handOver(ProcessHandle process) {
        return RunningStore.headgate("handover", "--no-warm-up", Long.toString(process.pid()));
    }

    private void applyWithPreviousRelease(String keys) throws Exception {
        Path file = Files.writeString(directory.resolve("front.yaml"), OpenDoorNode.configuration(keys));
        Process apply = previousRelease("apply", List.of("apply", file.toString(), "--endpoints", endpoint));
        assertThat(apply.waitFor()).as(() -> log("apply")).isZero();
    }

    private ProcessHandle start(String name, List<String> arguments) throws Exception {
        Process process = previousRelease(name, arguments);
        Await.until(Duration.ofMinutes(3), () -> log(name), () -> log(name).contains("ready: "));
        return process.toHandle();
    }

    /** Its launcher starts the current release, as after the installation of a new package. */
    private Process previousRelease(String name, List<String> arguments) throws IOException {
        Path launcher = directory.resolve("launcher");
        if (Files.notExists(launcher)) {
            String current = QuickJava.headgate(List.of("-cp", PackedClassPath.get())).stream()
                    .collect(Collectors.joining("' '", "'", "'"));
            Files.writeString(launcher, "#!/bin/sh\nexec " + current + " \"$@\"\n");
            Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        }
        String jars =
                Path.of(System.getProperty("headgate.previous")).toAbsolutePath() + "/server/target/headgate/lib/*";
        var builder = new ProcessBuilder(QuickJava.uncached(
                        List.of("-cp", jars, "-Dheadgate.launcher=" + launcher), arguments.toArray(String[]::new)))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".log").toFile());
        builder.environment().put("XDG_RUNTIME_DIR", directory.toString());
        Process process = builder.start();
        processes.add(process.toHandle());
        return process;
    }

    private String log(String name) {
        try {
            return Files.readString(directory.resolve(name + ".log"));
        } catch (IOException e) {
            return e.toString();
        }
    }
}
