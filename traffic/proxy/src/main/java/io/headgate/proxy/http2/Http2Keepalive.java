package io.headgate.proxy.http2;

/**
 * Detects dead upstream HTTP/2 connections: decides when to send a PING and when silence means that the connection is
 * lost. Sans-I/O; confined to one event loop.
 *
 * <p>TCP tells of a connection that was closed, not of one that a firewall or a failed machine has silently dropped:
 * what is sent then is repeated for a quarter of an hour. So a connection on which streams wait and nothing was read
 * for {@link #QUIET_NANOS} is asked.
 *
 * <pre>
 *   silent for 3 s             0.5 s                         3 s                              patience
 *   ──────────────► PING ─────────────► doubtful: new ─────────────► UNANSWERED: lost, if ─────────────► LOST
 *                                       streams go elsewhere         not even TCP took it
 * </pre>
 *
 * <p>Whatever is read ends the doubt. An endpoint whose machine has taken the PING is there and only busy, as one that
 * pauses to collect garbage or computes on its only thread: its streams wait for as long as a response may take.
 *
 * <p>Servers of gRPC count each PING since they last sent HEADERS or DATA that comes within 5 minutes of another, or of
 * the connection's beginning, and close at the third ({@code too_many_pings}). So no more than {@link #EARLY_PINGS} go
 * out between two such frames, and more only every {@link #SPACING_NANOS}.
 */
final class Http2Keepalive {
    /** Streams wait in silence for this long before the endpoint is asked. */
    static final long QUIET_NANOS = 3_000_000_000L;
    /** Longer than a round trip around the world: who has not answered by then is not asked for more. */
    static final long DOUBT_NANOS = 500_000_000L;
    /** Time for TCP to repeat the PING three times and to be heard. */
    static final long ANSWER_NANOS = 3_000_000_000L;

    static final int EARLY_PINGS = 2;
    /** The 5 minutes of gRPC, and some for the way. */
    static final long SPACING_NANOS = 310_000_000_000L;

    /** What the owner has to do. */
    enum Step {
        NOTHING,
        /** Send a PING. */
        PING,
        /** Look whether the peer's TCP has taken the PING: if not, the connection is lost. */
        UNANSWERED,
        /** The connection is lost. */
        LOST
    }

    private final long patienceNanos;
    private long readNanos;
    /** When the last PING went out; meaningful while {@link #asking}. */
    private long pingNanos;
    /** A PING is out, and nothing was read since. */
    private boolean asking;
    /** {@link Step#UNANSWERED} was said of this PING. */
    private boolean looked;
    /** Somebody has waited in vain, and nothing was read since. */
    private boolean suspect;
    /** PINGs that the endpoint may hold against us: those since its last HEADERS or DATA. */
    private int early;
    /** PINGs not acknowledged. */
    private int unacknowledged;
    /** When the endpoint had got the last PING at the latest, as far as is known; meaningful if there was one. */
    private long takenNanos;

    /** @param patienceNanos how long an endpoint that TCP can reach may leave a PING unanswered */
    Http2Keepalive(long patienceNanos, long nowNanos) {
        this.patienceNanos = Math.max(ANSWER_NANOS, patienceNanos);
        readNanos = nowNanos;
    }

    /** Something was read; true when that ends a doubt. */
    boolean read(long nowNanos) {
        boolean doubted = doubtful(nowNanos);
        readNanos = nowNanos;
        asking = false;
        suspect = false;
        return doubted;
    }

    /** HEADERS or DATA have come: the endpoint forgets the PINGs that it got before it sent them. */
    void content() {
        early = unacknowledged;
    }

    void acknowledged(long nowNanos) {
        takenNanos = nowNanos;
        unacknowledged = Math.max(0, unacknowledged - 1);
    }

    /**
     * A stream that began at {@code begunNanos} is given up without an answer. If it has waited for longer than a PING
     * would, and nothing else was read meanwhile, the connection is suspect.
     */
    void givenUp(long begunNanos, long nowNanos) {
        suspect |= nowNanos - begunNanos >= DOUBT_NANOS && readNanos - begunNanos < 0;
    }

    /** Whether new streams are better off elsewhere. */
    boolean doubtful(long nowNanos) {
        return suspect || (asking && nowNanos - pingNanos >= DOUBT_NANOS);
    }

    /** To be called when a stream begins, and after {@link #waitNanos} as long as any waits or a PING is out. */
    Step step(boolean streamsWait, long nowNanos) {
        if (asking) {
            return judge(nowNanos - pingNanos);
        }
        boolean silent = suspect || nowNanos - readNanos >= QUIET_NANOS;
        if (!streamsWait || !silent || !mayPing(nowNanos)) {
            return Step.NOTHING;
        }
        asking = true;
        looked = false;
        pingNanos = nowNanos;
        takenNanos = nowNanos;
        early++;
        unacknowledged++;
        return Step.PING;
    }

    private Step judge(long waitedNanos) {
        if (waitedNanos >= patienceNanos && looked) {
            return Step.LOST;
        }
        if (waitedNanos >= ANSWER_NANOS && !looked) {
            looked = true;
            return Step.UNANSWERED;
        }
        return Step.NOTHING;
    }

    private boolean mayPing(long nowNanos) {
        return early < EARLY_PINGS || nowNanos - takenNanos >= SPACING_NANOS;
    }

    boolean asking() {
        return asking;
    }

    /** Time until the next {@link #step}, positive. */
    long waitNanos(long nowNanos) {
        long left = asking
                ? pingNanos + (looked ? patienceNanos : ANSWER_NANOS) - nowNanos
                : readNanos + QUIET_NANOS - nowNanos;
        return left > 0 ? left : QUIET_NANOS;
    }
}
