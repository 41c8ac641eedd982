package io.headgate.store;

import io.headgate.store.LockQueue.Wait;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Searches for cycles among the waits of a {@link LockTable}. Visits only the waits that the start depends on.
 *
 * <p>Source: PostgreSQL's {@code src/backend/storage/lmgr/README}. A waiter has a <i>hard</i> edge to each conflicting
 * holder, and a <i>soft</i> edge to each conflicting waiter ahead of it. Only a cycle of hard edges is a deadlock.
 * PostgreSQL reverses soft edges, and backtracks if that closes another cycle. We remove them, which cannot.
 *
 * <p>Example: A shares x and C holds y. B waits for x exclusively, and C queues behind B to share x. When A waits for
 * y, the cycle A, C, B has the soft edge from C to B. Without it, C is granted x.
 */
final class WaitGraph {
    private WaitGraph() {}

    /** Returns a shortest cycle of hard edges that begins with this wait, or an empty list. */
    static List<Wait> deadlock(Wait start) {
        return cycle(start, WaitGraph::hardEdges);
    }

    /** Removes soft edges until no cycle contains a wait that has no deadlock. Returns the queues that changed. */
    static List<LockQueue> reorder(Wait start) {
        List<LockQueue> changed = new ArrayList<>();
        Function<Wait, List<Wait>> edges = from -> allEdges(from, start);
        for (List<Wait> cycle = cycle(start, edges); !cycle.isEmpty(); cycle = cycle(start, edges)) {
            // PostgreSQL also tries the last soft edge first.
            Wait to = start;
            Wait from = cycle.removeLast();
            while ((to.owner.modesOn(from.queue) & from.item.conflicts()) != 0) {
                to = from;
                from = cycle.removeLast();
            }
            from.passed.add(to);
            changed.add(from.queue);
        }
        return changed;
    }

    private static List<Wait> hardEdges(Wait from) {
        List<Wait> edges = new ArrayList<>();
        for (LockOwnerState holder : from.queue.holdersBlocking(from, Integer.MAX_VALUE)) {
            if (holder.wait != null) {
                edges.add(holder.wait);
            }
        }
        return edges;
    }

    /** Omits earlier waiters whose edges this one has too, so that a queue of equal requests takes linear time. */
    private static List<Wait> allEdges(Wait from, Wait start) {
        List<Wait> edges = hardEdges(from);
        boolean isPlain = from.passed.isEmpty() && from.owner.modesOn(from.queue) == 0;
        for (Wait earlier : from.queue.waitsBlocking(from, Integer.MAX_VALUE)) {
            if (earlier == start || !isPlain || (earlier.item.conflicts() & ~from.item.conflicts()) != 0) {
                edges.add(earlier);
            }
        }
        return edges;
    }

    private static List<Wait> cycle(Wait start, Function<Wait, List<Wait>> edges) {
        Map<Wait, Wait> reachedFrom = new HashMap<>();
        var frontier = new ArrayDeque<>(List.of(start));
        while (!frontier.isEmpty() && !reachedFrom.containsKey(start)) {
            Wait from = frontier.remove();
            for (Wait to : edges.apply(from)) {
                if (reachedFrom.putIfAbsent(to, from) == null) {
                    frontier.add(to);
                }
            }
        }
        List<Wait> backwards = new ArrayList<>();
        if (reachedFrom.containsKey(start)) {
            Wait wait = start;
            do {
                wait = Objects.requireNonNull(reachedFrom.get(wait));
                backwards.add(wait);
            } while (wait != start);
        }
        return new ArrayList<>(backwards.reversed());
    }
}
