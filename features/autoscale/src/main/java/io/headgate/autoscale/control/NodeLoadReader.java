package io.headgate.autoscale.control;

import io.headgate.fleet.store.RangeMirror;
import io.headgate.store.Store;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's copy of all nodes' loads. An idle node writes its load once a minute, so most polls of a large fleet
 * read nothing. Blocks; confined to the controller thread.
 */
final class NodeLoadReader {
    private final Consumer<String> problems;
    private @Nullable Store connection;
    private @Nullable RangeMirror<Optional<Map.Entry<String, NodeLoad>>> mirror;

    /** @param problems receives a message for each invalid record */
    NodeLoadReader(Consumer<String> problems) {
        this.problems = problems;
    }

    /** Returns the loads by node. */
    @SuppressWarnings("ReferenceEquality") // a watch belongs to one connection
    Map<String, NodeLoad> poll(Store store) {
        if (mirror == null || store != connection) {
            reset();
            connection = store;
            mirror = new RangeMirror<>(
                    store,
                    ScalingKeys.NODES,
                    found -> ScalingKeys.read(found, NodeLoad.class, problems)
                            .map(load -> Map.entry(ScalingKeys.node(found), load)));
        }
        Map<String, NodeLoad> loads = new HashMap<>();
        mirror.poll().forEach(parsed -> parsed.ifPresent(load -> loads.put(load.getKey(), load.getValue())));
        return loads;
    }

    /** Returns whether the latest poll may have missed a completed write. */
    boolean mayLag() {
        return mirror != null && mirror.mayLag();
    }

    /** Ends the watch, so that the next poll misses no write. A watch that is no longer polled ends by itself. */
    void reset() {
        if (mirror != null) {
            mirror.invalidate();
        }
    }
}
