package io.headgate.etcd;

import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the total memory of responses that clients have not yet read. Large responses wait for space in arrival order.
 * Small ones wait only when twice the limit is in use, so clients that list everything and do not read block no others.
 *
 * <p>While somebody waits, a client has to take what it has asked for at a speed that any network between members has;
 * {@link #slow} names those who do not.
 *
 * <p>Any thread.
 */
final class ResponseMemoryBudget {
    /** The answers of puts, and of reads of a few keys. */
    private static final long SMALL_BYTES = 64 << 10;

    /** A client has this long in any case. */
    private static final long GRACE_NANOS = 10_000_000_000L;

    /** And a second more for each MiB. */
    private static final long NANOS_PER_BYTE = 1_000_000_000L >> 20;

    private final long mostBytes;
    private final long graceNanos;

    /** Guarded by this, as all below. */
    private long bytes;

    /** Those that have come in, the longest there first. */
    private final Set<Place> places = new LinkedHashSet<>();

    private final Deque<Place> waiting = new ArrayDeque<>();

    /** An answer to a client. What changes of it is guarded by the room. */
    static final class Place {
        private final @Nullable SocketAddress client;
        private final Runnable entered;
        private long bytes;

        /** The client is slow if it has not read its response by then. */
        private long deadlineNanos;

        /** Whether a streamed response waits for the server. Its deadline is then the time that the client has left. */
        private boolean isPaused;

        /**
         * @param client null if it has no address
         * @param entered called if it had to wait, on the thread of whoever has left
         */
        Place(@Nullable SocketAddress client, Runnable entered) {
            this.client = client;
            this.entered = entered;
        }
    }

    /** @param mostBytes that answers may take; a larger one comes in when it is the only one */
    ResponseMemoryBudget(long mostBytes) {
        this(mostBytes, GRACE_NANOS);
    }

    ResponseMemoryBudget(long mostBytes, long graceNanos) {
        this.graceNanos = graceNanos;
        this.mostBytes = mostBytes;
    }

    /** Takes room for an answer, or a place among those who wait for it. Returns whether it has come in. */
    synchronized boolean enter(Place place, long answerBytes, long nowNanos) {
        place.bytes = answerBytes;
        boolean isFree = place.bytes <= SMALL_BYTES || waiting.isEmpty();
        if (isFree && hasRoomFor(place)) {
            comeIn(place, nowNanos);
            return true;
        }
        waiting.add(place);
        return false;
    }

    /** Takes room for an answer that exists in any case; if it is in already, it is as large as this. */
    synchronized void force(Place place, long answerBytes, long nowNanos) {
        if (places.remove(place)) {
            bytes -= place.bytes;
        }
        place.bytes = answerBytes;
        comeIn(place, nowNanos);
    }

    private boolean hasRoomFor(Place place) {
        long most = place.bytes <= SMALL_BYTES ? 2 * mostBytes : mostBytes;
        return bytes == 0 || bytes + place.bytes <= most;
    }

    private void comeIn(Place place, long nowNanos) {
        places.add(place);
        bytes += place.bytes;
        place.deadlineNanos = nowNanos + graceNanos + place.bytes * NANOS_PER_BYTE;
        place.isPaused = false;
    }

    /** Stops the clock of a streamed response while the server prepares its next piece. */
    synchronized void pause(Place place, long nowNanos) {
        place.deadlineNanos = Math.min(graceNanos, place.deadlineNanos - nowNanos);
        place.isPaused = true;
    }

    /** Starts the clock again, with more time for a piece of this size. */
    synchronized void resume(Place place, long pieceBytes, long nowNanos) {
        place.deadlineNanos += nowNanos + pieceBytes * NANOS_PER_BYTE;
        place.isPaused = false;
    }

    /** Returns the number of responses that wait for space. */
    synchronized int waiting() {
        return waiting.size();
    }

    /** An answer was taken, or nobody wants it any more. Whoever waits and has room now comes in. */
    void leave(Place place, long nowNanos) {
        entering(place, nowNanos).forEach(entering -> entering.entered.run());
    }

    private synchronized List<Place> entering(Place place, long nowNanos) {
        if (places.remove(place)) {
            bytes -= place.bytes;
        } else {
            waiting.remove(place);
        }
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<Place> entering = new ArrayList<>();
        boolean isFirst = true;
        for (Iterator<Place> all = waiting.iterator(); all.hasNext(); ) {
            Place next = all.next();
            boolean isSmall = next.bytes <= SMALL_BYTES;
            if ((isSmall || isFirst) && hasRoomFor(next)) {
                all.remove();
                comeIn(next, nowNanos);
                entering.add(next);
            } else {
                isFirst &= isSmall;
            }
        }
        return Collections.unmodifiableList(entering);
    }

    /** Whether somebody waits. */
    synchronized boolean isFull() {
        return !waiting.isEmpty();
    }

    /** Clients that take their answers so slowly that others must not wait for them; nobody while nobody waits. */
    synchronized List<SocketAddress> slow(long nowNanos) {
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<SocketAddress> slow = new ArrayList<>();
        for (Place place : places) {
            boolean isSlow = !place.isPaused && nowNanos - place.deadlineNanos > 0;
            if (isSlow && place.client != null) {
                slow.add(place.client);
            }
        }
        return Collections.unmodifiableList(slow);
    }

    /** What is taken. */
    synchronized long bytes() {
        return bytes;
    }
}
