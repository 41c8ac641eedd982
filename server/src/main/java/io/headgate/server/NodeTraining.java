package io.headgate.server;

import io.headgate.configuration.objects.ConfigFiles;
import io.headgate.configuration.objects.ConfigObjects;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.configuration.yaml.YamlReader;
import io.headgate.fleet.config.ConfigEditor;
import io.headgate.fleet.config.ConfigEditor.Attribution;
import io.headgate.fleet.config.ConfigEditor.EditRequest;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.StoreEndpoint;
import io.headgate.process.Signals;
import io.headgate.store.Store;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/**
 * The shared-configuration part of the AOT training run: a node hosts and follows a store while one route changes
 * repeatedly. It then runs SQL queries, because SQL is loaded lazily and the first query would otherwise wait for a
 * thousand classes.
 */
final class NodeTraining {
    /** Every twentieth revision is tidied up after. */
    private static final int CHANGES = 25;

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** What people begin with, and what psql and drivers ask for them. */
    private static final List<String> QUESTIONS = List.of(
            "select version(), current_database()",
            "select node, state from nodes order by node",
            "select p.node, p.name, count(e.id) as endpoints from pools p left join endpoints e on e.pool = p.name"
                    + " and e.node = p.node group by p.node, p.name having count(e.id) > 0 limit 5",
            "select client, reason, sum(requests) from refused_requests where minute > now() - interval '5 minutes'"
                    + " group by client, reason",
            "select n.nspname, c.relname, pg_catalog.pg_get_userbyid(c.relowner) from pg_catalog.pg_class c left join"
                    + " pg_catalog.pg_namespace n on n.oid = c.relnamespace where c.relkind in ('r', 'v')"
                    + " and pg_catalog.pg_table_is_visible(c.oid) order by 1, 2");

    private NodeTraining() {}

    /** Runs it. The folder is left with what the node wrote. */
    static void run(Path folder) throws Exception {
        int web = TrainingPorts.next();
        String client = "127.0.0.1:" + TrainingPorts.next();
        String sql = "127.0.0.1:" + TrainingPorts.next();
        Path file =
                Files.writeString(folder.resolve("node.yaml"), """
            node: { name: train }
            member: { client: "http://%s", peer: "http://127.0.0.1:%d" }
            store: {}
            sql: { bind: "%s" }
            listeners: { web: { bind: "127.0.0.1:%d" } }
            """.formatted(client, TrainingPorts.next(), sql, web));
        String data = folder.resolve("node").toString();
        var running = new FutureTask<>(
                () -> Main.commandLine().execute("run", file.toString(), "--workers", "1", "--data", data));
        Thread.ofPlatform().name("train-node").start(running);
        var access =
                new StoreConnectionSettings(List.of(StoreEndpoint.parse(client).orElseThrow()), null);
        try (Store store = access.connect(PATIENCE)) {
            var shared = new ConfigRepository(store);
            var editor = new ConfigEditor(shared, ConfigFiles.elsewhere(folder));
            for (int i = 0; i < CHANGES; i++) {
                apply(editor, "change " + i);
                TrainCommand.awaitAnswer(running, web, "change " + i);
                shared.tidy(shared.newest());
            }
        }
        ask(sql);
        Signals.raise("TERM");
        int exitCode = running.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        if (exitCode != CommandLine.ExitCode.OK) {
            throw new IOException("run " + file + ": exit code " + exitCode + " (expected: 0)");
        }
    }

    private static void apply(ConfigEditor editor, String body) {
        var objects = (Mapping)
                Objects.requireNonNull(YamlReader.read("change", """
            listeners: { web: { bind: "127.0.0.1:80" } }
            hosts: { "*": { routes: [{ respond: { status: 200, body: "%s" } }] } }
            """.formatted(body), new ProblemCollector()));
        editor.apply(
                new EditRequest(ConfigObjects.split(objects), Set.of(), /* isWhole= */ false, null, /* force= */ false),
                new Attribution("", "train", body));
    }

    private static void ask(String address) throws IOException {
        String patience = PATIENCE.toSeconds() + "s";
        List<String> words =
                new ArrayList<>(List.of("sql", "--endpoints", address, "-u", "train", "--timeout", patience));
        QUESTIONS.forEach(question -> words.addAll(List.of("-c", question)));
        var problems = new StringWriter();
        int exitCode = Main.commandLine()
                .setOut(new PrintWriter(Writer.nullWriter()))
                .setErr(new PrintWriter(problems))
                .execute(words.toArray(String[]::new));
        if (exitCode != CommandLine.ExitCode.OK) {
            throw new IOException("sql: exit code " + exitCode + " (expected: 0): " + problems);
        }
    }
}
