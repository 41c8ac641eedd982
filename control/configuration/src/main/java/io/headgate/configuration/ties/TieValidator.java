package io.headgate.configuration.ties;

import io.headgate.balance.WriterTie;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.model.ScalingConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.SourcePosition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rejects ties that conflict or cannot be enforced. A problem with {@code initial-writer} is only a warning, because
 * that key has no effect once a writer is recorded. Used for one read of a configuration.
 */
public final class TieValidator {
    private final Configuration configuration;
    private final ProblemCollector problems;
    private final WriterTies ties;
    private final Map<String, String> initialWriters = new HashMap<>();
    private final Map<String, PoolConfig> pools = new HashMap<>();

    /** The ties of all traffic to each pool. */
    private final Map<String, Set<WriterTie>> uses = new HashMap<>();

    public TieValidator(Configuration configuration, ProblemCollector problems) {
        this.configuration = configuration;
        this.problems = problems;
        ties = new WriterTies(configuration);
        configuration
                .all(ObjectKind.DATA_STORES)
                .forEach(store -> initialWriters.put(store.name(), store.initialWriter()));
        for (PoolConfig pool : configuration.pools()) {
            pools.put(pool.name(), pool);
            if (pool.follows() != null) {
                use(pool.name(), pool.follows());
            }
        }
    }

    public void validate() {
        for (HostConfig host : configuration.hosts()) {
            String key = "hosts." + host.pattern();
            host.routes().forEach(route -> checkRoute(route, key + ".routes"));
            host.pools().forEach(pool -> checkPoolBehindName(host, pool, key + ".pools"));
            if (host.dns() != null) {
                checkDns(host, host.dns().policy().sites(), key + ".dns");
            }
        }
        for (PoolConfig pool : configuration.pools()) {
            Set<WriterTie> used = uses.get(pool.name());
            if (used != null) {
                checkPool(pool, used);
            }
        }
    }

    private void use(String pool, WriterTie tie) {
        uses.computeIfAbsent(pool, _ -> new LinkedHashSet<>()).add(tie);
    }

    private void checkRoute(RouteConfig route, String key) {
        for (String pool : route.pools()) {
            requireSameDataStore(route.follows(), pool, route.source(), key);
            ties.tie(route, pool).ifPresent(tie -> use(pool, tie));
        }
    }

    private void checkPoolBehindName(HostConfig host, String name, String key) {
        requireSameDataStore(host.follows(), name, host.source(), key);
        PoolConfig pool = pools.get(name);
        if (host.follows() != null && pool != null && pool.follows() == null) {
            problems.warning(
                    Kind.CONFLICT,
                    host.source(),
                    key,
                    "only DNS follows " + host.follows().dataStore() + ", so a client with a cached address can still"
                            + " reach a former writer. Add follows to the pool " + name + ".");
        }
    }

    private void requireSameDataStore(@Nullable WriterTie tie, String name, SourcePosition at, String key) {
        PoolConfig pool = pools.get(name);
        WriterTie ofPool = pool == null ? null : pool.follows();
        if (tie != null && ofPool != null && !tie.dataStore().equals(ofPool.dataStore())) {
            problems.error(
                    Kind.CONFLICT,
                    at,
                    key,
                    "follows " + tie.dataStore() + ", but the pool " + name + " follows " + ofPool.dataStore()
                            + ". Use one data store for both, or another pool.");
        }
    }

    private void checkDns(HostConfig host, List<String> sites, String key) {
        Set<String> rejecting = ties.rejectingDataStores(host);
        if (rejecting.size() > 1) {
            problems.error(
                    Kind.CONFLICT,
                    host.source(),
                    key,
                    "the host's traffic follows " + String.join(" and ", rejecting) + " with elsewhere: reject, but DNS"
                            + " can follow only one writer. Use elsewhere: forward, or separate hosts.");
            return;
        }
        String writer = ties.dnsDataStore(host).map(initialWriters::get).orElse(null);
        if (writer != null && !sites.contains(writer)) {
            problems.warning(
                    Kind.CONFLICT,
                    host.source(),
                    key,
                    "the initial writer " + writer + " is not among the host's sites (" + String.join(", ", sites)
                            + "), so DNS cannot send clients to it. Add the site, or change initial-writer.");
        }
    }

    private void checkPool(PoolConfig pool, Set<WriterTie> used) {
        String key = "pools." + pool.name() + ".endpoints";
        List<ScalingConfig> scaled = configuration.all(ObjectKind.SCALING).stream()
                .filter(scaling -> scaling.pool().equals(pool.name()))
                .toList();
        Set<@Nullable String> sites = new HashSet<>();
        pool.endpoints().forEach(endpoint -> sites.add(endpoint.site()));
        pool.srvNames().forEach(srv -> sites.add(srv.site()));
        scaled.stream()
                .filter(scaling -> scaling.actuator().bringsEndpoints())
                .forEach(scaling -> sites.add(scaling.site()));
        if (!sites.contains(null)) {
            used.stream()
                    .map(WriterTie::dataStore)
                    .distinct()
                    .forEach(dataStore -> checkInitialWriter(dataStore, sites, pool.source(), key));
        } else if (!used.stream().allMatch(WriterTie::rejects)) {
            problems.error(
                    Kind.CONFLICT,
                    pool.source(),
                    key,
                    "traffic to this pool follows a data store, but cannot be forwarded to the writer's site because"
                            + " endpoints have no site. List them by site"
                            + (scaled.isEmpty() ? "" : " and set site under scaling") + ", or use elsewhere: reject.");
        }
    }

    private void checkInitialWriter(String dataStore, Set<@Nullable String> sites, SourcePosition at, String key) {
        String writer = initialWriters.get(dataStore);
        if (writer != null && !sites.contains(writer)) {
            problems.warning(
                    Kind.CONFLICT,
                    at,
                    key,
                    "no endpoint is at " + writer + ", the initial writer of " + dataStore + ", so tied traffic is"
                            + " rejected while that site is the writer. Add an endpoint, or change initial-writer.");
        }
    }
}
