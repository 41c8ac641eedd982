package io.headgate.configuration.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.read.ConfigCache;
import io.headgate.configuration.read.ReferencedFiles;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.configuration.yaml.YamlNode.Member;
import io.headgate.configuration.yaml.YamlReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a node uses files from an allowed directory only, whichever paths appear in a configuration that others
 * can change.
 */
class AllowedDirectoriesTest {
    private static final String OUTSIDE =
            " is outside the directories that node.files allows on this node (expected: a file in ";
    private static final String FRONT = """
            listeners: { web: { bind: "127.0.0.1:80" } }
            hosts: { "*": { routes: [{ respond: { status: 200 } }] } }
            """;

    @TempDir
    Path folder;

    @BeforeEach
    void make() throws IOException {
        Path shared = Files.createDirectory(folder.resolve("shared"));
        Files.createDirectory(shared.resolve("logs"));
        Files.createDirectories(folder.resolve("private"));
        Files.writeString(folder.resolve("private/ca.pem"), "");
        Files.createSymbolicLink(shared.resolve("out"), folder.resolve("private"));
        Files.createSymbolicLink(shared.resolve("new"), folder.resolve("private/new"));
        Files.createSymbolicLink(shared.resolve("in"), shared.resolve("logs"));
    }

    private ConfigResult read(Mapping root) {
        var files = new ReferencedFiles(folder, Instant.now(), _ -> {}, new ConfigCache());
        return ConfigReader.read(
                root, files.within(new AllowedDirectories(List.of(folder.resolve("shared")), "node.yaml")));
    }

    private static Mapping document(String name, String text) {
        return (Mapping) Objects.requireNonNull(YamlReader.read(name, text, new ProblemCollector()));
    }

    private String logsTo(String path) {
        return FRONT + "access-log: { path: '" + path.replace("FOLDER", folder.toString()) + "' }";
    }

    @ParameterizedTest
    @ValueSource(strings = {"shared/a.log", "FOLDER/shared/a.log", "shared/../shared/logs/a.log", "shared/in/a.log"})
    void whatIsInTheFolderIsTaken(String path) {
        assertThat(read(document("revision 1", logsTo(path)))).isInstanceOf(ConfigResult.Valid.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a.log",
                "FOLDER/a.log",
                "/etc/a.log",
                "shared/../a.log",
                "shared/../private/a.log",
                "shared/out/a.log",
                "shared/new",
                "sharedness",
                "shared",
            })
    void whatLeadsOutOfItIsRefusedWithItsPlace(String path) {
        assertThat(read(document("revision 1", logsTo(path))))
                .isInstanceOfSatisfying(
                        ConfigResult.Invalid.class,
                        invalid -> assertThat(invalid.problems())
                                .singleElement()
                                .asString()
                                .startsWith("revision 1:3:21 access-log.path: ")
                                .endsWith(OUTSIDE + folder.resolve("shared") + ")"));
    }

    /** Each way in which a configuration names a file. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "admin: { bind: '127.0.0.1:1', cert: private/ca.pem } | admin.cert",
                "admin: { bind: '127.0.0.1:1', cert: shared/a.pem, key: private/ca.pem } | admin.key",
                "pools: { a: { tls: { ca: private/ca.pem }, endpoints: ['127.0.0.1:1'] } } | pools.a.tls.ca",
                "dns: { bind: ['127.0.0.1:53'], zones: { a.example: { file: private/ca.pem } } }"
                        + " | zones.a.example.file",
                "dns: { bind: ['127.0.0.1:53'], maps: { m: { file: private/ca.pem } }, zones: {} } | dns.maps.m.file",
                "dns: { bind: ['127.0.0.1:53'], maps: { m: { database: private/ca.pem } }, zones: {} }"
                        + " | dns.maps.m.database",
            })
    void nothingElseIsEvenOpened(String part, String key) {
        assertThat(read(document("revision 1", FRONT + part)))
                .isInstanceOfSatisfying(
                        ConfigResult.Invalid.class,
                        invalid -> assertThat(invalid.problems())
                                .anySatisfy(problem -> assertThat(problem.toString())
                                        .contains(key + ": " + folder.resolve("private/ca.pem") + OUTSIDE)));
    }

    private ConfigResult scaledBy(String program, @Nullable AllowedDirectories bounds) {
        var files = new ReferencedFiles(folder, Instant.now(), _ -> {}, new ConfigCache()).within(bounds);
        return ConfigReader.read(document("revision 1", """
                listeners: { web: { bind: "127.0.0.1:80" } }
                hosts: { "*": { routes: [{ pool: api }] } }
                pools: { api: { endpoints: ["127.0.0.1:81"] } }
                scaling:
                  api: { pool: api, max-replicas: 2, replica: { requests: 9 }, actuator: { exec: { command: [%s] } } }
                """.formatted(program)), files);
    }

    @Test
    void checkCommandsRunFromTheseDirectoriesOnly() throws IOException {
        var executable = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
        Files.createFile(folder.resolve("shared/check"), executable);
        Files.createFile(folder.resolve("private/check"), executable);
        String pool = FRONT + "pools: { a: { health: { command: [%s] }, endpoints: ['127.0.0.1:81'] } }";
        Mapping allowed = document("revision 1", pool.formatted("shared/check"));
        assertThat(read(allowed)).isInstanceOf(ConfigResult.Valid.class);
        for (String program : List.of("private/check", "shared/out/check", "/bin/true", "check")) {
            assertThat(read(document("revision 1", pool.formatted(program))))
                    .asString()
                    .contains(OUTSIDE);
        }
        var withoutList = new ReferencedFiles(folder, Instant.now(), _ -> {}, new ConfigCache()).within(null);
        assertThat(ConfigReader.read(allowed, withoutList))
                .asString()
                .contains("does not allow the shared configuration to run");
    }

    /** Whoever may change the configuration could run anything on every node otherwise. */
    @Test
    void programsAreRunFromTheseFoldersOnly() throws IOException {
        Path program = Files.createFile(
                folder.resolve("shared/machines"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
        var bounds = new AllowedDirectories(List.of(folder.resolve("shared")), "node.yaml");
        assertThat(scaledBy(program.toString(), bounds)).isInstanceOf(ConfigResult.Valid.class);
        assertThat(scaledBy("sh", bounds)).asString().contains(folder.resolve("sh") + OUTSIDE);
        assertThat(scaledBy(program.toString(), null))
                .asString()
                .contains("Add the program's directory to node.files in the node file");
        assertThat(scaledBy("sh", null))
                .asString()
                .contains("Add the program's directory to node.files in the node file");
    }

    /** They stand among the shared ones when they are read. */
    @Test
    void whatTheNodesOwnFileNamesIsItsOwn() {
        Mapping shared = document("revision 1", FRONT);
        Member own = document("node.yaml", "access-log: { path: private/a.log }")
                .members()
                .get("access-log");
        var all = new LinkedHashMap<>(shared.members());
        all.put("access-log", Objects.requireNonNull(own));
        assertThat(read(new Mapping(shared.at(), all))).isInstanceOf(ConfigResult.Valid.class);
    }

    @Test
    void aListedFileAllowsOnlyItself(@TempDir Path etc) throws IOException {
        Path file = Files.createFile(etc.resolve("shop.pem"));
        Path shared = Files.createDirectory(etc.resolve("shared"));
        var allowed = new AllowedDirectories(List.of(file, shared), "node.yaml");
        var at = SourcePosition.wholeFile("revision 1");

        assertThat(allowed.hold(file, at)).isTrue();
        assertThat(allowed.hold(etc.resolve("shop.pem.key"), at)).isFalse();
        assertThat(allowed.hold(etc, at)).isFalse();
        assertThat(allowed.hold(shared, at)).isFalse();
    }
}
