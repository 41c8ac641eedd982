package io.headgate.configuration.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.HealthCheckConfig;
import io.headgate.configuration.read.ConfigCache;
import io.headgate.configuration.read.ReferencedFiles;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which programs a shared configuration may run as health checks. */
final class HealthCommandRightsTest {
    @TempDir
    private Path directory;

    private ConfigResult checkedBy(String program, @Nullable AllowedDirectories allowed) {
        var files = new ReferencedFiles(directory, Instant.now(), _ -> {}, new ConfigCache()).within(allowed);
        var root = YamlReader.read("revision 1", """
                listeners: { db: { bind: "127.0.0.1:5432", protocol: tcp, pool: db } }
                pools: { db: { health: { command: [%s, -c] }, endpoints: ["127.0.0.1:81"] } }
                """.formatted(program), new ProblemCollector());
        return ConfigReader.read(Objects.requireNonNull(root), files);
    }

    @Test
    void aSharedConfigurationRunsChecksOnlyFromNodeFiles() {
        var allowed = new AllowedDirectories(List.of(directory), "node.yaml");

        assertThat(checkedBy("/bin/sh", allowed)).asString().contains("outside the directories that node.files allows");
        assertThat(checkedBy("sh", allowed)).asString().contains("is not an executable file");
        assertThat(checkedBy("sh", null)).asString().contains("Add the program's directory to node.files");
    }

    @Test
    void anAllowedProgramIsNotLookedUpInThePath() throws IOException {
        Path program = Files.createFile(
                directory.resolve("sh"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));

        var valid = (ConfigResult.Valid) checkedBy("sh", new AllowedDirectories(List.of(directory), "node.yaml"));

        assertThat(valid.configuration().pools().getFirst().health())
                .isInstanceOfSatisfying(
                        HealthCheckConfig.Command.class,
                        command -> assertThat(command.words()).containsExactly(program.toString(), "-c"));
    }
}
