package io.headgate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.Main;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that only a claims file with objects loads the CEL library. {@code UnusedFeaturesTest} covers a node. */
@Tag("system-node")
final class ExpressionLoadingTest {
    private static final String CEL = "org.projectnessie.cel.";

    @TempDir
    private Path directory = Path.of("");

    @Test
    void onlyAFileThatDefinesAnObjectLoadsCel() throws Exception {
        Path defined = Files.writeString(directory.resolve("defined.yaml"), """
                objects: { one: { state: { x: 1 }, operations: { read: { result: x } } } }
                claims: { one: { piece: one } }
                """);

        assertThat(classesOf("--help")).noneMatch(name -> name.startsWith(CEL));
        assertThat(classesOf("coordination", "check", "../docs/examples/claims.yaml"))
                .noneMatch(name -> name.startsWith(CEL));
        assertThat(classesOf("coordination", "check", defined.toString())).anyMatch(name -> name.startsWith(CEL));
    }

    private List<String> classesOf(String... arguments) throws Exception {
        Path log = Files.createTempDirectory(directory, "run").resolve("classes");
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xlog:class+load:file=" + log + ":none",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        assertThat(process.inputReader().lines().toList()).isNotEmpty();
        assertThat(process.waitFor()).isZero();
        return Files.readAllLines(log);
    }
}
