package io.headgate.proxy.upstream;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * The upstreams of one endpoint that are bound to a client each (see {@link ClientBindings}), and the division of the
 * endpoint's connection limit between them and the shared one. Confined to one event loop.
 *
 * <p>Any client can get a binding by sending a header, so bindings must not be able to hold the limit. When a request
 * waits for room, an idle connection of another upstream is closed: a shared one first, then that of the oldest
 * binding, whose client has to authenticate again. Upstreams that wait take turns.
 */
final class BoundUpstreams {
    private final Upstream shared;
    /** Oldest first, each with the callback for its end. */
    private final Map<Upstream, Consumer<Upstream>> members = new LinkedHashMap<>();
    /** Upstreams with a request that the limit keeps from connecting, the shared one included; may be out of date. */
    private final SequencedSet<Upstream> waiting = new LinkedHashSet<>();

    BoundUpstreams(Upstream shared) {
        this.shared = shared;
        waiting.add(shared);
    }

    void add(Upstream bound, Consumer<Upstream> whenEnded) {
        members.put(bound, whenEnded);
        shared.stats().boundClients++;
    }

    /** Forgets an upstream that has neither connections nor pending requests. */
    void remove(Upstream bound) {
        waiting.remove(bound);
        Consumer<Upstream> whenEnded = members.remove(bound);
        if (whenEnded != null) {
            shared.stats().boundClients--;
            whenEnded.accept(bound);
        }
    }

    /** The action may end members. */
    void forEach(Consumer<Upstream> action) {
        List.copyOf(members.keySet()).forEach(action);
    }

    /** Whether a connection of {@code upstream} should close after its request, to make room for another upstream. */
    boolean isAnotherWaiting(Upstream upstream) {
        for (Upstream other : waiting) {
            if (!other.equals(upstream) && other.needsConnection()) {
                return true;
            }
        }
        return false;
    }

    /** Connects for waiting requests, or makes room for them, after the connections or queue of one have changed. */
    void serveWaiting(Upstream changed) {
        enqueue(changed);
        while (!waiting.isEmpty()) {
            Upstream first = waiting.getFirst();
            if (first.needsConnection() && !first.hasRoom()) {
                closeOneIdle();
                return;
            }
            waiting.removeFirst();
            first.connectForPending();
            enqueue(first);
        }
    }

    private void enqueue(Upstream upstream) {
        if (upstream.needsConnection()) {
            waiting.add(upstream);
        }
    }

    private void closeOneIdle() {
        if (shared.stats().idleConnections == 0 || shared.closeOneIdle()) {
            return;
        }
        for (Upstream bound : members.keySet()) {
            if (bound.closeOneIdle()) {
                return;
            }
        }
    }
}
