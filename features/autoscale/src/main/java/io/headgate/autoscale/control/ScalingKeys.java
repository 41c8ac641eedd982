package io.headgate.autoscale.control;

import io.headgate.autoscale.recommend.RecommenderState;
import io.headgate.base.Attempt;
import io.headgate.base.Json;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Defines the store keys and value encodings of autoscaling. Stateless.
 *
 * <ul>
 *   <li>{@code /headgate/scaling/sizes/orders/TARGET}: the active {@link ScalingDecision}, written by the leader.
 *   <li>{@code /headgate/scaling/sizes/wishes/TARGET}: a {@link ManualOverride}, written by the process that handles
 *       the request.
 *   <li>{@code /headgate/scaling/sizes/resumes/TARGET}: a {@link ResumeRequest}, until the leader takes it.
 *   <li>{@code /headgate/scaling/sizes/requests/ID}: a {@link CapacityRequest}, written by a drill.
 *   <li>{@code /headgate/scaling/sizes/problems/TARGET}: why the leader cannot make the first decision.
 *   <li>{@code /headgate/scaling/sizes/replicas/TARGET/NODE}: a node's replica addresses, under its lease.
 *   <li>{@code /headgate/scaling/sizes/calls/NODE}: since when requests wait there for a pool to wake, under its lease.
 *   <li>{@code /headgate/scaling/demand/nodes/NODE}: a {@link NodeLoad}, under the node's lease.
 *   <li>{@code /headgate/scaling/demand/targets/TARGET}: the recommender's state, written by the leader.
 *   <li>{@code /headgate/scaling/demand/forecasts/TARGET}: a snapshot of the forecast, written by the leader.
 * </ul>
 */
public final class ScalingKeys {
    private static final String ROOT = "/headgate/scaling/";
    private static final String SIZES_ROOT = ROOT + "sizes/";
    private static final String ORDERS_ROOT = SIZES_ROOT + "orders/";
    private static final String WISHES_ROOT = SIZES_ROOT + "wishes/";
    private static final String RESUMES_ROOT = SIZES_ROOT + "resumes/";
    private static final String REQUESTS_ROOT = SIZES_ROOT + "requests/";
    private static final String PROBLEMS_ROOT = SIZES_ROOT + "problems/";
    private static final String REPLICAS_ROOT = SIZES_ROOT + "replicas/";
    private static final String CALLS_ROOT = SIZES_ROOT + "calls/";
    private static final String NODES_ROOT = ROOT + "demand/nodes/";
    private static final String TARGETS_ROOT = ROOT + "demand/targets/";
    private static final String FORECASTS_ROOT = ROOT + "demand/forecasts/";

    public static final KeyRange ALL = KeyRange.prefix(Bytes.of(ROOT));

    /** The keys that every node follows. They change when a size does, or when requests wait for a pool to wake. */
    static final KeyRange SIZES = KeyRange.prefix(Bytes.of(SIZES_ROOT));

    /** {@link #SIZES} without {@code calls/}, which sorts first: it may have a key for each node, and only wakes. */
    private static final KeyRange POLLED = new KeyRange(Bytes.of(ORDERS_ROOT), SIZES.to());

    static final KeyRange NODES = KeyRange.prefix(Bytes.of(NODES_ROOT));

    private ScalingKeys() {}

    static Bytes order(String target) {
        return Bytes.of(ORDERS_ROOT + target);
    }

    static Bytes wish(String target) {
        return Bytes.of(WISHES_ROOT + target);
    }

    static Bytes resume(String target) {
        return Bytes.of(RESUMES_ROOT + target);
    }

    static Bytes request(String id) {
        return Bytes.of(REQUESTS_ROOT + id);
    }

    static Bytes problem(String target) {
        return Bytes.of(PROBLEMS_ROOT + target);
    }

    static Bytes replicas(String target, String node) {
        return Bytes.of(REPLICAS_ROOT + target + "/" + node);
    }

    static Bytes call(String node) {
        return Bytes.of(CALLS_ROOT + node);
    }

    static Bytes node(String node) {
        return Bytes.of(NODES_ROOT + node);
    }

    static Bytes target(String target) {
        return Bytes.of(TARGETS_ROOT + target);
    }

    static Bytes forecast(String target) {
        return Bytes.of(FORECASTS_ROOT + target);
    }

    static Bytes value(Object record) {
        return Bytes.of(Json.line(record));
    }

    static String node(KeyValue use) {
        return use.key().text().substring(NODES_ROOT.length());
    }

    /** Why the size of a target cannot be read. */
    record StartupProblem(String problem) {}

    /** Replicas of a node. */
    record NodeReplicas(List<ReplicaEndpoint> replicas) {
        NodeReplicas {
            replicas = List.copyOf(replicas);
        }
    }

    /** What the recommender of a target knew, and in which measure. */
    record SavedRecommender(String measure, RecommenderState state) {}

    /** All that every node goes by. */
    static ScalingSnapshot sizes(Store store, Consumer<String> problems) {
        Map<String, ScalingDecision> orders = new TreeMap<>();
        Map<String, ManualOverride> wishes = new TreeMap<>();
        Map<String, Map<String, List<ReplicaEndpoint>>> replicas = new TreeMap<>();
        Map<String, ResumeRequest> resumes = new TreeMap<>();
        Map<String, String> startupProblems = new TreeMap<>();
        Map<String, CapacityRequest> requests = new TreeMap<>();
        for (KeyValue found : store.range(POLLED, 0)) {
            String key = found.key().text();
            if (key.startsWith(ORDERS_ROOT)) {
                read(found, ScalingDecision.class, problems)
                        .ifPresent(order -> orders.put(key.substring(ORDERS_ROOT.length()), order));
            } else if (key.startsWith(WISHES_ROOT)) {
                read(found, ManualOverride.class, problems)
                        .ifPresent(wish -> wishes.put(key.substring(WISHES_ROOT.length()), wish));
            } else if (key.startsWith(RESUMES_ROOT)) {
                read(found, ResumeRequest.class, problems)
                        .ifPresent(request -> resumes.put(key.substring(RESUMES_ROOT.length()), request));
            } else if (key.startsWith(REQUESTS_ROOT)) {
                read(found, CapacityRequest.class, problems).ifPresent(request -> requests.put(request.id(), request));
            } else if (key.startsWith(PROBLEMS_ROOT)) {
                read(found, StartupProblem.class, problems)
                        .ifPresent(its -> startupProblems.put(key.substring(PROBLEMS_ROOT.length()), its.problem()));
            } else if (key.startsWith(REPLICAS_ROOT)) {
                String[] names = key.substring(REPLICAS_ROOT.length()).split("/", 2);
                read(found, NodeReplicas.class, problems)
                        .ifPresent(its -> replicas.computeIfAbsent(names[0], _ -> new TreeMap<>())
                                .put(names[1], its.replicas()));
            }
        }
        return new ScalingSnapshot(orders, wishes, replicas, resumes, startupProblems, requests);
    }

    /** Reads the valid loads of all nodes, by node. */
    static Map<String, NodeLoad> loads(Store store) {
        Map<String, NodeLoad> loads = new TreeMap<>();
        for (KeyValue found : store.range(NODES, 0)) {
            read(found, NodeLoad.class, _ -> {}).ifPresent(load -> loads.put(node(found), load));
        }
        return loads;
    }

    /**
     * Decodes a stored value. An invalid value is treated as absent, so that it cannot stop all autoscaling.
     *
     * @param problems receives a message if the value is invalid
     */
    static <T> Optional<T> read(KeyValue found, Class<T> type, Consumer<String> problems) {
        return switch (Attempt.at(() -> Json.read(found.value().toArray(), type))) {
            case Attempt.Made<T>(var value) -> Optional.of(value);
            case Attempt.Failed<T>(var why) -> {
                problems.accept("ignoring the invalid record " + found.key().text() + ": " + why);
                yield Optional.empty();
            }
        };
    }
}
