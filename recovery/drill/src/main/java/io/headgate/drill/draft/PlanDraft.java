package io.headgate.drill.draft;

import static io.headgate.drill.draft.DraftYaml.scalar;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.SiteConfig;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.failover.postgres.PostgresDiscovery.Cluster;
import io.headgate.failover.postgres.PostgresDiscovery.Server;
import io.headgate.store.Store;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes a first plan from the proxy's configuration and from discovered databases. The plan is valid as written;
 * comments that start with {@code TODO} mark what only the user knows. Stateless.
 */
public final class PlanDraft {
    /** Leaves room in a name for a step's prefix and a number. */
    private static final int MAX_NAME = 48;

    private PlanDraft() {}

    /**
     * The databases of a plan.
     *
     * @param passwordFile the password file that the user named; null if there is none
     * @param hasPassword whether a password came from the environment, so that the plan has to name a new file
     */
    public record Databases(
            List<Cluster> clusters, @Nullable Path passwordFile, boolean hasPassword) {
        /** No databases. */
        public static final Databases NONE = new Databases(List.of(), null, /* hasPassword= */ false);

        public Databases {
            clusters = List.copyOf(clusters);
        }
    }

    /** Writes a plan without data stores. */
    public static String text(Store store, @Nullable Path configuration, @Nullable String from, @Nullable String to) {
        return text(store, configuration, from, to, Databases.NONE);
    }

    /**
     * Writes a plan. Resolves the host names of endpoints and database servers.
     *
     * @param configuration a file; null for the shared configuration in the store
     * @param from the source site; null for the site of the primary, of an initial writer, or else the first site
     * @param to the target site; null for the site of a standby, or else the next site
     * @throws ConfigRejectedException unless these are two different sites of the configuration
     */
    public static String text(
            Store store,
            @Nullable Path configuration,
            @Nullable String from,
            @Nullable String to,
            Databases databases) {
        Configuration door = ProxyConfigSnapshot.read(
                        configuration, store, Path.of("").toAbsolutePath())
                .configuration();
        return text(door, configuration, from, to, databases, PlanDraft::resolve);
    }

    static String text(
            Configuration door,
            @Nullable Path configuration,
            @Nullable String wantedFrom,
            @Nullable String wantedTo,
            Databases databases,
            Function<String, List<InetAddress>> resolver) {
        var addresses = new SiteAddresses(door, resolver);
        List<String> sites = door.sites().stream().map(SiteConfig::name).toList();
        List<Server> servers = databases.clusters().stream()
                .flatMap(cluster -> cluster.servers().stream())
                .toList();
        var ties = new TieDraft(door, addresses);
        String from = wantedFrom != null
                ? wantedFrom
                : pickSite(
                        servers.stream().filter(Server::isPrimary).toList(),
                        addresses,
                        ties.writersFirst(sites),
                        wantedTo);
        String to = wantedTo != null ? wantedTo : pickSite(servers, addresses, sites, from);
        if (!sites.contains(from) || !sites.contains(to) || from.equals(to)) {
            throw new ConfigRejectedException(List.of("Cannot plan a failover from " + from + " to " + to
                    + " (expected: two different sites out of " + sites + ")"));
        }
        Set<String> names = new HashSet<>();
        List<StoreDraft> stores = databases.clusters().stream()
                .map(cluster -> new StoreDraft(
                        ties.storeName(cluster, databases.clusters().size())
                                .filter(names::add)
                                .orElseGet(() -> uniqueName(cluster.target().database(), names)),
                        cluster,
                        addresses,
                        from,
                        to))
                .toList();

        var yaml = new DraftYaml();
        yaml.comment(
                0,
                "Moves clients from " + from + " to " + to + ". Work through the TODO comments, then run"
                        + " `headgate drill check`, `ready` and `rehearse`.");
        yaml.line(0, "from: " + scalar(from));
        yaml.line(0, "to: " + scalar(to));
        if (configuration != null) {
            yaml.comment(
                    0,
                    "Enough for a rehearsal. To move clients, nodes must share their configuration; then remove this.");
            yaml.line(0, "configuration: " + scalar(configuration));
        }
        var service = new ServiceDraft(door, from);
        service.writeCa(yaml, /* isShared= */ configuration == null);
        if (door.dns() != null) {
            yaml.comment(0, "Unless this machine's resolver knows your zones, add: name-servers: [\"IP:53\", ...]");
        }
        yaml.blank();
        service.write(yaml);
        if (!stores.isEmpty()) {
            yaml.blank();
            yaml.line(0, "stores:");
            stores.forEach(store -> store.write(
                    yaml, databases.passwordFile(), databases.hasPassword(), /* isShared= */ configuration == null));
            stores.forEach(StoreDraft::registerServers);
        }
        ties.write(yaml, stores.stream().map(StoreDraft::name).toList(), from);
        yaml.blank();
        steps(yaml, stores.stream().map(StoreDraft::name).toList(), service.hasJourney());
        yaml.blank();
        SandboxDraft.sites(yaml, door, addresses, from, to);
        yaml.blank();
        SandboxDraft.applications(
                yaml,
                door.pools(),
                to,
                (pool, endpoint) -> servers.stream().anyMatch(server -> addresses.isAt(server, endpoint))
                        || ties.standsForMissingStore(
                                pool, stores.stream().map(StoreDraft::name).toList()));
        return yaml.toString();
    }

    /** Returns the first site other than {@code taken}, preferring sites that have one of {@code servers}. */
    private static String pickSite(
            List<Server> servers, SiteAddresses addresses, List<String> sites, @Nullable String taken) {
        List<String> candidates = new ArrayList<>();
        servers.forEach(server -> addresses.siteOf(server.host()).ifPresent(candidates::add));
        candidates.addAll(sites);
        return candidates.stream()
                .filter(site -> sites.contains(site) && !Objects.equals(site, taken))
                .findFirst()
                .orElse("");
    }

    private static List<InetAddress> resolve(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException _) {
            return List.of();
        }
    }

    /** Turns text into a name that a plan accepts and that is not in {@code taken}, and adds it there. */
    static String uniqueName(String text, Set<String> taken) {
        String valid = text.replaceAll("[^A-Za-z0-9_.-]", "-").replaceFirst("^[_.-]+", "");
        String base = valid.isEmpty() ? "unnamed" : valid.substring(0, Math.min(valid.length(), MAX_NAME));
        String name = base;
        for (int number = 2; !taken.add(name); number++) {
            name = base + "-" + number;
        }
        return name;
    }

    private static void steps(DraftYaml yaml, List<String> stores, boolean hasJourney) {
        if (stores.isEmpty()) {
            yaml.comment(
                    0, "Without a data store clients can move gradually. `headgate drill new --postgres` adds one.");
        }
        yaml.line(0, "steps:");
        yaml.line(1, "ask: { confirm: \"Has everyone who needs to know been told?\" }");
        storeSteps(yaml, "fence", stores);
        storeSteps(yaml, "promote", stores);
        if (hasJourney) {
            yaml.line(1, "try: { verify: [look] }");
        }
        yaml.line(1, "move:");
        // After the fence the source site cannot write, so its clients have to move at once.
        yaml.line(2, stores.isEmpty() ? "shift: [5%, 25%, 100%]" : "shift: 100%");
        if (hasJourney) {
            yaml.line(2, "ensures: { journeys: [look], for: 30s }");
        }
        storeSteps(yaml, "rejoin", stores);
        if (stores.isEmpty()) {
            yaml.blank();
            yaml.line(0, "practice: { share: 5%, for: 10m, days: [tue], at: \"10:00\" }");
        }
    }

    private static void storeSteps(DraftYaml yaml, String action, List<String> stores) {
        // A failback adds steps named rejoin-STORE, so the plan's own must have other names.
        stores.forEach(
                store -> yaml.line(1, scalar(store + "-" + action) + ": { " + action + ": " + scalar(store) + " }"));
    }
}
