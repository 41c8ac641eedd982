package io.headgate.proxy.memory;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Predicate;

/**
 * One worker's part of the {@link NodeMemory}: the reservations of its client connections, and the choice of those
 * to close under pressure. Confined to one event loop.
 *
 * <p>Idle connections go first, the oldest of them first. Then come slow transfers, and last other long requests and
 * relays. Of these the newest go first: they lose the least, and a flood must not displace earlier clients.
 */
@SuppressWarnings("EnumOrdinal") // indexes of an array in memory
public final class WorkerMemory {
    /** The account learns of reservations in steps of this size, and of the rest at the next tick. */
    private static final int BATCH_BYTES = 128 << 10;

    private static final long SHED_INTERVAL_NANOS = 100_000_000L;

    /** Also the time in which an overloaded node should complete a handshake. */
    private static final long IDLE_NANOS = 3_000_000_000L;

    /** Long enough for a small body, and short enough that the arrivals of that time fit into a small node. */
    private static final long SLOW_NANOS = 1_000_000_000L;

    private static final long LONG_NANOS = 10_000_000_000L;

    /** A round closes at most this fraction, because spools and encoders are released only after it. */
    private static final int ROUND_DIVISOR = 8;

    private static final MemoryUse[] USES = MemoryUse.values();

    private final NodeMemory account;
    private final long[] unreported = new long[USES.length];
    private long unreportedBytes;

    /** In the order of their opening. */
    private final SequencedSet<ConnectionMemory> connections = new LinkedHashSet<>();

    /** The time by which connections age. It omits the loop's own delays, in which no client could make progress. */
    private long tickNanos;

    private long shedNanos;
    private long lastNanos;

    public WorkerMemory(NodeMemory account, long nowNanos) {
        this.account = account;
        lastNanos = nowNanos;
    }

    public NodeMemory account() {
        return account;
    }

    public boolean isAtLeast(MemoryPressure level) {
        return account.isAtLeast(level);
    }

    /** Returns whether to accept a new client of that kind, and counts it if not. */
    public boolean admits(ConnectionMemory.Kind kind) {
        boolean isRefused = isAtLeast(kind.refusedFrom());
        if (isRefused) {
            account.count(ShedAction.REFUSED_CONNECTION);
        }
        return !isRefused;
    }

    /**
     * Reserves the memory of a client connection, until {@link ConnectionMemory#release}.
     *
     * @param disconnect closes the connection at once, in a way that does not look like the end of a body
     */
    public ConnectionMemory open(ConnectionMemory.Kind kind, Runnable disconnect) {
        var connection = new ConnectionMemory(this, kind, disconnect);
        connections.add(connection);
        return connection;
    }

    void closed(ConnectionMemory connection) {
        connections.remove(connection);
    }

    /** Reserves memory whatever the pressure. A negative number releases it. */
    public void add(MemoryUse use, long bytes) {
        unreported[use.ordinal()] += bytes;
        unreportedBytes += bytes;
        if (Math.abs(unreportedBytes) >= BATCH_BYTES) {
            report();
        }
    }

    private void report() {
        unreportedBytes = 0;
        for (MemoryUse use : USES) {
            account.add(use, unreported[use.ordinal()]);
            unreported[use.ordinal()] = 0;
        }
    }

    long tickNanos() {
        return tickNanos;
    }

    /** Reports the reservations, and closes connections if the pressure requires it. Call it every few milliseconds. */
    public void tick(long nowNanos) {
        tickNanos += Math.min(nowNanos - lastNanos, SHED_INTERVAL_NANOS);
        lastNanos = nowNanos;
        report();
        if (isAtLeast(MemoryPressure.SLOW) && tickNanos - shedNanos >= SHED_INTERVAL_NANOS) {
            shedNanos = tickNanos;
            close(connections, MemoryPressure.SLOW, each -> each.isIdle() && each.hasWaited(IDLE_NANOS));
            close(
                    connections.reversed(),
                    MemoryPressure.CLOSE,
                    each -> each.isTransferring() && each.hasWaited(SLOW_NANOS));
            close(connections.reversed(), MemoryPressure.CLOSE, each -> each.hasWaited(LONG_NANOS));
        }
    }

    /** Closes the first of the selected connections until the pressure is below {@code level}. */
    private void close(
            SequencedSet<ConnectionMemory> ordered, MemoryPressure level, Predicate<ConnectionMemory> selected) {
        if (!isAtLeast(level)) {
            return;
        }
        List<ConnectionMemory> candidates = ordered.stream()
                .filter(selected)
                .limit(Math.ceilDiv(ordered.size(), ROUND_DIVISOR))
                .toList();
        for (int i = 0; i < candidates.size() && isAtLeast(level); i++) {
            candidates.get(i).shed();
            report();
        }
    }
}
