package io.headgate.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.release.OtherMachine.Running;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a node hands over after a package manager has replaced the files of its Java runtime. */
@Tag("system-package")
final class JavaUpdateTest {
    /** Replaces each file of $2 with that of $1 under a new inode, as dpkg does. */
    private static final String UPDATE = "cp -R --remove-destination \"$1/.\" \"$2\"";

    @TempDir
    private Path directory = Path.of("");

    private final int port = FreePorts.next();
    private final List<ProcessHandle> processes = new ArrayList<>();

    @AfterEach
    void killTheNodes() {
        processes.forEach(ProcessHandle::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }

    @Test
    void aNodeHandsOverWhenTheSpawnHelperRejectsIt() throws Exception {
        Path home = unpack("*-linux-*.tar.gz");
        Running node = start(home, home.resolve("runtime"));

        Path helper = home.resolve("runtime/lib/jspawnhelper");
        Files.delete(helper);
        Files.copy(Path.of("/bin/false"), helper);

        handOver(node, home, home.resolve("runtime"));
    }

    @Test
    @Tag("exhaustive")
    void aNodeHandsOverToTheNextReleaseOfJava() throws Exception {
        Counterparts.require("java-before-update", "java-after-update");
        Path home = unpack("*-portable.tar.gz");
        Path java = Files.createDirectory(directory.resolve("java"));
        Shell.run("sh", "-c", UPDATE, "sh", javaHome("java-before-update"), java.toString())
                .ok();
        // The new process finds a cache that the old Java made.
        headgate(home, java, "--make-cache");
        String before = headgate(home, java, "version");
        Running node = start(home, java);

        Shell.run("sh", "-c", UPDATE, "sh", javaHome("java-after-update"), java.toString())
                .ok();
        assertThat(headgate(home, java, "version")).isNotEqualTo(before);

        handOver(node, home, java);
    }

    private static String javaHome(String program) throws IOException, InterruptedException {
        return find(
                "java\\.home = (.*)",
                Shell.run(program, "-XshowSettings:properties", "-version").ok());
    }

    private static String find(String regex, String text) {
        Matcher matcher = Pattern.compile(regex).matcher(text);
        assertThat(matcher.find()).as(regex + " in " + text).isTrue();
        return matcher.group(1);
    }

    private Path unpack(String glob) throws IOException, InterruptedException {
        Path home = Files.createDirectory(directory.resolve("headgate"));
        String archive = MadePackages.get().find(glob).toString();
        Shell.run("tar", "-xzf", archive, "--strip-components=1", "-C", home.toString())
                .ok();
        return home;
    }

    private Map<String, String> environment(Path java) {
        return Map.of(
                "HEADGATE_JAVA_HOME", java.toString(),
                "HEADGATE_OPTS", "-XX:TieredStopAtLevel=1",
                "RUNTIME_DIRECTORY", directory.toString());
    }

    private String headgate(Path home, Path java, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(home + "/bin/headgate"));
        command.addAll(List.of(arguments));
        return Shell.run(directory, environment(java), command).ok();
    }

    private Running start(Path home, Path java) throws IOException, InterruptedException {
        Path file = Files.writeString(directory.resolve("headgate.yaml"), """
                listeners: { web: { bind: "127.0.0.1:%d" } }
                hosts: { "*": { routes: [{ respond: { body: ok } }] } }
                """.formatted(port));
        Path log = directory.resolve("log");
        var builder = new ProcessBuilder(home + "/bin/headgate", "run", file.toString(), "--data", directory + "/data");
        builder.environment().putAll(environment(java));
        var node = new Running(
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
        processes.add(node.process().toHandle());
        node.awaitLine("ready:");
        return node;
    }

    private void handOver(Running node, Path home, Path java) throws IOException, InterruptedException {
        String output = headgate(
                home,
                java,
                "handover",
                "--no-warm-up",
                Long.toString(node.process().pid()));
        processes.add(ProcessHandle.of(Long.parseLong(find("process (\\d+) serves", output)))
                .orElseThrow());
        assertThat(node.awaitEnd()).as("exit code of the old process").isZero();
        try (var body = URI.create("http://127.0.0.1:" + port).toURL().openStream()) {
            assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8)).isEqualTo("ok");
        }
    }
}
