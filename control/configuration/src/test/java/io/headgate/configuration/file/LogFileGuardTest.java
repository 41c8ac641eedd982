package io.headgate.configuration.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which files and sockets the access logs of a shared configuration may write to. */
class LogFileGuardTest {
    @TempDir
    Path folder;

    @BeforeEach
    void createFiles() throws IOException {
        Path shared = Files.createDirectory(folder.resolve("shared"));
        Files.writeString(shared.resolve("users.log"), "ada:{PLAIN}secret\n");
        Files.createFile(shared.resolve("ca.pem"));
        Files.createSymbolicLink(shared.resolve("link.log"), shared.resolve("ca.pem"));
        Files.createFile(
                shared.resolve("check.log"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    private ConfigResult read(String name, String log, boolean hasNodeFiles) {
        var policy = new ExposurePolicy(
                new AllowedDirectories(List.of(folder.resolve("run")), "node.yaml"),
                List.of(folder.resolve("shared/data")),
                List.of(folder.resolve("shared/node-key.log")),
                folder.resolve("node.yaml"));
        var files = new ReferencedFiles(folder, Instant.now(), _ -> {}, new ConfigCache())
                .within(hasNodeFiles ? new AllowedDirectories(List.of(folder.resolve("shared")), "node.yaml") : null)
                .exposing(policy);
        String yaml = """
                listeners: { web: { bind: "127.0.0.1:80" } }
                authenticators: { staff: { basic: { file: shared/users.log } } }
                hosts: { "*": { routes: [{ auth: staff, respond: { status: 200 }, access-log: { %s } }] } }
                """.formatted(log);
        return ConfigReader.read(Objects.requireNonNull(YamlReader.read(name, yaml, new ProblemCollector())), files);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "path: shared/a.log, format: combined | true",
                "path: shared/new/access_log, format: { template: x } | true",
                "path: anywhere | false",
                "path: '-', format: combined | false",
                "path: '-', format: caddy | false",
                "syslog: { address: 'unix:run/log' } | false",
            })
    void logsAreAccepted(String log, boolean hasNodeFiles) {
        assertThat(read("revision 1", log, hasNodeFiles)).isInstanceOf(ConfigResult.Valid.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "path: a.log, format: combined | true | outside the directories that node.files allows",
                "path: a.log, format: { template: x } | false | Add the log's directory to node.files",
                "path: a.log, format: caddy | false | Add the log's directory to node.files",
                "path: shared/ca.pem, format: { template: x } | true | a name that ends in .log",
                "path: shared/link.log, format: { template: x } | true | a name that ends in .log",
                "path: shared/data/a.log, format: common | true | inside a data directory",
                "path: shared/check.log | true | is executable",
                "path: shared/users.log | true | a file that the node reads",
                "path: shared/node-key.log | true | a file that the node reads",
                "path: node.yaml | false | a file that the node reads",
                "syslog: { address: 'unix:shared/log' } | true | outside the directories that node.expose allows",
            })
    void otherFilesAreRejected(String log, boolean hasNodeFiles, String message) {
        assertThat(read("revision 1", log, hasNodeFiles))
                .isInstanceOf(ConfigResult.Invalid.class)
                .asString()
                .contains(message);
    }

    @Test
    void theNodeFileMayLogAnywhere() {
        assertThat(read("node.yaml", "path: requests, format: combined", /* hasNodeFiles= */ false))
                .isInstanceOf(ConfigResult.Valid.class);
    }
}
