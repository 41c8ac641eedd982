package io.headgate.autoscale.control;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The request load of all scaled pools on one node, as stored under the node's lease.
 *
 * @param process distinguishes two runs of a node, because a restart resets its counters
 * @param pools untied load by the pool's name, and tied load by {@link PoolLoad#tiedName}
 * @param ready the replicas that the node would send clients to, by target, while a {@link CapacityRequest} names
 *     their site; null if an earlier release wrote the record
 */
record NodeLoad(
        long process, Map<String, PoolLoad> pools, @Nullable Map<String, Integer> ready) {
    NodeLoad {
        pools = new TreeMap<>(pools);
        ready = ready == null ? null : new TreeMap<>(ready);
    }

    NodeLoad(long process, Map<String, PoolLoad> pools) {
        this(process, pools, Map.of());
    }

    /** Whether others should hear of it. */
    boolean isNews(NodeLoad told, long restMillis) {
        return told.pools.size() != pools.size()
                || !Objects.equals(ready, told.ready)
                || pools.entrySet().stream().anyMatch(each -> {
                    PoolLoad before = told.pools.get(each.getKey());
                    return before == null || each.getValue().isNews(before, restMillis);
                });
    }
}
