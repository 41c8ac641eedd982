package io.headgate.drill.plan;

import io.headgate.configuration.yaml.DurationRange;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.Section;
import io.headgate.configuration.yaml.Value;
import io.headgate.configuration.yaml.Value.Named;
import io.headgate.etcd.EtcdClientTls;
import io.headgate.failover.Action;
import io.headgate.failover.Machine;
import io.headgate.failover.PatroniAccess;
import io.headgate.failover.PgBouncer;
import io.headgate.failover.PostgresCopies;
import io.headgate.failover.PostgresLogin;
import io.headgate.failover.PostgresServer;
import io.headgate.failover.StoreSpec;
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
 * Reads how data stores are reached.
 *
 * @param folder where names of files are taken from
 */
record StoreSpecReader(Path folder) {
    private static final Path PROGRAMS = Path.of("/usr/lib/postgresql/15/bin");
    private static final Path PGBOUNCER_FILE = Path.of("/etc/pgbouncer/pgbouncer.ini");
    private static final IntRange PORT = new IntRange(1, 65_535);
    private static final DurationRange GUARD = new DurationRange(Duration.ofSeconds(2), Duration.ofMinutes(10));

    @Nullable
    StoreSpec read(Named entry) {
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

    private @Nullable Path path(Value value) {
        return Text.path(value, folder);
    }

    private @Nullable StoreSpec postgres(Section section, Value at) {
        Path programs = section.read("programs", PROGRAMS, this::path);
        List<StoreSpec.Postgres.Standby> standbys = new ArrayList<>();
        SequencedMap<String, PostgresServer> servers =
                section.require("servers", value -> Text.map(value, entry -> site(entry, programs, standbys)));
        PostgresLogin login = section.object("login", its -> login(its, "postgres"));
        PostgresLogin replication = section.read("replication", value -> value.object(its -> login(its, "postgres")));
        PostgresCopies copies = section.object("copies", its -> copies(its, programs, at));
        Duration guard = section.read("guard", value -> value.duration(GUARD));
        String synchronous =
                section.read("synchronous", "keep", value -> value.oneOf(List.of("keep", "relax"), word -> word));
        List<PgBouncer> poolers = section.list("pgbouncer", this::pooler);
        return servers == null || login == null || copies == null
                ? null
                : Text.made(
                        at,
                        () -> new StoreSpec.Postgres(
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
    private @Nullable PostgresServer site(Named entry, Path programs, List<StoreSpec.Postgres.Standby> standbys) {
        return entry.value().object(section -> {
            Text.map(
                            section.find("standbys"),
                            standby -> standby.value().object(its -> server(its, standby.value(), programs)))
                    .forEach(
                            (name, server) -> standbys.add(new StoreSpec.Postgres.Standby(name, entry.name(), server)));
            return server(section, entry.value(), programs);
        });
    }

    private @Nullable PostgresServer server(Section section, Value at, Path programs) {
        String host = section.require("host", Text::any);
        int port = section.integer("port", 5432, PORT);
        String internalHost = section.read("internal-host", Text::any);
        int internalPort = section.integer("internal-port", port, PORT);
        Path data = section.require("data", this::path);
        Path configuration = section.read("configuration", this::path);
        List<String> by = section.read("run-by", List.<String>of(), Text::command);
        List<String> start = section.read("start", List.<String>of(), Text::command);
        List<String> stop = section.read("stop", List.<String>of(), Text::command);
        return host == null || data == null
                ? null
                : Text.made(
                        at,
                        () -> new PostgresServer(
                                host,
                                port,
                                Objects.requireNonNullElse(internalHost, host),
                                internalPort,
                                data,
                                Objects.requireNonNullElse(configuration, data),
                                programs,
                                new Machine(by),
                                start,
                                stop));
    }

    private @Nullable StoreSpec patroni(Section section, Value at) {
        Path programs = section.read("programs", PROGRAMS, this::path);
        SequencedMap<String, SequencedMap<String, URI>> members = section.require(
                "members", value -> Text.map(value, site -> Text.map(site.value(), member -> url(member.value()))));
        boolean hasStandbyCluster = section.flag("standby-cluster", /* otherwise= */ false);
        PatroniAccess access =
                section.read("api", PatroniAccess.NONE, value -> value.object(its -> access(its, value)));
        PostgresLogin login = section.object("login", its -> login(its, "postgres"));
        PostgresLogin replication = section.read("replication", value -> value.object(its -> login(its, "postgres")));
        PostgresCopies copies = section.object("copies", its -> copies(its, programs, at));
        List<PgBouncer> poolers = section.list("pgbouncer", this::pooler);
        return members == null || login == null || copies == null
                ? null
                : Text.made(
                        at,
                        () -> new StoreSpec.Patroni(
                                members,
                                hasStandbyCluster,
                                access,
                                login,
                                Objects.requireNonNullElse(replication, login),
                                copies,
                                poolers));
    }

    private @Nullable PatroniAccess access(Section section, Value at) {
        String user = section.read("user", Text::any);
        Path password = section.read("password", this::path);
        Path ca = section.read("ca", this::path);
        Path certificate = section.read("cert", this::path);
        Path key = section.read("key", this::path);
        return Text.made(at, () -> new PatroniAccess(user, password, ca, certificate, key));
    }

    private @Nullable PgBouncer pooler(Value value) {
        return value.object(section -> {
            String host = section.require("host", Text::any);
            int port = section.integer("port", 6432, PORT);
            PostgresLogin login = section.object("login", its -> login(its, "pgbouncer"));
            List<String> databases = section.require("databases", names -> names.list(Text::any));
            Path file = section.read("file", PGBOUNCER_FILE, this::path);
            List<String> by = section.read("run-by", List.<String>of(), Text::command);
            return host == null || login == null || databases == null
                    ? null
                    : Text.made(value, () -> new PgBouncer(host, port, login, databases, file, new Machine(by)));
        });
    }

    private @Nullable PostgresLogin login(Section section, String otherwise) {
        String user = section.read("user", otherwise, Text::any);
        String database = section.read("database", "postgres", Text::any);
        Path password = section.read("password", this::path);
        Path authority = section.read("ca", this::path);
        return user.isBlank() || database.isBlank()
                ? section.read("user", value -> value.<PostgresLogin>wrong("a role of the database"))
                : new PostgresLogin(user, database, password, authority);
    }

    private @Nullable PostgresCopies copies(Section section, Path otherwise, Value at) {
        Path programs = section.read("programs", otherwise, this::path);
        String user = section.read("user", Text::any);
        List<String> snapshot = section.read("snapshot", List.<String>of(), Text::command);
        List<String> discard = section.read("discard", List.<String>of(), Text::command);
        Machine machine = user == null ? Machine.here() : Machine.as(user);
        return Text.made(at, () -> new PostgresCopies(programs, machine, snapshot, discard));
    }

    private @Nullable StoreSpec headgate(Section section, Value at) {
        SequencedMap<String, List<URI>> endpoints = section.require(
                "endpoints", value -> Text.map(value, entry -> entry.value().list(StoreSpecReader::url)));
        Path ca = section.read("ca", this::path);
        Path cert = section.read("cert", this::path);
        Path key = section.read("key", this::path);
        boolean isTls = ca != null || cert != null;
        return endpoints == null
                ? null
                : Text.made(
                        at, () -> new StoreSpec.Headgate(endpoints, isTls ? new EtcdClientTls(ca, cert, key) : null));
    }

    private static @Nullable URI url(Value value) {
        String text = Text.any(value);
        if (text == null) {
            return null;
        }
        return text.matches("https?://[a-zA-Z0-9._:\\[\\]-]+") ? URI.create(text) : value.wrong("http://HOST:PORT");
    }

    private @Nullable StoreSpec commands(Section section, Value at) {
        List<String> sites = section.require("sites", value -> value.list(Text::name));
        Map<Action, List<String>> commands = new EnumMap<>(Action.class);
        for (var action : Action.values()) {
            List<String> command = section.read(action.word(), Text::command);
            if (command != null) {
                commands.put(action, command);
            }
        }
        Duration limit = section.duration("limit", StoreSpec.Commands.LIMIT, Text.TIME);
        Map<Action, Duration> limits = new EnumMap<>(Action.class);
        commands.keySet().forEach(action -> limits.put(action, limit));
        boolean isGuarded = section.flag("guarded", /* otherwise= */ false);
        return sites == null ? null : Text.made(at, () -> new StoreSpec.Commands(sites, commands, limits, isGuarded));
    }
}
