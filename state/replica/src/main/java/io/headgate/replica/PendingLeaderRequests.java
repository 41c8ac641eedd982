package io.headgate.replica;

import io.headgate.replica.protocol.PeerMessage.RequestBody;
import io.headgate.replica.protocol.PeerMessage.ResponseBody;
import io.headgate.store.ChangeRefused;
import io.headgate.store.Unavailable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this member's requests to the leader, and resends each to the current leader until it gets a response or times
 * out. A response takes effect once this member has applied the slot that it refers to.
 *
 * <p>Confined to the replica's thread.
 */
final class PendingLeaderRequests {
    /** The limit on pending requests, each of which takes about 200 bytes. */
    static final int MAX_PENDING = 100_000;

    private final Map<Long, Open> open = new LinkedHashMap<>();

    /** The requests whose response refers to a slot that is not applied yet, in order of arrival. */
    private final List<Open> answered = new ArrayList<>();

    private long lastId;

    /**
     * Ids must not repeat across restarts. Otherwise a late response to the previous process completes a read with an
     * outdated slot, and the leader takes a new membership change for a retry and repeats its old response.
     *
     * @param incarnation different at each start; Fibonacci hashing spreads nearby values far apart in 62 bits
     */
    PendingLeaderRequests(long incarnation) {
        lastId = (incarnation * 0x9e3779b97f4a7c15L) >>> 2;
    }

    private static final class Open {
        final RequestBody request;
        final long deadlineNanos;
        final CompletableFuture<Long> future;
        ResponseBody.@Nullable Done done;

        Open(RequestBody request, long deadlineNanos, CompletableFuture<Long> future) {
            this.request = request;
            this.deadlineNanos = deadlineNanos;
            this.future = future;
        }
    }

    /**
     * Registers a request under an id that is greater than all earlier ones.
     *
     * @param future completes with the response's value
     * @return the id, or 0 if too many requests are pending, in which case the future has failed
     */
    long add(RequestBody request, long deadlineNanos, CompletableFuture<Long> future) {
        if (open.size() >= MAX_PENDING) {
            future.completeExceptionally(Unavailable.answer(
                    Unavailable.Reason.OVERLOADED,
                    /* definite= */ true,
                    MAX_PENDING + " requests to the leader are pending"));
            return 0;
        }
        open.put(++lastId, new Open(request, deadlineNanos, future));
        return lastId;
    }

    /** Returns the requests that have no response yet, in id order. */
    Map<Long, RequestBody> unanswered() {
        Map<Long, RequestBody> unanswered = new LinkedHashMap<>();
        open.forEach((id, each) -> unanswered.put(id, each.request));
        return unanswered;
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** Handles the leader's response, or ignores it if the request is no longer pending. */
    void handleResponse(long id, ResponseBody response, long appliedSlot) {
        Open request = open.remove(id);
        if (request == null) {
            return;
        }
        switch (response) {
            case ResponseBody.Failed(var reason, var definite, var why) ->
                request.future.completeExceptionally(Unavailable.answer(reason, definite, why));
            case ResponseBody.Refused(var reason, var why) ->
                request.future.completeExceptionally(new ChangeRefused(reason, why));
            case ResponseBody.Done done when done.slot() <= appliedSlot -> request.future.complete(done.value());
            case ResponseBody.Done done -> {
                request.done = done;
                answered.add(request);
            }
        }
    }

    /** Returns the ids of the requested membership changes that this state does not reflect. */
    Set<Long> unapplied(AppliedState state) {
        Set<Long> unapplied = new TreeSet<>();
        open.forEach((id, each) -> {
            if (each.request instanceof RequestBody.Change(var change)
                    && !LeaderRequestHandler.isApplied(change, state)) {
                unapplied.add(id);
            }
        });
        return unapplied;
    }

    /** Completes the requests that an applied membership change satisfies, because their leader may be gone. */
    void adopted(Set<Long> unappliedBefore, AppliedState now) {
        unappliedBefore.removeAll(unapplied(now));
        for (long id : unappliedBefore) {
            Open made = open.remove(id);
            if (made != null) {
                made.future.complete(0L);
            }
        }
    }

    /** Completes the requests that were waiting for this member to apply the log through a slot. */
    void applied(long slot) {
        if (answered.isEmpty()) {
            return;
        }
        List<Open> ready = new ArrayList<>();
        answered.removeIf(each -> each.done != null && each.done.slot() <= slot && ready.add(each));
        for (Open each : ready) {
            if (each.done != null) {
                each.future.complete(each.done.value());
            }
        }
    }

    /** Fails the requests whose deadline has passed. */
    void expire(long nowNanos) {
        List<Open> late = new ArrayList<>();
        open.values().removeIf(each -> each.deadlineNanos - nowNanos <= 0 && late.add(each));
        answered.removeIf(each -> each.deadlineNanos - nowNanos <= 0 && late.add(each));
        for (Open each : late) {
            each.future.completeExceptionally(Unavailable.answer(
                    Unavailable.Reason.TIMEOUT,
                    /* definite= */ isReadOnly(each.request),
                    "the leader did not respond in time"));
        }
    }

    /** Fails all requests. */
    void stop(Unavailable.Reason reason, String why) {
        List<Open> all = new ArrayList<>(open.values());
        all.addAll(answered);
        open.clear();
        answered.clear();
        for (Open each : all) {
            each.future.completeExceptionally(Unavailable.answer(reason, isReadOnly(each.request), why));
        }
    }

    /** Returns whether a request has no side effects, so that any failure of it is definite. */
    private static boolean isReadOnly(RequestBody request) {
        return switch (request) {
            case RequestBody.ReadIndex _, RequestBody.TimeToLive _ -> true;
            case RequestBody.KeepAlive _, RequestBody.Change _, RequestBody.Transfer _ -> false;
        };
    }
}
