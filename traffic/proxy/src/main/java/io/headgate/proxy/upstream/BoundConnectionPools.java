package io.headgate.proxy.upstream;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * One worker's connection pools to one endpoint that are each bound to one client (see {@link ClientBindings}).
 * Confined to one event loop.
 *
 * <p>Any client can get a binding by sending a header, so bindings must not be able to hold the connection limit. The
 * {@link ConnectionLimiter} therefore reclaims their idle connections, whose clients have to authenticate again.
 */
final class BoundConnectionPools {
    private record Member(long number, Consumer<ConnectionPool> whenEnded) {}

    private final Map<ConnectionPool, Member> members = new LinkedHashMap<>();

    /** The members that had an idle connection at their last update, by number. */
    private final NavigableMap<Long, ConnectionPool> idle = new TreeMap<>();

    void add(ConnectionPool bound, Consumer<ConnectionPool> whenEnded) {
        members.put(bound, new Member(bound.shared().nextBinding(), whenEnded));
        bound.stats().boundClients++;
    }

    /** @param hasEnded whether it has neither connections nor pending requests, and is to be removed */
    void update(ConnectionPool bound, boolean hasEnded) {
        Member member = members.get(bound);
        if (member == null) {
            return;
        }
        if (bound.connections().idle() > 0) {
            idle.put(member.number, bound);
        } else {
            idle.remove(member.number);
        }
        if (hasEnded) {
            members.remove(bound);
            bound.stats().boundClients--;
            member.whenEnded.accept(bound);
        }
    }

    /** Iterates over a copy, because the action may remove members. */
    void forEach(Consumer<ConnectionPool> action) {
        List.copyOf(members.keySet()).forEach(action);
    }

    /** Returns the number of the oldest binding with an idle connection, or {@link ConnectionLimiter#NO_BINDING}. */
    long oldestIdle() {
        // A member that has just started a request or lost its connection has not been updated yet.
        while (!idle.isEmpty() && idle.firstEntry().getValue().connections().idle() == 0) {
            idle.pollFirstEntry();
        }
        return idle.isEmpty() ? ConnectionLimiter.NO_BINDING : idle.firstKey();
    }

    /** Closes an idle connection of the binding that {@link #oldestIdle} has just found. */
    void reclaim() {
        idle.firstEntry().getValue().connections().reclaim();
    }
}
