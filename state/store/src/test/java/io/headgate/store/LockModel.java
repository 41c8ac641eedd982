package io.headgate.store;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** A slow and obvious lock table, for calls of one item. It detects cycles of queue order, but cannot resolve them. */
final class LockModel {
    record Holder(int owner, Bytes resource) {}

    record Queued(int owner, LockItem item) {}

    final Map<Holder, Integer> held = new HashMap<>();

    /** The waiters for all resources. */
    final List<Queued> queue = new ArrayList<>();

    /** Returns the type of the reply. */
    Class<? extends LockReply> acquire(int owner, LockItem item, boolean mayWait) {
        var request = new Queued(owner, item);
        if (mayWait && queue.contains(request)) {
            return LockReply.Blocked.class;
        }
        release(owner, item.resource(), 0);
        long place = queue.stream()
                .takeWhile(other -> !other.item.resource().equals(item.resource())
                        || !holders(other).contains(owner))
                .count();
        queue.add((int) place, request);
        grant();
        if (!queue.contains(request)) {
            return LockReply.Granted.class;
        }
        boolean isDeadlock = mayWait && isInCycle(owner, waiter -> edges(waiter, this::holders));
        if (isDeadlock || !mayWait) {
            queue.remove(request);
        }
        return isDeadlock ? LockReply.Deadlock.class : LockReply.Blocked.class;
    }

    void release(int owner, Bytes resource, int modes) {
        queue.removeIf(waiter -> waiter.owner == owner);
        held.computeIfPresent(new Holder(owner, resource), (_, old) -> (old & ~modes) == 0 ? null : old & ~modes);
        grant();
    }

    private void grant() {
        for (Queued waiter : List.copyOf(queue)) {
            if (blockers(waiter).isEmpty()) {
                queue.remove(waiter);
                held.merge(new Holder(waiter.owner, waiter.item.resource()), waiter.item.modes(), (a, b) -> a | b);
            }
        }
    }

    Set<Integer> blockersOf(int owner) {
        return edges(owner, this::blockers);
    }

    private Set<Integer> edges(int owner, Function<Queued, Set<Integer>> kind) {
        return queue.stream()
                .filter(waiter -> waiter.owner == owner)
                .map(kind)
                .findAny()
                .orElse(Set.of());
    }

    private Set<Integer> holders(Queued waiter) {
        Set<Integer> found = new HashSet<>();
        held.forEach((holder, modes) -> {
            if (holder.owner != waiter.owner && conflicts(waiter.item, holder.resource, modes)) {
                found.add(holder.owner);
            }
        });
        return found;
    }

    private Set<Integer> blockers(Queued waiter) {
        Set<Integer> found = holders(waiter);
        for (Queued earlier : queue.subList(0, queue.indexOf(waiter))) {
            if (waiter.item.isFair() && conflicts(waiter.item, earlier.item.resource(), earlier.item.modes())) {
                found.add(earlier.owner);
            }
        }
        return found;
    }

    static boolean conflicts(LockItem item, Bytes resource, int modes) {
        return item.resource().equals(resource) && (item.conflicts() & modes) != 0;
    }

    static boolean isInCycle(int owner, Function<Integer, Set<Integer>> edges) {
        Set<Integer> reached = new HashSet<>(edges.apply(owner));
        for (int size = 0; size != reached.size(); ) {
            size = reached.size();
            List.copyOf(reached).forEach(each -> reached.addAll(edges.apply(each)));
        }
        return reached.contains(owner);
    }
}
