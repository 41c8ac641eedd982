package io.headgate.proxy.upstream;

import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One worker's UDP sessions of one endpoint that may be evicted when the endpoint is at its connection limit. Sans-I/O.
 * Guarded by this object's lock, which other workers take only at the limit.
 *
 * <p>UDP does not signal the end of a session. DNS, NTP and syslog clients use a new port for each message, so with an
 * idle timeout of 30 s, 34 messages per second would occupy all 1,000 connections of an endpoint. Their sessions are
 * therefore evicted, the longest idle first. Long two-way flows, such as QUIC or WireGuard, are never in this queue.
 */
public final class UdpEvictionQueue {
    /** The most datagrams that the client of a short session sends: an NTP burst has 8. */
    public static final int SHORT_SESSION_DATAGRAMS = 8;

    /** A reply is no longer expected after this time, which is the default timeout of stub resolvers. */
    public static final long REPLY_TIMEOUT_NANOS = 5_000_000_000L;

    /** A session and its traffic. Other workers call it too, and see at least the values of the last update. */
    public interface Session {
        /** Returns the number of datagrams from the client. */
        long requests();

        /** Returns the number of datagrams from the endpoint. */
        long replies();

        long lastRequestNanos();

        /** Returns whether the session's listener has never seen a reply, as with syslog. */
        boolean isOneWay();

        /** Frees the session's place at its endpoint at once, and ends the session on its own worker. */
        void evict();
    }

    // Both are ordered by the time of the last datagram.
    private final LinkedHashSet<Session> answered = new LinkedHashSet<>();
    private final LinkedHashSet<Session> unanswered = new LinkedHashSet<>();

    /** The size of both sets. Written under the lock, read by any worker. */
    private volatile int size;

    /** Records that a session has just carried a datagram. */
    public synchronized void update(Session session) {
        answered.remove(session);
        unanswered.remove(session);
        if (isShort(session) || session.replies() == 0) {
            (session.replies() >= session.requests() ? answered : unanswered).add(session);
        }
        size = answered.size() + unanswered.size();
    }

    public synchronized void remove(Session session) {
        answered.remove(session);
        unanswered.remove(session);
        size = answered.size() + unanswered.size();
    }

    /**
     * Removes the session to evict from the queues of all workers, or returns null. Evicting from this queue needs no
     * other worker, so it is preferred while it is at least half as long as the longest; its oldest session is then not
     * much younger than the others'.
     */
    @Nullable
    Session takeFromAny(List<UdpEvictionQueue> all, boolean isPoolFull, long nowNanos) {
        UdpEvictionQueue longest = this;
        for (UdpEvictionQueue queue : all) {
            longest = queue.size > longest.size ? queue : longest;
        }
        Session session = (2 * size >= longest.size ? this : longest).take(isPoolFull, nowNanos);
        for (var others = all.iterator(); session == null && others.hasNext(); ) {
            session = others.next().take(isPoolFull, nowNanos);
        }
        return session;
    }

    private synchronized @Nullable Session take(boolean isPoolFull, long nowNanos) {
        Session session = next(isPoolFull, nowNanos);
        if (session != null) {
            remove(session);
        }
        return session;
    }

    /**
     * Returns the session to evict, or null if all are in use.
     *
     * @param isPoolFull whether no other endpoint has room either; only then is an active one-way flow evicted
     */
    synchronized @Nullable Session next(boolean isPoolFull, long nowNanos) {
        if (!unanswered.isEmpty()) {
            Session eldest = unanswered.getFirst();
            boolean hasTimedOut = nowNanos - eldest.lastRequestNanos() >= REPLY_TIMEOUT_NANOS;
            if (hasTimedOut || (eldest.isOneWay() && (isPoolFull || isShort(eldest)))) {
                return eldest;
            }
        }
        return answered.isEmpty() ? null : answered.getFirst();
    }

    private static boolean isShort(Session session) {
        return session.requests() <= SHORT_SESSION_DATAGRAMS && session.replies() <= SHORT_SESSION_DATAGRAMS;
    }
}
