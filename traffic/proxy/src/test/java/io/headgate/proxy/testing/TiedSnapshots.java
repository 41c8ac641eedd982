package io.headgate.proxy.testing;

import io.headgate.balance.BalancerPlan;
import io.headgate.balance.EndpointSpec;
import io.headgate.balance.NewWorkPolicy;
import io.headgate.balance.WriterTie;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.TieTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Ties the snapshots of other fixtures to the data store {@value #STORE}, whose initial writer is {@code east}. */
public final class TiedSnapshots {
    public static final String STORE = "orders";

    private TiedSnapshots() {}

    /** Puts the first endpoint of each pool at {@code east} and the others at {@code west}, without a tie. */
    public static ProxySnapshot atSites(ProxySnapshot snapshot) {
        return with(snapshot, TieTable.NONE);
    }

    /** Like {@link #atSites}, and ties every pool. */
    public static ProxySnapshot tied(ProxySnapshot snapshot, WriterTie.Elsewhere elsewhere) {
        Map<String, WriterTie> byPool = new HashMap<>();
        snapshot.pools().forEach(pool -> byPool.put(pool.name(), new WriterTie(STORE, elsewhere)));
        return with(snapshot, new TieTable(Map.of(STORE, "east"), byPool, Map.of()));
    }

    private static ProxySnapshot with(ProxySnapshot snapshot, TieTable ties) {
        List<Pool> pools = snapshot.pools().stream().map(TiedSnapshots::pool).toList();
        return new ProxySnapshot(
                snapshot.revision(),
                snapshot.listeners(),
                pools,
                snapshot.identityHeaders(),
                snapshot.secretParameters(),
                ties);
    }

    @SuppressWarnings("NullAway") // it does not see @Nullable on a nested type that it reads from a class file
    private static Pool pool(Pool pool) {
        List<EndpointSpec> specs = new ArrayList<>();
        List<Pool.Endpoint> endpoints = new ArrayList<>();
        for (Pool.Endpoint endpoint : pool.endpoints()) {
            String site = specs.isEmpty() ? "east" : "west";
            String id = site + "/" + endpoint.id();
            specs.add(new EndpointSpec(id, site, 1, NewWorkPolicy.ALWAYS));
            endpoints.add(new Pool.Endpoint(id, site, endpoint.destination()));
        }
        return new Pool(
                pool.name(),
                BalancerPlan.compile(pool.plan().config(), specs).withSites(),
                endpoints,
                pool.hashKey(),
                pool.protocol(),
                pool.tls(),
                pool.proxyHeader(),
                pool.persistence(),
                pool.health(),
                pool.timeouts(),
                pool.retryBudget());
    }
}
