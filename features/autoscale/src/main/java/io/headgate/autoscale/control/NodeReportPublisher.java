package io.headgate.autoscale.control;

import io.headgate.autoscale.control.ScalingKeys.NodeReplicas;
import io.headgate.fleet.leader.ControllerContext;
import io.headgate.store.KeyRange;
import io.headgate.store.Store;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a node's scaling inputs to the store, under the node's lease: its request load, whether requests are
 * queued, and the replicas that it runs. Unchanged values are not written again. Confined to the controller thread.
 */
final class NodeReportPublisher {
    private final String node;

    // The values that are stored under this lease. Each is updated after its write, because the next one may fail.
    private long lease;
    private @Nullable NodeLoad storedLoad;
    private boolean hasCalledLeader;
    private final Map<String, List<ReplicaEndpoint>> storedReplicas = new HashMap<>();

    NodeReportPublisher(String node) {
        this.node = node;
    }

    /** @param restMillis the tolerated error in the stored time of a pool's last use */
    void publish(
            ControllerContext context, NodeLoad load, Map<String, List<ReplicaEndpoint>> replicas, long restMillis) {
        if (lease != context.lease()) {
            lease = context.lease();
            storedLoad = null;
            hasCalledLeader = false;
            storedReplicas.clear();
        }
        Store store = context.store();
        if (storedLoad == null || load.isNews(storedLoad, restMillis)) {
            store.put(ScalingKeys.node(node), ScalingKeys.value(load), lease);
            storedLoad = load;
        }
        boolean hasQueue = storedLoad.pools().values().stream().anyMatch(pool -> pool.waiting() > 0);
        if (hasQueue && !hasCalledLeader) {
            store.put(ScalingKeys.call(node), ScalingKeys.value(context.now().toString()), lease);
        }
        hasCalledLeader = hasQueue;
        publishReplicas(store, replicas);
    }

    private void publishReplicas(Store store, Map<String, List<ReplicaEndpoint>> replicas) {
        replicas.forEach((target, endpoints) -> {
            if (!endpoints.equals(storedReplicas.get(target))) {
                store.put(ScalingKeys.replicas(target, node), ScalingKeys.value(new NodeReplicas(endpoints)), lease);
                storedReplicas.put(target, endpoints);
            }
        });
        for (String target : List.copyOf(storedReplicas.keySet())) {
            if (!replicas.containsKey(target)) {
                store.delete(KeyRange.of(ScalingKeys.replicas(target, node)));
                storedReplicas.remove(target);
            }
        }
    }
}
