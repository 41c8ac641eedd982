package io.headgate.drill.draft;

import static io.headgate.drill.draft.DraftYaml.list;
import static io.headgate.drill.draft.DraftYaml.scalar;

import io.headgate.failover.postgres.PostgresDiscovery.Cluster;
import io.headgate.failover.postgres.PostgresDiscovery.Patroni;
import io.headgate.failover.postgres.PostgresDiscovery.Server;
import io.headgate.failover.postgres.PostgresDiscovery.Unreached;
import io.headgate.failover.postgres.PostgresTarget;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One discovered PostgreSQL cluster as an entry of a draft plan's {@code stores}. Confined to one thread. */
final class StoreDraft {
    private final String name;
    private final Cluster cluster;
    private final SiteAddresses addresses;
    private final String from;
    private final String to;
    private final Map<String, Server> bySite = new LinkedHashMap<>();

    /** Assigns a server to each of the two sites: by address where that is conclusive, otherwise by role. */
    StoreDraft(String name, Cluster cluster, SiteAddresses addresses, String from, String to) {
        this.name = name;
        this.cluster = cluster;
        this.addresses = addresses;
        this.from = from;
        this.to = to;
        List<Server> primaryFirst = cluster.servers().stream()
                .sorted(Comparator.comparing(server -> !server.isPrimary()))
                .toList();
        for (Server server : primaryFirst) {
            siteOf(server).filter(List.of(from, to)::contains).ifPresent(site -> bySite.putIfAbsent(site, server));
        }
        for (Server server : primaryFirst) {
            if (siteOf(server).isEmpty()) {
                bySite.putIfAbsent(server.isPrimary() ? from : to, server);
            }
        }
    }

    String name() {
        return name;
    }

    private Optional<String> siteOf(Server server) {
        return addresses.siteOf(server.host());
    }

    /** Adds the servers to their sites' addresses. Call it last, so that a guess does not lead to further guesses. */
    void registerServers() {
        bySite.forEach((site, server) -> addresses.add(site, server.host()));
    }

    /**
     * Writes the entry.
     *
     * @param passwordFile the file that the user named; null if there is none
     * @param hasPassword whether a password came from the environment
     * @param isShared whether there is a store in which fencing agents can hold a lease
     */
    void write(DraftYaml yaml, @Nullable Path passwordFile, boolean hasPassword, boolean isShared) {
        yaml.line(1, scalar(name) + ":");
        warn(yaml);
        if (isUnderPatroni()) {
            patroni(yaml);
        } else {
            yaml.line(2, "postgres:");
            yaml.todo(
                    3,
                    (isShared ? "Run" : "With a shared configuration, enable this and run")
                            + " `headgate drill guard PLAN " + name
                            + " SITE` on each server. Without these fencing agents, an isolated primary accepts"
                            + " writes that are then lost.");
            yaml.line(3, isShared ? "guard: 10s" : "# guard: 10s");
            programs(yaml);
            yaml.line(3, "servers:");
            site(yaml, from);
            site(yaml, to);
        }
        others(yaml);
        login(yaml, passwordFile, hasPassword);
        yaml.todo(3, "PostgreSQL does not run as root. To rehearse as root, add: copies: { user: postgres }");
    }

    private boolean isUnderPatroni() {
        return cluster.servers().stream().anyMatch(server -> server.patroni() == Patroni.YES);
    }

    private void warn(DraftYaml yaml) {
        if (cluster.servers().stream().anyMatch(server -> server.patroni() == Patroni.UNKNOWN)) {
            yaml.todo(2, "Check whether Patroni manages this cluster; the database role lacks permission to check.");
        }
        long primaries = cluster.servers().stream().filter(Server::isPrimary).count();
        Server source = bySite.get(from);
        if (primaries > 1) {
            yaml.todo(2, primaries + " servers of this cluster accept writes. Resolve that before any failover.");
        } else if (source == null || !source.isPrimary()) {
            yaml.todo(2, "No primary was found at " + from + ". Check `from`, `to` and the servers below.");
        }
    }

    private void programs(DraftYaml yaml) {
        List<Path> known = cluster.servers().stream()
                .map(Server::programs)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        if (known.isEmpty()) {
            yaml.todo(
                    3, "Confirm the directory of pg_ctl. The role cannot read pg_config, so this is Debian's default.");
        } else if (known.size() > 1) {
            yaml.todo(3, "The servers have pg_ctl in different directories, " + known + "; a plan takes only one.");
        }
        String debian = "/usr/lib/postgresql/" + cluster.servers().getFirst().version() + "/bin";
        yaml.line(3, "programs: " + scalar(known.isEmpty() ? debian : known.getFirst()));
    }

    private void patroni(DraftYaml yaml) {
        yaml.line(2, "patroni:");
        programs(yaml);
        yaml.todo(3, "Set the names that patronictl list shows, and check the URLs of the REST APIs.");
        yaml.comment(3, "If each site has its own Patroni cluster, add: standby-cluster: true");
        yaml.comment(3, "If the API has authentication, add: api: { user: patroni, password: patroni.password }");
        yaml.line(3, "members:");
        for (String site : List.of(from, to)) {
            yaml.line(4, scalar(site) + ":");
            List<String> hosts = Stream.concat(Stream.ofNullable(bySite.get(site)), standbys(site).stream())
                    .map(server -> server.host().contains(":") ? "[" + server.host() + "]" : server.host())
                    .toList();
            for (int i = 0; i < Math.max(1, hosts.size()); i++) {
                String url = "http://" + (hosts.isEmpty() ? "TODO.invalid" : hosts.get(i)) + ":8008";
                yaml.line(5, scalar(site + "-" + (i + 1)) + ": " + scalar(url));
            }
        }
    }

    /** Returns the servers at a site other than its main one. */
    private List<Server> standbys(String site) {
        return cluster.servers().stream()
                .filter(server -> !bySite.containsValue(server)
                        && siteOf(server).filter(site::equals).isPresent())
                .toList();
    }

    private void site(DraftYaml yaml, String site) {
        Server server = bySite.get(site);
        if (server == null) {
            yaml.todo(4, "No server was reached at " + site + ". Fill it in, or name it with another --postgres.");
            yaml.line(4, scalar(site) + ": { host: TODO.invalid, data: /TODO }");
            return;
        }
        yaml.line(4, scalar(site) + ": # " + role(server));
        if (siteOf(server).isEmpty()) {
            yaml.todo(5, "Confirm that this server is at " + site + "; its address does not identify a site.");
        }
        server(yaml, 5, server);
        List<Server> standbys = standbys(site);
        if (!standbys.isEmpty()) {
            yaml.line(5, "standbys:");
        }
        for (int i = 0; i < standbys.size(); i++) {
            yaml.line(6, scalar(site + "-" + (i + 2)) + ":");
            server(yaml, 7, standbys.get(i));
        }
    }

    private void server(DraftYaml yaml, int depth, Server server) {
        if (server.port() != server.ownPort()) {
            yaml.todo(
                    depth,
                    "The server listens on port " + server.ownPort() + ". Name the server itself, not a pooler"
                            + " or load balancer.");
        }
        yaml.line(depth, "host: " + scalar(server.host()));
        yaml.line(depth, "port: " + server.port());
        yaml.line(depth, "data: " + scalar(server.data()));
        if (!server.configuration().equals(server.data())) {
            yaml.line(depth, "configuration: " + scalar(server.configuration()));
        }
        yaml.todo(
                depth, "Set how to run commands as this server's OS user. Add `start` and `stop` if systemd runs it.");
        boolean isLocal = addresses.resolve(server.host()).stream().anyMatch(InetAddress::isLoopbackAddress);
        yaml.line(
                depth,
                isLocal
                        ? "# run-by: [sudo, -u, postgres]"
                        : "run-by: " + list(List.of("ssh", "postgres@" + server.host())));
    }

    private void others(DraftYaml yaml) {
        for (Server server : cluster.servers()) {
            if (!bySite.containsValue(server)
                    && siteOf(server).filter(List.of(from, to)::contains).isEmpty()) {
                yaml.todo(
                        4,
                        "A further " + role(server) + " is not in this plan: " + server.host() + " port "
                                + server.port()
                                + siteOf(server).map(site -> " at " + site).orElse("") + ", data in "
                                + server.data() + ".");
            }
        }
        for (Unreached peer : cluster.unreached()) {
            yaml.todo(
                    4,
                    (peer.isUpstream() ? "An upstream server" : "A standby") + " at " + peer.host()
                            + " could not be queried: " + peer.reason());
        }
    }

    private static String role(Server server) {
        return server.isPrimary() ? "primary" : "standby";
    }

    private void login(DraftYaml yaml, @Nullable Path passwordFile, boolean hasPassword) {
        PostgresTarget target = cluster.target();
        yaml.line(3, "login:");
        yaml.line(4, "user: " + scalar(target.user()));
        yaml.line(4, "database: " + scalar(target.database()));
        if (passwordFile != null && target.password() == null) {
            yaml.line(4, "password: " + scalar(passwordFile.toAbsolutePath().normalize()));
        } else if (hasPassword || target.password() != null) {
            yaml.todo(4, "Write the password to this file, next to the plan, with mode 0600.");
            yaml.line(4, "password: " + scalar(name + ".password"));
        }
        if (target.authority() != null) {
            yaml.line(4, "ca: " + scalar(target.authority()));
        }
    }
}
