package io.headgate.store;

import io.headgate.store.LockQueue.Wait;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Builds the reply to {@link LockCall.Inspect}. */
final class LockListing {
    /** Tables have names up to this size and rows longer ones, so that many row locks do not hide a table's. */
    private static final int SHORT_NAME_BYTES = 8;

    private record Row(LockOwnerState owner, LockQueue queue) {}

    private LockListing() {}

    static LockReply of(
            Collection<LockOwnerState> waiters, Collection<LockOwnerState> owners, int limit, long nowNanos) {
        Stream<Row> held =
                Stream.concat(held(owners).filter(row -> row.queue.resource.size() <= SHORT_NAME_BYTES), held(owners));
        return new LockReply.Listing(Stream.concat(waiters.stream().flatMap(LockListing::waitAndBlockers), held)
                .distinct()
                .limit(limit)
                .map(row -> entry(row.owner, row.queue, nowNanos))
                .toList());
    }

    private static Stream<Row> held(Collection<LockOwnerState> owners) {
        return owners.stream().flatMap(owner -> owner.holds.keySet().stream().map(queue -> new Row(owner, queue)));
    }

    private static Stream<Row> waitAndBlockers(LockOwnerState waiter) {
        Wait wait = waiter.wait;
        return wait == null
                ? Stream.of()
                : Stream.concat(Stream.of(waiter), blockers(wait)).map(owner -> new Row(owner, wait.queue));
    }

    private static Stream<LockOwnerState> blockers(Wait wait) {
        Set<LockOwnerState> blockers = new LinkedHashSet<>(wait.queue.holdersBlocking(wait, LockEntry.MAX_BLOCKERS));
        wait.queue.waitsBlocking(wait, LockEntry.MAX_BLOCKERS).forEach(earlier -> blockers.add(earlier.owner));
        return blockers.stream().limit(LockEntry.MAX_BLOCKERS);
    }

    private static LockEntry entry(LockOwnerState owner, LockQueue queue, long nowNanos) {
        Wait wait = owner.wait;
        if (wait == null || wait.queue != queue) {
            return new LockEntry(queue.resource, owner.processId, owner.modesOn(queue), 0, 0, List.of());
        }
        return new LockEntry(
                queue.resource,
                owner.processId,
                owner.modesOn(queue),
                wait.item.modes(),
                TimeUnit.NANOSECONDS.toMillis(nowNanos - wait.sinceNanos),
                blockers(wait).map(blocker -> blocker.processId).toList());
    }
}
