package io.headgate.failover.postgres;

import io.headgate.base.ErrorText;
import io.headgate.failover.CommandHost;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.PostgresLogin;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.postgres.PostgresConnection.Row;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the servers of PostgreSQL clusters, starting from connection strings and following physical replication in
 * both directions. It only reads. A primary does not know the ports of its standbys, so they are tried at the primary's
 * port; a standby on another port needs its own connection string. Confined to one thread.
 */
public final class PostgresDiscovery {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

    /** Bounds the time spent on servers that do not respond. */
    private static final int MAX_DISCOVERED = 32;

    private static final String SERVER = """
            SELECT (SELECT system_identifier FROM pg_control_system()) AS system, pg_is_in_recovery() AS standby,
              extract(epoch FROM pg_postmaster_start_time()) AS started, host(inet_server_addr()) AS address,
              current_setting('data_directory') AS data, current_setting('config_file') AS config,
              current_setting('port') AS port, current_setting('cluster_name') AS cluster,
              current_setting('server_version_num')::int / 10000 AS version
            """;

    private static final String STANDBYS = """
            SELECT host(client_addr) AS host FROM pg_stat_replication
            WHERE client_addr IS NOT NULL AND state <> 'backup'
              AND application_name NOT IN ('pg_basebackup', 'pg_receivewal')
              AND pid NOT IN (SELECT active_pid FROM pg_replication_slots WHERE slot_type = 'logical' AND active)
            """;

    private static final String UPSTREAM =
            "SELECT sender_host, sender_port FROM pg_stat_wal_receiver WHERE sender_host ~ '^[^/@]'";

    private static final String BINDIR = "SELECT setting AS value FROM pg_config WHERE name = 'BINDIR'";

    private static final String PATRONI_FILES = """
            SELECT (pg_stat_file('patroni.dynamic.json', true)).size IS NOT NULL
              OR (pg_stat_file(regexp_replace(current_setting('config_file'), '[^/]*$', 'postgresql.base.conf'),
                true)).size IS NOT NULL AS value
            """;

    /** Whether Patroni manages a server. */
    public enum Patroni {
        YES,
        NO,
        /** The server has a {@code cluster_name}, and the role may not look for Patroni's files. */
        UNKNOWN
    }

    /**
     * A server that responded.
     *
     * @param host the name or address at which it was reached
     * @param port the port at which it was reached
     * @param ownPort its {@code port} setting, which differs behind a pooler or a port mapping
     * @param configuration the directory of {@code postgresql.conf}
     * @param version the major version
     * @param programs the directory of {@code pg_ctl}; null if the role may not read {@code pg_config}
     */
    public record Server(
            String host,
            int port,
            int ownPort,
            boolean isPrimary,
            Path data,
            Path configuration,
            int version,
            @Nullable Path programs,
            Patroni patroni) {}

    /** A replication peer that could not be queried; {@code port} is a guess unless it is an upstream server. */
    public record Unreached(String host, int port, boolean isUpstream, String reason) {}

    /**
     * Servers with the same system identifier.
     *
     * @param target the first connection string that led to one of them
     * @param servers at least one, in the order found
     */
    public record Cluster(PostgresTarget target, List<Server> servers, List<Unreached> unreached) {
        public Cluster {
            servers = List.copyOf(servers);
            unreached = List.copyOf(unreached);
        }
    }

    /** A server's description with its replication peers. {@code instance} is the same at all of its addresses. */
    private record Observed(
            String system, String instance, String address, Server server, List<Peer> peers, PostgresTarget target) {}

    /** A peer that the server {@code source} of the cluster {@code system} reported. */
    private record Peer(
            String host, int port, boolean isUpstream, String system, String source, PostgresTarget target) {}

    private final @Nullable Path passwordFile;
    private final @Nullable String password;
    private final Map<String, Observed> byInstance = new LinkedHashMap<>();
    private final Deque<Peer> pending = new ArrayDeque<>();
    private final Map<Peer, String> failures = new LinkedHashMap<>();

    private PostgresDiscovery(@Nullable Path passwordFile, @Nullable String password) {
        this.passwordFile = passwordFile;
        this.password = password;
    }

    /**
     * Discovers the clusters. The password is that of the connection string, else that in {@code passwordFile}, else
     * {@code password}.
     *
     * @throws DataStoreException if a host of a connection string cannot be queried
     */
    public static List<Cluster> discover(
            List<PostgresTarget> targets, @Nullable Path passwordFile, @Nullable String password) {
        var discovery = new PostgresDiscovery(passwordFile, password);
        for (PostgresTarget target : targets) {
            for (InetSocketAddress host : target.hosts()) {
                discovery.add(discovery.observe(host.getHostString(), host.getPort(), target));
            }
        }
        discovery.followPeers();
        return discovery.clusters();
    }

    private void add(Observed observed) {
        if (byInstance.putIfAbsent(observed.instance(), observed) == null) {
            pending.addAll(observed.peers());
        }
    }

    private void followPeers() {
        Set<Peer> tried = new HashSet<>();
        for (Peer peer = pending.poll(); peer != null; peer = pending.poll()) {
            if (isKnown(peer) || !tried.add(peer)) {
                continue;
            }
            if (tried.size() > MAX_DISCOVERED) {
                failures.put(peer, "discovery stops after " + MAX_DISCOVERED + " servers");
                continue;
            }
            try {
                Observed observed = observe(peer.host(), peer.port(), peer.target());
                if (observed.system().equals(peer.system())
                        && !observed.instance().equals(peer.source())) {
                    add(observed);
                } else {
                    failures.put(peer, "a different server listens on port " + peer.port());
                }
            } catch (DataStoreException e) {
                failures.put(peer, String.valueOf(e.getMessage()));
            }
        }
    }

    private boolean isKnown(Peer peer) {
        return byInstance.values().stream()
                .filter(known -> known.system().equals(peer.system())
                        && !known.instance().equals(peer.source()))
                .filter(known -> known.address().equals(peer.host())
                        || known.server().host().equals(peer.host()))
                .anyMatch(known -> peer.isUpstream()
                        ? known.server().port() == peer.port()
                        : !known.server().isPrimary());
    }

    private List<Cluster> clusters() {
        Map<String, List<Observed>> bySystem = new LinkedHashMap<>();
        byInstance
                .values()
                .forEach(observed -> bySystem.computeIfAbsent(observed.system(), _ -> new ArrayList<>())
                        .add(observed));
        List<Cluster> clusters = new ArrayList<>();
        bySystem.forEach((system, members) -> {
            List<Unreached> unreached = new ArrayList<>();
            failures.forEach((peer, reason) -> {
                if (peer.system().equals(system) && !isKnown(peer)) {
                    unreached.add(new Unreached(peer.host(), peer.port(), peer.isUpstream(), reason));
                }
            });
            clusters.add(new Cluster(
                    members.getFirst().target(),
                    members.stream().map(Observed::server).toList(),
                    unreached));
        });
        return clusters;
    }

    private Observed observe(String host, int port, PostgresTarget target) {
        try (PostgresConnection session = open(host, port, target)) {
            Row row = session.row(SERVER);
            String system = row.text("system");
            String instance = system + " " + row.text("started") + " " + row.text("data");
            Path data = Path.of(row.text("data"));
            Row programs = privileged(session, BINDIR);
            var server = new Server(
                    host,
                    port,
                    (int) row.number("port"),
                    !row.is("standby"),
                    data,
                    Objects.requireNonNullElse(Path.of(row.text("config")).getParent(), data),
                    (int) row.number("version"),
                    programs == null ? null : Path.of(programs.text("value")),
                    row.text("cluster").isEmpty() ? Patroni.NO : patroni(session));
            List<Peer> peers = new ArrayList<>();
            for (Row upstream : session.rows(UPSTREAM)) {
                int itsPort = (int) upstream.number("sender_port");
                peers.add(new Peer(
                        upstream.text("sender_host"), itsPort, /* isUpstream= */ true, system, instance, target));
            }
            for (Row standby : session.rows(STANDBYS)) {
                peers.add(new Peer(
                        standby.text("host"), server.ownPort(), /* isUpstream= */ false, system, instance, target));
            }
            return new Observed(system, instance, row.text("address"), server, peers, target);
        }
    }

    private static Patroni patroni(PostgresConnection session) {
        Row files = privileged(session, PATRONI_FILES);
        return files == null ? Patroni.UNKNOWN : files.is("value") ? Patroni.YES : Patroni.NO;
    }

    /** Runs a query that needs a superuser; returns null if the role lacks the privilege. */
    private static @Nullable Row privileged(PostgresConnection session, String query) {
        try {
            return session.row(query);
        } catch (DataStoreException e) {
            if (e.kind() != Kind.SETUP) {
                throw e;
            }
            return null;
        }
    }

    private PostgresConnection open(String host, int port, PostgresTarget target) {
        String secret = target.password() != null || passwordFile != null ? target.password() : password;
        if (secret == null) {
            return open(host, port, target, passwordFile);
        }
        // A login takes its password from a file. This one has mode 0600 and exists only while connecting.
        try {
            Path file = Files.createTempFile("headgate-", ".password");
            try {
                return open(host, port, target, Files.writeString(file, secret));
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new DataStoreException(
                    Kind.SETUP, "Could not write a temporary password file: " + ErrorText.of(e), e);
        }
    }

    private static PostgresConnection open(String host, int port, PostgresTarget target, @Nullable Path file) {
        Path unknown = Path.of("/");
        return PostgresConnection.open(
                "PostgreSQL",
                PostgresServerSpec.of(host, port, unknown, unknown, CommandHost.here()),
                new PostgresLogin(target.user(), target.database(), file, target.authority()),
                target.database(),
                QUERY_TIMEOUT);
    }
}
