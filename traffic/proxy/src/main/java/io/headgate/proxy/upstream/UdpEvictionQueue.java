package io.headgate.proxy.upstream;

import java.util.LinkedHashSet;
import org.jspecify.annotations.Nullable;

/**
 * The UDP sessions of one endpoint that may be evicted when the endpoint is at its connection limit. Sans-I/O; confined
 * to one event loop; constant time per operation.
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

    /** A session and its traffic. */
    public interface Session {
        /** Returns the number of datagrams from the client. */
        long requests();

        /** Returns the number of datagrams from the endpoint. */
        long replies();

        long lastRequestNanos();

        /** Returns whether the session's listener has never seen a reply, as with syslog. */
        boolean isOneWay();

        /** Ends the session to make room at its endpoint. */
        void evict();
    }

    // Both are ordered by the time of the last datagram.
    private final LinkedHashSet<Session> answered = new LinkedHashSet<>();
    private final LinkedHashSet<Session> unanswered = new LinkedHashSet<>();

    /** Records that a session has just carried a datagram. */
    public void update(Session session) {
        remove(session);
        if (isShort(session) || session.replies() == 0) {
            (session.replies() >= session.requests() ? answered : unanswered).add(session);
        }
    }

    public void remove(Session session) {
        answered.remove(session);
        unanswered.remove(session);
    }

    /**
     * Returns the session to evict, or null if all are in use.
     *
     * @param isPoolFull whether no other endpoint has room either; only then is an active one-way flow evicted
     */
    @Nullable
    Session next(boolean isPoolFull, long nowNanos) {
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
