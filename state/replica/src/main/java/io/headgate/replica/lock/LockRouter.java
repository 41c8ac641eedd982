package io.headgate.replica.lock;

import io.headgate.replica.protocol.PeerMessage;
import io.headgate.store.LockCall;
import io.headgate.store.LockReply;
import io.headgate.store.LockService;
import io.headgate.store.Unavailable;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves lock calls while this member leads, and otherwise resends them to the leader until they get a reply or time
 * out. Confined to the replica's thread, except for {@link #table}.
 *
 * <p>A leader does not confirm its leadership for a call. A deposed one may grant locks until it steps down, which is
 * no worse than losing them.
 */
public final class LockRouter {
    /** A session has one call in flight, so this is far above what a member's clients need. */
    private static final int MAX_PENDING = 10_000;

    /** The items and owners of all pending calls, which take up to 200 bytes each. */
    private static final int MAX_PENDING_ITEMS = 1 << 17;

    /** Covers the election and the format upgrade of a new cluster, and ends before a client's timeout. */
    private static final long MAX_FORMAT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The state of the cluster's format. */
    public enum Support {
        PRESENT,
        /** The cluster is about to reach the format, so calls wait. */
        EXPECTED,
        ABSENT
    }

    /** The member around the router. */
    public interface Host {
        Support support();

        /** Thread-safe. */
        long nanoTime();

        /** Runs a task on the replica's thread. Thread-safe. */
        void execute(Runnable task);

        void after(long delayNanos, Runnable task);

        void send(long to, PeerMessage message);
    }

    /** @param dueNanos the time at which its poll ends */
    private record Pending(long id, LockCall call, long dueNanos, CompletableFuture<LockReply> reply) {}

    private final long self;
    private final long timeoutNanos;
    private final long resendNanos;
    private final Host host;
    private final Map<Long, Pending> pending = new LinkedHashMap<>();
    private int pendingItems;
    private long lastId;
    private long leader;

    /** Null unless this member leads and has served a call. Written by the replica's thread, read by any. */
    private volatile @Nullable LockService table;

    /** @param firstId random, so that a late reply to an earlier process matches no call */
    public LockRouter(long self, long firstId, Duration timeout, Duration resendAfter, Host host) {
        this.self = self;
        this.host = host;
        lastId = firstId;
        timeoutNanos = timeout.toNanos();
        resendNanos = resendAfter.toNanos();
    }

    /** Returns the table for direct calls from any thread, or null if they must use {@link #call}. */
    public @Nullable LockService table() {
        return table;
    }

    /** Executes a call at the leader. */
    public CompletableFuture<LockReply> call(LockCall call) {
        if (pending.size() >= MAX_PENDING || pendingItems + weight(call) > MAX_PENDING_ITEMS) {
            return CompletableFuture.failedFuture(Unavailable.answer(
                    Unavailable.Reason.OVERLOADED, /* definite= */ true, "too many lock requests are pending"));
        }
        var added = new Pending(++lastId, call, host.nanoTime() + waitNanos(call), new CompletableFuture<>());
        pending.put(added.id, added);
        pendingItems += weight(call);
        route(added);
        return added.reply;
    }

    private static int weight(LockCall call) {
        return switch (call) {
            case LockCall.Acquire acquire -> acquire.items().size();
            case LockCall.Release release -> release.items().size();
            case LockCall.KeepAlive(var owners) -> owners.size();
            case LockCall.End _, LockCall.Inspect _ -> 0;
        };
    }

    private static long waitNanos(LockCall call) {
        return TimeUnit.MILLISECONDS.toNanos(call.waitMillis());
    }

    private void route(Pending request) {
        Support support = host.support();
        if (support == Support.ABSENT) {
            remove(request).complete(new LockReply.Unsupported());
        } else if (support == Support.PRESENT && leader == self) {
            CompletableFuture<LockReply> reply = remove(request);
            var _ = serve(request.call).thenAccept(reply::complete);
        } else if (support == Support.PRESENT && leader != 0) {
            host.send(leader, new PeerMessage.LockRequest(request.id, request.call));
        }
    }

    private CompletableFuture<LockReply> remove(Pending request) {
        if (pending.remove(request.id) != null) {
            pendingItems -= weight(request.call);
        }
        return request.reply;
    }

    private CompletableFuture<LockReply> serve(LockCall call) {
        LockService existing = table;
        LockService service = existing == null ? new LockService(host::nanoTime) : existing;
        table = service;
        CompletableFuture<LockReply> reply = service.submit(call);
        if (!reply.isDone()) {
            host.after(waitNanos(call), () -> service.endPoll(call, reply));
        }
        return reply;
    }

    /** Serves a peer's call. A member that cannot do so ignores it, and the peer resends it. */
    public void receive(long from, PeerMessage.LockRequest request) {
        if (leader == self && host.support() == Support.PRESENT) {
            var _ = serve(request.call())
                    .thenAcceptAsync(
                            reply -> host.send(from, new PeerMessage.LockResponse(request.id(), reply)), host::execute);
        }
    }

    /** Completes a call, unless the reply is a duplicate or comes from a former leader. */
    public void receive(long from, PeerMessage.LockResponse response) {
        Pending request = pending.get(response.id());
        if (request != null && from == leader) {
            remove(request).complete(response.reply());
        }
    }

    /** Routes the pending calls again after a change of the leader, 0 for none, or of the format. */
    public void follow(long next) {
        leader = next;
        List<Pending> unanswered = List.copyOf(pending.values());
        if (next != self) {
            dropTable();
        }
        unanswered.forEach(this::route);
    }

    /** Expires owners and calls, and resends the calls whose replies are overdue. To be called periodically. */
    public void tick() {
        LockService service = table;
        if (host.support() == Support.ABSENT) {
            dropTable();
        } else if (service != null) {
            service.expireOwners();
        }
        for (Pending request : List.copyOf(pending.values())) {
            long overdueNanos = host.nanoTime() - request.dueNanos;
            if (overdueNanos >= MAX_FORMAT_WAIT_NANOS && host.support() != Support.PRESENT) {
                remove(request).complete(new LockReply.Unsupported());
            } else if (overdueNanos >= timeoutNanos) {
                fail(request, Unavailable.Reason.TIMEOUT, "the leader did not respond in time");
            } else if (overdueNanos >= resendNanos) {
                route(request);
            }
        }
    }

    /** Drops the table, and fails all pending calls. */
    public void stop(String why) {
        follow(0);
        List.copyOf(pending.values()).forEach(request -> fail(request, Unavailable.Reason.STOPPED, why));
    }

    private void fail(Pending request, Unavailable.Reason reason, String why) {
        remove(request).completeExceptionally(Unavailable.answer(reason, /* definite= */ false, why));
    }

    private void dropTable() {
        LockService dropped = table;
        table = null;
        if (dropped != null) {
            dropped.drop();
        }
    }
}
