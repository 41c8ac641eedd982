package io.headgate.autoscale.control;

import java.util.Map;
import java.util.TreeMap;

/**
 * The request load of all scaled pools on one node, as stored under the node's lease.
 *
 * @param process distinguishes two runs of a node, because a restart resets its counters
 * @param pools untied load by the pool's name, and tied load by {@link PoolLoad#tiedName}
 */
record NodeLoad(long process, Map<String, PoolLoad> pools) {
    NodeLoad {
        pools = new TreeMap<>(pools);
    }

    /** Whether others should hear of it. */
    boolean isNews(NodeLoad told, long restMillis) {
        return told.pools.size() != pools.size()
                || pools.entrySet().stream().anyMatch(each -> {
                    PoolLoad before = told.pools.get(each.getKey());
                    return before == null || each.getValue().isNews(before, restMillis);
                });
    }
}
