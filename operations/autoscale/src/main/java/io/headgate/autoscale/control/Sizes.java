package io.headgate.autoscale.control;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How large the targets are, as a node knows it. Immutable.
 *
 * @param orders in force, by target
 * @param wishes of people, by target; some may be over
 * @param replicas that bring their own endpoints, by target and node
 */
public record Sizes(
        Map<String, Order> orders, Map<String, Wish> wishes, Map<String, Map<String, List<Replica>>> replicas) {
    public static final Sizes UNKNOWN = new Sizes(Map.of(), Map.of(), Map.of());

    public Sizes {
        orders = new TreeMap<>(orders);
        wishes = new TreeMap<>(wishes);
        replicas = new TreeMap<>(replicas);
    }

    /** Null before anything was decided. */
    public @Nullable Order order(String target) {
        return orders.get(target);
    }

    /** Null if the load decides. */
    @Nullable
    Wish wish(String target) {
        return wishes.get(target);
    }

    /** The same after another decision. */
    Sizes with(String target, Order order) {
        Map<String, Order> all = new TreeMap<>(orders);
        all.put(target, order);
        return new Sizes(all, wishes, replicas);
    }

    public Map<String, List<Replica>> replicas(String target) {
        return Objects.requireNonNullElse(replicas.get(target), Map.of());
    }
}
