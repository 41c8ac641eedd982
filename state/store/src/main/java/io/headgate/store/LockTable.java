package io.headgate.store;

import io.headgate.store.LockCall.Policy;
import io.headgate.store.LockQueue.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A volatile table of locks with FIFO queues and deadlock detection. Sans-I/O; guarded by its {@link LockService}. The
 * cost of a call does not depend on the number of unrelated locks. Not a stable API.
 *
 * <p>Invariant between calls: every waiter has a blocker, and the waits form no cycle.
 *
 * <p>A wait outlives its poll, and its outcome is not stored: the owner sends its items again, and finds them granted
 * or closes the same cycle again. So a lost reply needs no further handling.
 *
 * @param <C> identifies the caller that a reply is for
 */
public final class LockTable<C> {
    /** The time without a call or keep-alive after which an owner is removed. */
    public static final Duration OWNER_TTL = Duration.ofSeconds(10);

    /** An estimate of the heap for an owner, or for a lock without the name of its resource. */
    static final int ENTRY_BYTES = 256;

    private static final long OWNER_TTL_NANOS = OWNER_TTL.toNanos();

    /** The table's size: its pairs of owner and held resource, and its owners that wait. */
    public record Usage(int held, int waiters) {
        public static final Usage NONE = new Usage(0, 0);
    }

    /** An {@link LockCall.Acquire} in progress. */
    private final class Request {
        final LockOwnerState owner;
        final LockCall.Acquire call;
        final long reservedBytes;
        int grantedCount;

        /** Null once it has a reply. */
        @Nullable
        C caller;

        Request(LockOwnerState owner, LockCall.Acquire call, C caller) {
            this.owner = owner;
            this.call = call;
            this.caller = caller;
            long bytes = 0;
            for (LockItem item : call.items()) {
                bytes += ENTRY_BYTES + item.resource().size();
            }
            reservedBytes = bytes;
        }

        void reply(LockReply reply) {
            if (caller != null) {
                replies.accept(caller, reply);
                caller = null;
            }
        }

        LockReply blocked() {
            return new LockReply.Blocked(grantedCount, revision);
        }
    }

    private final long maxBytes;
    private final BiConsumer<C, LockReply> replies;
    private final Map<Bytes, LockQueue> queues = new HashMap<>();

    /** In the order of their expiry. */
    private final SequencedMap<Long, LockOwnerState> owners = new LinkedHashMap<>();

    /** Between calls, those of the owners that wait. */
    private final Map<LockOwnerState, Request> requests = new LinkedHashMap<>();

    /** The queues in which a waiter may have become grantable. Empty between calls. */
    private final SequencedSet<LockQueue> changed = new LinkedHashSet<>();

    private long nowNanos;
    private long revision;
    private long usedBytes;
    private int heldCount;

    /** @param replies receives exactly one reply for each call, and must not call this table */
    LockTable(long maxBytes, BiConsumer<C, LockReply> replies) {
        this.maxBytes = maxBytes;
        this.replies = replies;
    }

    Usage usage() {
        return new Usage(heldCount, requests.size());
    }

    /** Executes a call. Only a wait is replied to later, at the latest by {@link #endPoll}. */
    void call(LockCall call, C caller, long now) {
        advanceTo(now);
        switch (call) {
            case LockCall.Acquire probe when probe.policy() == Policy.PROBE -> replies.accept(caller, probe(probe));
            case LockCall.Acquire acquire -> acquire(acquire, caller);
            case LockCall.Release release -> replies.accept(caller, release(release));
            case LockCall.End end -> replies.accept(caller, end(end));
            case LockCall.KeepAlive(var ids) -> {
                ids.forEach(this::renew);
                replies.accept(caller, new LockReply.Granted(revision));
            }
            case LockCall.Inspect(var limit) ->
                replies.accept(caller, LockListing.of(requests.keySet(), owners.values(), limit, now));
        }
        grantWaiters();
    }

    /** Ends one caller's poll, unless it has its reply. */
    void endPoll(long owner, C caller, long now) {
        advanceTo(now);
        Request request = requests.get(owners.get(owner));
        if (request != null && caller.equals(request.caller)) {
            request.reply(request.blocked());
        }
    }

    /** Replies {@link LockReply.Lost} to all polls. The table must not be used afterwards. */
    void drop() {
        requests.values().forEach(request -> request.reply(new LockReply.Lost()));
    }

    /** Removes the owners that have expired. */
    void advanceTo(long now) {
        nowNanos = now;
        while (!owners.isEmpty()) {
            LockOwnerState oldest = owners.sequencedValues().getFirst();
            if (now - oldest.renewedAtNanos < OWNER_TTL_NANOS) {
                break;
            }
            remove(oldest);
        }
        grantWaiters();
    }

    private @Nullable LockOwnerState renew(Long id) {
        LockOwnerState owner = owners.get(id);
        if (owner != null) {
            owner.renewedAtNanos = nowNanos;
            owners.putLast(id, owner);
        }
        return owner;
    }

    private LockReply probe(LockCall.Acquire call) {
        LockOwnerState owner = owners.get(call.owner());
        for (int i = 0; i < call.items().size(); i++) {
            LockItem item = call.items().get(i);
            LockQueue queue = queues.get(item.resource());
            if (queue != null && !queue.admits(item, owner == null ? 0 : owner.modesOn(queue))) {
                return new LockReply.Blocked(i, revision);
            }
        }
        return new LockReply.Granted(revision);
    }

    private void acquire(LockCall.Acquire call, C caller) {
        if (call.sequence() == 0 && !owners.containsKey(call.owner()) && usedBytes + ENTRY_BYTES <= maxBytes) {
            owners.put(call.owner(), new LockOwnerState(call.owner(), call.processId()));
            usedBytes += ENTRY_BYTES;
        }
        LockOwnerState owner = renew(call.owner());
        if (owner == null) {
            replies.accept(caller, call.sequence() == 0 ? new LockReply.Full() : new LockReply.Lost());
        } else if (call.sequence() < owner.sequence) {
            replies.accept(caller, new LockReply.Blocked(0, revision));
        } else {
            owner.sequence = call.sequence();
            if (call.items().isEmpty()) {
                replies.accept(caller, new LockReply.Granted(revision));
            } else {
                start(new Request(owner, call, caller));
            }
        }
    }

    private void start(Request request) {
        Request replaced = requests.put(request.owner, request);
        usedBytes += request.reservedBytes;
        if (replaced != null) {
            usedBytes -= replaced.reservedBytes;
            replaced.reply(replaced.blocked());
        }
        if (usedBytes > maxBytes && (replaced == null || request.reservedBytes > replaced.reservedBytes)) {
            finish(request, new LockReply.Full());
            return;
        }
        if (!resumesWait(request)) {
            leaveQueue(request.owner);
            grantWaiters();
            proceed(request);
            grantWaiters();
        }
        if (request.call.waitMillis() == 0) {
            request.reply(request.blocked());
        }
    }

    /** Adopts the owner's place in a queue if that is for the first item of the request that the owner lacks. */
    private boolean resumesWait(Request request) {
        Wait wait = request.owner.wait;
        List<LockItem> items = request.call.items();
        int index = wait == null || request.call.policy() == Policy.NO_WAIT ? -1 : items.indexOf(wait.item);
        for (int i = 0; i < index; i++) {
            LockQueue queue = queues.get(items.get(i).resource());
            if ((items.get(i).modes() & ~(queue == null ? 0 : request.owner.modesOn(queue))) != 0) {
                return false;
            }
        }
        request.grantedCount = Math.max(0, index);
        return index >= 0;
    }

    /** Acquires the remaining items of a request whose owner is in no queue. */
    private void proceed(Request request) {
        LockOwnerState owner = request.owner;
        List<LockItem> items = request.call.items();
        for (; request.grantedCount < items.size(); request.grantedCount++) {
            LockItem item = items.get(request.grantedCount);
            LockQueue queue = queues.computeIfAbsent(item.resource(), LockQueue::new);
            int held = owner.modesOn(queue);
            if (!queue.admits(item, held)) {
                if (request.call.policy() == Policy.NO_WAIT) {
                    finish(request, request.blocked());
                } else {
                    queue.enqueue(owner, item, nowNanos);
                    breakCycles(owner);
                }
                return;
            }
            assign(owner, queue, held | item.modes());
        }
        finish(request, new LockReply.Granted(revision));
    }

    private void breakCycles(LockOwnerState requester) {
        for (Wait wait = requester.wait; wait != null; wait = requester.wait) {
            List<Wait> cycle = WaitGraph.deadlock(wait);
            if (cycle.isEmpty()) {
                changed.addAll(WaitGraph.reorder(wait));
                return;
            }
            Wait victim = Collections.min(cycle, Comparator.comparingInt(this::priorityOf));
            Collections.rotate(cycle, -cycle.indexOf(victim));
            List<Integer> processIds = cycle.stream()
                    .limit(LockCall.MAX_ENTRIES)
                    .map(member -> member.owner.processId)
                    .toList();
            Request request = requestOf(victim);
            finish(request, new LockReply.Deadlock(request.grantedCount, processIds));
        }
    }

    private int priorityOf(Wait wait) {
        return switch (requestOf(wait).call.policy()) {
            case WAIT_YIELDING -> 0;
            case WAIT, NO_WAIT, PROBE -> 1;
            case WAIT_WITH_PRIORITY -> 2;
        };
    }

    private Request requestOf(Wait wait) {
        return Objects.requireNonNull(requests.get(wait.owner));
    }

    /** Serves all changed queues before a request continues, so that it cannot overtake a grantable waiter. */
    private void grantWaiters() {
        while (!changed.isEmpty()) {
            List<Request> granted = new ArrayList<>();
            while (!changed.isEmpty()) {
                LockQueue queue = changed.removeFirst();
                for (Wait wait : List.copyOf(queue.waits())) {
                    if (queue.admits(wait)) {
                        queue.dequeue(wait);
                        assign(wait.owner, queue, wait.owner.modesOn(queue) | wait.item.modes());
                        granted.add(requestOf(wait));
                    }
                }
            }
            for (Request request : granted) {
                request.grantedCount++;
                proceed(request);
            }
        }
    }

    private void finish(Request request, LockReply reply) {
        leaveQueue(request.owner);
        requests.remove(request.owner);
        usedBytes -= request.reservedBytes;
        request.reply(reply);
    }

    private void leaveQueue(LockOwnerState owner) {
        Wait wait = owner.wait;
        if (wait != null) {
            wait.queue.dequeue(wait);
            changed.add(wait.queue);
            discardIfUnused(wait.queue);
        }
    }

    private LockReply release(LockCall.Release call) {
        LockOwnerState owner = renew(call.owner());
        if (owner != null && call.sequence() < owner.sequence) {
            return new LockReply.Granted(revision);
        }
        revision = Math.max(revision, call.revision());
        if (owner == null) {
            return new LockReply.Lost();
        }
        owner.sequence = call.sequence();
        Request request = requests.get(owner);
        if (request != null) {
            finish(request, request.blocked());
        }
        for (LockItem item : call.items()) {
            LockQueue queue = queues.get(item.resource());
            if (queue != null) {
                clear(owner, queue, item.modes());
            }
        }
        return new LockReply.Granted(revision);
    }

    private LockReply end(LockCall.End call) {
        revision = Math.max(revision, call.revision());
        LockOwnerState owner = owners.get(call.owner());
        if (owner != null) {
            remove(owner);
        }
        return new LockReply.Granted(revision);
    }

    private void remove(LockOwnerState owner) {
        Request request = requests.get(owner);
        if (request != null) {
            finish(request, new LockReply.Lost());
        }
        for (LockQueue queue : new ArrayList<>(owner.holds.keySet())) {
            clear(owner, queue, /* modes= */ ~0);
        }
        owners.remove(owner.id);
        usedBytes -= ENTRY_BYTES;
    }

    private void clear(LockOwnerState owner, LockQueue queue, int modes) {
        assign(owner, queue, owner.modesOn(queue) & ~modes);
        if (!queue.waits().isEmpty()) {
            changed.add(queue);
        }
    }

    private void assign(LockOwnerState owner, LockQueue queue, int modes) {
        int before = owner.holds.size();
        queue.assign(owner, modes);
        int added = owner.holds.size() - before;
        heldCount += added;
        usedBytes += (long) added * (ENTRY_BYTES + queue.resource.size());
        discardIfUnused(queue);
    }

    private void discardIfUnused(LockQueue queue) {
        if (queue.isUnused()) {
            queues.remove(queue.resource);
        }
    }
}
