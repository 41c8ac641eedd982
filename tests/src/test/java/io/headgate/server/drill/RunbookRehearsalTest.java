package io.headgate.server.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.Json;
import io.headgate.failover.postgres.PostgresPair;
import io.headgate.process.SelfCommand;
import io.headgate.sandbox.Sandbox;
import io.headgate.sandbox.model.UnixAccount;
import io.headgate.server.testing.RunningStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests a rehearsal that runs the plan's steps against a primary and a standby made from the copy. */
@Tag("system-drill")
class RunbookRehearsalTest {
    @TempDir
    private Path directory;

    @Test
    void databaseAndTrafficStepsRunAndCommandsOnlyInTheirRehearsalForm() throws Exception {
        Assumptions.assumeTrue(Sandbox.missing().isEmpty(), "this machine cannot create a sandbox");
        try (PostgresPair pair = PostgresPair.start();
                var store = RunningStore.in(directory.resolve("store"))) {
            Path front = Files.writeString(directory.resolve("front.yaml"), """
                    sites: { east: { addresses: ["10.0.1.5"] }, west: { addresses: ["10.1.1.5"] } }
                    listeners: { web: { bind: "0.0.0.0:8080" } }
                    hosts: { shop.example.com: { routes: [{ respond: { body: hello } }] } }
                    """);
            assertThat(RunningStore.headgate("apply", front.toString(), "--endpoints", store.endpoint)
                            .exitCode())
                    .isZero();
            Map<String, Object> postgres = DatabaseDrill.postgres(pair);
            if (!pair.machine().by().isEmpty()) {
                postgres.put("copies", Map.of("user", "nobody"));
            }
            Path production = directory.resolve("production");
            String write =
                    "PGPASSWORD=$(cat $0) psql -h 127.0.0.1 -p $1 -U keeper -d postgres -c \"CREATE TABLE jobs ()\"";
            Path plan = Files.writeString(directory.resolve("plan.yaml"), """
                    from: east
                    to: west
                    rehearse-steps: true
                    services: { shop: { hosts: [shop.example.com] } }
                    journeys: { look: [{ get: "http://shop.example.com:8080/", expect: { body: hello } }] }
                    stores: { orders: { postgres: %s } }
                    steps:
                      stop-jobs: { command: [touch, %s], undo: nothing }
                      fence: { fence: orders, requires: { lag: { orders: 1m } } }
                      promote: { promote: orders, ensures: { journeys: [look] } }
                      move: { shift: 100%% }
                      start-jobs: { command: ["false"], undo: nothing, rehearse: [sh, -c, '%s', %s, "%d"] }
                      rejoin: { rejoin: orders }
                    """.formatted(
                            Json.line(postgres),
                            production,
                            write,
                            pair.login().password(),
                            pair.server("west").port()));

            RunningStore.Run run = RunningStore.headgate(
                    "drill",
                    "rehearse",
                    plan.toString(),
                    "--endpoints",
                    store.endpoint,
                    "--folder",
                    pair.copies().toString(),
                    "-o",
                    "json");

            assertThat(run.exitCode()).as(run.toString()).isZero();
            JsonNode report = new JsonMapper().readTree(run.out());
            assertThat(report.path("parts").values())
                    .extracting(part -> part.path("step").asString() + " "
                            + part.path("result").asString())
                    .containsExactly(
                            "stop-jobs not-run",
                            "fence done",
                            "promote done",
                            "move done",
                            "start-jobs done",
                            "rejoin done");
            assertThat(production).doesNotExist();
            try (Connection east = pair.connect("east");
                    Connection west = pair.connect("west")) {
                assertThat(PostgresPair.column(east, "SELECT pg_is_in_recovery() OR to_regclass('jobs') IS NOT NULL"))
                        .containsExactly("f");
                assertThat(PostgresPair.column(west, "SELECT pg_is_in_recovery()"))
                        .containsExactly("t");
            }
            assertThat(pair.copies().resolve("copies")).isEmptyDirectory();
        }
    }

    @Test
    @Tag("exhaustive")
    void rootNeedsNoFolderOptionAndItsHomeStaysPrivate() throws Exception {
        Assumptions.assumeTrue(UnixAccount.isRoot() && Sandbox.missing().isEmpty(), "needs root and a sandbox");
        var onlyOwner = PosixFilePermissions.fromString("rwx------");
        Path home = Files.createDirectory(directory.resolve("home"), PosixFilePermissions.asFileAttribute(onlyOwner));
        Path lib = Files.createDirectory(directory.resolve("lib"));
        Files.setPosixFilePermissions(lib, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (PostgresPair pair = PostgresPair.start()) {
            Map<String, Object> postgres = DatabaseDrill.postgres(pair);
            postgres.put("copies", Map.of("user", "nobody"));
            new DatabaseDrill(directory, Map.of("postgres", postgres))
                    .steps("fence: { fence: orders }", "promote: { promote: orders }");
            Path plan = Files.writeString(
                    directory.resolve("plan.yaml"), "rehearse-steps: true\n", StandardOpenOption.APPEND);
            Files.writeString(directory.resolve("front.yaml"), """
                    sites: { east: { addresses: ["10.0.1.5"] }, west: { addresses: ["10.1.1.5"] } }
                    listeners: { web: { bind: "0.0.0.0:8080" } }
                    hosts: { "*": { routes: [{ respond: { body: hello } }] } }
                    """);
            // A mount namespace keeps the machine's /var/lib untouched.
            List<String> command = new ArrayList<>(List.of(
                    "unshare", "--mount", "sh", "-c", "mount --bind \"$0\" /var/lib && exec \"$@\"", lib.toString()));
            command.addAll(SelfCommand.words());
            command.addAll(List.of("drill", "rehearse", plan.toString()));
            var builder = new ProcessBuilder(command).redirectErrorStream(true);
            builder.environment().put("XDG_STATE_HOME", home.toString());

            Process rehearsal = builder.start();
            String output = new String(rehearsal.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(rehearsal.waitFor()).as(output).isZero();
            assertThat(lib.resolve("headgate-drills/copies")).isEmptyDirectory();
            assertThat(Files.getPosixFilePermissions(home)).isEqualTo(onlyOwner);
        }
    }
}
