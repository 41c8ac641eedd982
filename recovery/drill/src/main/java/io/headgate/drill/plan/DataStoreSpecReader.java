package io.headgate.drill.plan;

import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.etcd.EtcdClientTls;
import io.headgate.etcd.EtcdLogin;
import io.headgate.failover.CommandHost;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.PatroniAccess;
import io.headgate.failover.PgBouncerSpec;
import io.headgate.failover.PostgresCopySettings;
import io.headgate.failover.PostgresLogin;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.StoreCommandAction;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Parses the data stores of a drill plan into their connection specifications.
 *
 * @param folder where names of files are taken from
 */
record DataStoreSpecReader(Path folder) {
    private static final Path PROGRAMS = Path.of("/usr/lib/postgresql/15/bin");
    private static final Path PGBOUNCER_FILE = Path.of("/etc/pgbouncer/pgbouncer.ini");
    private static final IntRange PORT = new IntRange(1, 65_535);
    private static final DurationBounds GUARD = new DurationBounds(Duration.ofSeconds(2), Duration.ofMinutes(10));

    @Nullable
    DataStoreSpec read(Named entry) {
        return entry.value().object(section -> {
            String kind = section.exactlyOne("postgres", "patroni", "headgate", "commands");
            return switch (kind) {
                case "postgres" -> section.read(kind, value -> value.object(its -> postgres(its, value)));
                case "patroni" -> section.read(kind, value -> value.object(its -> patroni(its, value)));
                case "headgate" -> section.read(kind, value -> value.object(its -> headgate(its, value)));
                case "commands" -> section.read(kind, value -> value.object(its -> commands(its, value)));
                case null, default -> null;
            };
        });
    }

    private @Nullable Path path(YamlValue value) {
        return PlanValues.path(value, folder);
    }

    private @Nullable DataStoreSpec postgres(YamlSection section, YamlValue at) {
        Path programs = section.read("programs", PROGRAMS, this::path);
        List<DataStoreSpec.Postgres.Standby> standbys = new ArrayList<>();
        SequencedMap<String, PostgresServerSpec> servers =
                section.require("servers", value -> PlanValues.map(value, entry -> site(entry, programs, standbys)));
        PostgresLogin login = section.object("login", its -> login(its, "postgres"));
        PostgresLogin replication = section.read("replication", value -> value.object(its -> login(its, "postgres")));
        PostgresCopySettings copies = section.object("copies", its -> copies(its, programs, at));
        Duration guard = section.read("guard", value -> value.duration(GUARD));
        String synchronous =
                section.read("synchronous", "keep", value -> value.oneOf(List.of("keep", "relax"), word -> word));
        List<PgBouncerSpec> poolers = section.list("pgbouncer", this::pooler);
        return servers == null || login == null || copies == null
                ? null
                : PlanValues.made(
                        at,
                        () -> new DataStoreSpec.Postgres(
                                servers,
                                login,
                                Objects.requireNonNullElse(replication, login),
                                copies,
                                guard,
                                standbys,
                                synchronous.equals("relax"),
                                poolers));
    }

    /** Reads a site's main server, and adds its further standbys to a list. */
    private @Nullable PostgresServerSpec site(
            Named entry, Path programs, List<DataStoreSpec.Postgres.Standby> standbys) {
        return entry.value().object(section -> {
            PlanValues.map(
                            section.find("standbys"),
                            standby -> standby.value().object(its -> server(its, standby.value(), programs)))
                    .forEach((name, server) ->
                            standbys.add(new DataStoreSpec.Postgres.Standby(name, entry.name(), server)));
            return server(section, entry.value(), programs);
        });
    }

    private @Nullable PostgresServerSpec server(YamlSection section, YamlValue at, Path programs) {
        String host = section.require("host", PlanValues::any);
        int port = section.integer("port", 5432, PORT);
        String internalHost = section.read("internal-host", PlanValues::any);
        int internalPort = section.integer("internal-port", port, PORT);
        Path data = section.require("data", this::path);
        Path configuration = section.read("configuration", this::path);
        List<String> by = section.read("run-by", List.<String>of(), PlanValues::command);
        List<String> start = section.read("start", List.<String>of(), PlanValues::command);
        List<String> stop = section.read("stop", List.<String>of(), PlanValues::command);
        return host == null || data == null
                ? null
                : PlanValues.made(
                        at,
                        () -> new PostgresServerSpec(
                                host,
                                port,
                                Objects.requireNonNullElse(internalHost, host),
                                internalPort,
                                data,
                                Objects.requireNonNullElse(configuration, data),
                                programs,
                                new CommandHost(by),
                                start,
                                stop));
    }

    private @Nullable DataStoreSpec patroni(YamlSection section, YamlValue at) {
        Path programs = section.read("programs", PROGRAMS, this::path);
        SequencedMap<String, SequencedMap<String, URI>> members = section.require(
                "members",
                value -> PlanValues.map(value, site -> PlanValues.map(site.value(), member -> url(member.value()))));
        boolean hasStandbyCluster = section.flag("standby-cluster", /* otherwise= */ false);
        PatroniAccess access =
                section.read("api", PatroniAccess.NONE, value -> value.object(its -> access(its, value)));
        PostgresLogin login = section.object("login", its -> login(its, "postgres"));
        PostgresLogin replication = section.read("replication", value -> value.object(its -> login(its, "postgres")));
        PostgresCopySettings copies = section.object("copies", its -> copies(its, programs, at));
        List<PgBouncerSpec> poolers = section.list("pgbouncer", this::pooler);
        return members == null || login == null || copies == null
                ? null
                : PlanValues.made(
                        at,
                        () -> new DataStoreSpec.Patroni(
                                members,
                                hasStandbyCluster,
                                access,
                                login,
                                Objects.requireNonNullElse(replication, login),
                                copies,
                                poolers));
    }

    private @Nullable PatroniAccess access(YamlSection section, YamlValue at) {
        String user = section.read("user", PlanValues::any);
        Path password = section.read("password", this::path);
        Path ca = section.read("ca", this::path);
        Path certificate = section.read("cert", this::path);
        Path key = section.read("key", this::path);
        return PlanValues.made(at, () -> new PatroniAccess(user, password, ca, certificate, key));
    }

    private @Nullable PgBouncerSpec pooler(YamlValue value) {
        return value.object(section -> {
            String host = section.require("host", PlanValues::any);
            int port = section.integer("port", 6432, PORT);
            PostgresLogin login = section.object("login", its -> login(its, "pgbouncer"));
            List<String> databases = section.require("databases", names -> names.list(PlanValues::any));
            Path file = section.read("file", PGBOUNCER_FILE, this::path);
            List<String> by = section.read("run-by", List.<String>of(), PlanValues::command);
            return host == null || login == null || databases == null
                    ? null
                    : PlanValues.made(
                            value, () -> new PgBouncerSpec(host, port, login, databases, file, new CommandHost(by)));
        });
    }

    private @Nullable PostgresLogin login(YamlSection section, String otherwise) {
        String user = section.read("user", otherwise, PlanValues::any);
        String database = section.read("database", "postgres", PlanValues::any);
        Path password = section.read("password", this::path);
        Path authority = section.read("ca", this::path);
        return user.isBlank() || database.isBlank()
                ? section.read("user", value -> value.<PostgresLogin>wrong("the name of a database role"))
                : new PostgresLogin(user, database, password, authority);
    }

    private @Nullable PostgresCopySettings copies(YamlSection section, Path otherwise, YamlValue at) {
        Path programs = section.read("programs", otherwise, this::path);
        String user = section.read("user", PlanValues::any);
        List<String> snapshot = section.read("snapshot", List.<String>of(), PlanValues::command);
        List<String> discard = section.read("discard", List.<String>of(), PlanValues::command);
        CommandHost machine = user == null ? CommandHost.here() : CommandHost.as(user);
        return PlanValues.made(at, () -> new PostgresCopySettings(programs, machine, snapshot, discard));
    }

    private @Nullable DataStoreSpec headgate(YamlSection section, YamlValue at) {
        SequencedMap<String, List<URI>> endpoints = section.require(
                "endpoints",
                value -> PlanValues.map(value, entry -> entry.value().list(DataStoreSpecReader::url)));
        Path ca = section.read("ca", this::path);
        Path cert = section.read("cert", this::path);
        Path key = section.read("key", this::path);
        boolean isTls = ca != null || cert != null;
        String user = section.read("user", PlanValues::any);
        Path password = section.read("password", this::path);
        if (section.has("user") != section.has("password")) {
            section.conflict(section.has("user") ? "user" : "password", "a login needs both user and password");
        }
        return endpoints == null
                ? null
                : PlanValues.made(
                        at,
                        () -> new DataStoreSpec.Headgate(
                                endpoints,
                                isTls ? new EtcdClientTls(ca, cert, key) : null,
                                user == null || password == null ? null : new EtcdLogin(user, password)));
    }

    private static @Nullable URI url(YamlValue value) {
        String text = PlanValues.any(value);
        if (text == null) {
            return null;
        }
        return text.matches("https?://[a-zA-Z0-9._:\\[\\]-]+") ? URI.create(text) : value.wrong("http://HOST:PORT");
    }

    private @Nullable DataStoreSpec commands(YamlSection section, YamlValue at) {
        List<String> sites = section.require("sites", value -> value.list(PlanValues::name));
        Map<StoreCommandAction, List<String>> commands = new EnumMap<>(StoreCommandAction.class);
        for (var action : StoreCommandAction.values()) {
            List<String> command = section.read(action.word(), PlanValues::command);
            if (command != null) {
                commands.put(action, command);
            }
        }
        Duration limit = section.duration("limit", DataStoreSpec.Commands.LIMIT, PlanValues.TIME);
        Map<StoreCommandAction, Duration> limits = new EnumMap<>(StoreCommandAction.class);
        commands.keySet().forEach(action -> limits.put(action, limit));
        boolean isGuarded = section.flag("guarded", /* otherwise= */ false);
        return sites == null
                ? null
                : PlanValues.made(at, () -> new DataStoreSpec.Commands(sites, commands, limits, isGuarded));
    }
}
