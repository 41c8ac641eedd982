package io.headgate.failover.postgres;

import io.headgate.failover.CommandHost.Script;
import io.headgate.failover.ExternalProgram;
import io.headgate.failover.PostgresLogin;
import io.headgate.failover.postgres.PostgresConnection.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The connection from one server to the server that it is to replicate from.
 *
 * <p>An existing {@code primary_conninfo} has settings that Headgate cannot know: {@code application_name}, on which
 * synchronous replication depends, TLS options, a password file. So Headgate tries these on the server's machine, and
 * uses the first that reaches the upstream server:
 *
 * <ol>
 *   <li>the server's own {@code primary_conninfo}, unchanged;
 *   <li>the same with the upstream server's address;
 *   <li>the upstream server's own, from its time as a standby, with its address and this server's name;
 *   <li>the plan's {@code replication} login.
 * </ol>
 */
final class PostgresUpstream {
    /** The plan names the CA by a path on the runner's machine, so a server gets its own copy in this file. */
    private static final String CA_FILE = "headgate-ca.pem";

    private static final String PROBE = LibpqConnection.WITH_CA + """
            PGCONNECT_TIMEOUT=5 "$bin/psql" -X -w -At -d "$1" -c "$2" </dev/null
            """;

    /** $1 is a pattern for the lines to drop, $2 the CA; the new lines are on standard input. */
    private static final String CONFIGURE = """
            umask 077
            file=$data/postgresql.auto.conf
            [ -z "$2" ] || printf '%s\\n' "$2" > "$data/$3" || exit 1
            { [ ! -e "$file" ] || grep -Eiv "$1" "$file" || [ $? = 1 ]; } > "$file.new" || exit 1
            cat >> "$file.new" && mv "$file.new" "$file" && : > "$data/standby.signal" || exit 1
            "$bin/pg_ctl" reload -D "$data" >/dev/null 2>&1
            exit 0
            """;

    private static final String SETTINGS = """
            SELECT (SELECT system_identifier FROM pg_control_system()) AS system,
              current_setting('primary_conninfo') AS conninfo,
              current_setting('synchronous_standby_names') AS synchronous,
              current_setting('headgate.synchronous_standby_names', true) AS suspended
            """;

    private final PostgresCluster cluster;
    private final PostgresLogin replication;
    private final PostgresNode node;
    private final PostgresFiles files;
    private final PostgresNode upstream;
    private final Row settings;
    private final WalPosition position;

    /** Queries the upstream server. */
    PostgresUpstream(
            PostgresCluster cluster,
            PostgresLogin replication,
            PostgresNode node,
            PostgresFiles files,
            PostgresNode upstream) {
        this.cluster = cluster;
        this.replication = replication;
        this.node = node;
        this.files = files;
        this.upstream = upstream;
        try (PostgresConnection session = cluster.open(upstream)) {
            settings = session.row(SETTINGS);
            position = PostgresStatus.read(session).position();
        }
    }

    long timeline() {
        return position.timeline();
    }

    private Conninfo own() {
        return Conninfo.ofSetting(files.setting("primary_conninfo"));
    }

    /** Returns the first connection that works, or the most likely one if none does. */
    LibpqConnection choose() {
        var unchanged = new LibpqConnection(own(), "");
        return !own().isEmpty() && failure(unchanged).isEmpty() ? unchanged : chooseDirect();
    }

    /** As {@link #choose}, and never through another server. */
    LibpqConnection chooseDirect() {
        List<LibpqConnection> candidates = candidates();
        return candidates.stream()
                .filter(each -> failure(each).isEmpty())
                .findFirst()
                .orElse(candidates.getFirst());
    }

    /** Returns why the server cannot open a replication connection to the upstream server; empty if it can. */
    Optional<String> problem() {
        String last = "";
        for (LibpqConnection candidate : candidates()) {
            last = failure(candidate);
            if (last.isEmpty()) {
                return Optional.empty();
            }
        }
        return Optional.of(last);
    }

    private List<LibpqConnection> candidates() {
        List<LibpqConnection> candidates = new ArrayList<>();
        Conninfo own = own();
        if (!own.isEmpty()) {
            candidates.add(new LibpqConnection(toUpstream(own), ""));
        }
        Conninfo mirrored = Conninfo.ofSetting(settings.text("conninfo"));
        if (!mirrored.isEmpty()) {
            candidates.add(new LibpqConnection(named(toUpstream(mirrored)), ""));
        }
        LibpqConnection planned = of(replication);
        candidates.add(planned.with(named(planned.conninfo())));
        return candidates;
    }

    private Conninfo toUpstream(Conninfo conninfo) {
        return conninfo.to(upstream.server().internalHost(), upstream.server().internalPort());
    }

    /** Without {@code application_name}, a standby is known by its {@code cluster_name}. */
    private Conninfo named(Conninfo conninfo) {
        if (!own().isEmpty()) {
            String name = own().get("application_name");
            return name.isEmpty() ? conninfo.without("application_name") : conninfo.with("application_name", name);
        }
        String clusterName = files.setting("cluster_name");
        boolean isListed = Stream.of("synchronous", "suspended")
                .flatMap(column -> SynchronousStandbys.parse(settings.text(column)).names().stream())
                .anyMatch(clusterName::equalsIgnoreCase);
        return conninfo.with("application_name", isListed ? clusterName : node.name());
    }

    private LibpqConnection of(PostgresLogin login) {
        return LibpqConnection.of(
                upstream.name(),
                login,
                upstream.server().internalHost(),
                upstream.server().internalPort());
    }

    /** Returns why a replication connection does not reach the upstream server's WAL; empty if it does. */
    private String failure(LibpqConnection connection) {
        Conninfo physical = connection.conninfo().with("replication", "true").with("dbname", "replication");
        ExternalProgram.Ended probe = probe(connection.with(physical), "IDENTIFY_SYSTEM");
        if (probe.exitCode() != 0) {
            return "exit code " + probe.exitCode() + ExternalProgram.after(probe.errors());
        }
        String[] identified = probe.output().strip().split("\\|", -1);
        boolean isUpstream = identified.length > 2
                && identified[0].equals(settings.text("system"))
                && Long.parseLong(identified[1]) >= position.timeline()
                && WalPosition.lsn(identified[2]) >= position.lsn();
        return isUpstream ? "" : connection.conninfo() + " connects to a server other than " + upstream.name();
    }

    private ExternalProgram.Ended probe(LibpqConnection connection, String command) {
        Script script =
                connection.supply(node.script(PROBE, connection.conninfo().argument(), command));
        return node.attempt("connecting to " + upstream.name(), script, PostgresNode.SHORT);
    }

    /** Returns a connection with the privileges that {@code pg_rewind} needs, which a replication role often lacks. */
    LibpqConnection forRewind(LibpqConnection replicating) {
        String query = "SELECT has_function_privilege('pg_read_binary_file(text)', 'EXECUTE')";
        Conninfo ordinary = replicating
                .conninfo()
                .without("replication", "application_name")
                .with("dbname", replication.database());
        return Stream.of(of(replication), of(cluster.login()), replicating.with(ordinary))
                .filter(candidate -> probe(candidate, query).output().strip().equals("t"))
                .findFirst()
                .orElseGet(() -> of(replication));
    }

    /** Makes the server a standby of the upstream server: at once if it is running, otherwise at its next start. */
    void configure(LibpqConnection connection) {
        createSlot();
        String dropped = PostgresTimeline.TEMPORARY_LINES;
        String lines = "";
        if (!connection.conninfo().equals(own())) {
            Conninfo conninfo = connection.ca().isEmpty()
                    ? connection.conninfo()
                    : connection.conninfo().verifiedBy(node.server().data().resolve(CA_FILE));
            dropped += "|^[[:space:]]*primary_conninfo[[:space:]=]";
            lines += PostgresConnection.configurationLine("primary_conninfo", conninfo.text());
        }
        if (!List.of("", "latest").contains(files.setting("recovery_target_timeline"))) {
            lines += PostgresConnection.configurationLine("recovery_target_timeline", "latest");
        }
        Script script =
                node.script(CONFIGURE, dropped, connection.ca(), CA_FILE).reading(lines);
        node.run("configuring replication from " + upstream.name(), script, PostgresNode.SHORT);
    }

    /** Physical slots are not replicated, so each new upstream server needs the standby's slot. */
    private void createSlot() {
        String slot = files.setting("primary_slot_name");
        if (!slot.isEmpty()) {
            String name = PostgresConnection.literal(slot);
            String create = "SELECT pg_create_physical_replication_slot(" + name + ", true)"
                    + " WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = " + name + ")";
            cluster.query(upstream, session -> session.rows(create));
        }
    }
}
