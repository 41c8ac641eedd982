package io.headgate.ratelimit.usage;

import java.util.Queue;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;

/**
 * The usage of one key, as one process knows it. Any thread may count; the package-private methods are confined to the
 * thread that synchronises the ledger.
 *
 * <p>The usage is {@code stored + submitted + taken - settled}. Moving a batch into the log or the inbox raises {@code
 * settled} as much as {@code stored} or {@code submitted}, and event loops read only the difference, so they never see
 * a request twice.
 *
 * <p>A request reserves its units, and later commits or releases them. Only committed units reach the log, which
 * therefore never has to take any back.
 */
public final class UsageCounter {
    private static final AtomicLongFieldUpdater<UsageCounter> ADMITTED =
            AtomicLongFieldUpdater.newUpdater(UsageCounter.class, "admitted");
    private static final AtomicLongFieldUpdater<UsageCounter> TAKEN =
            AtomicLongFieldUpdater.newUpdater(UsageCounter.class, "taken");

    private final UsageKey key;
    private final Queue<UsageCounter> changes;

    /** The units that this process has committed. Only grows. */
    private volatile long admitted;

    /** {@link #admitted} plus the units that are reserved. */
    private volatile long taken;

    /** {@code stored + submitted - settled} as of the last {@link #publish}. */
    private volatile long offset;

    /** Whether this counter is in {@link #changes}. */
    private volatile boolean isQueued;

    /** The units of all processes in the log. */
    private long stored;

    /** A lower bound of this process's units that are on their way through the inbox. */
    private long submitted;

    /** The part of {@link #admitted} that went to the log or the inbox, or that a reset has cancelled. */
    private long settled;

    UsageCounter(UsageKey key, Queue<UsageCounter> changes) {
        this.key = key;
        this.changes = changes;
    }

    /** Returns the usage, including the units that this process has reserved. */
    public long used() {
        return Math.max(0, taken + offset);
    }

    /** Returns the usage without reserved units. */
    public long committed() {
        return Math.max(0, admitted + offset);
    }

    /** Reserves the units unless the usage would then exceed {@code limit}, and returns whether it did. Lock-free. */
    public boolean tryReserve(long units, long limit) {
        long before;
        do {
            before = taken;
            if (before + offset + units > limit) {
                return false;
            }
        } while (!TAKEN.compareAndSet(this, before, before + units));
        return true;
    }

    /** Counts units that were reserved. */
    public void commit(long units) {
        ADMITTED.addAndGet(this, units);
        if (!isQueued) {
            isQueued = true;
            changes.add(this);
        }
    }

    /** Returns units that were reserved. */
    public void release(long units) {
        TAKEN.addAndGet(this, -units);
    }

    /** Returns whether no units are reserved or wait for the log. */
    boolean isSettled() {
        return taken == settled;
    }

    UsageKey key() {
        return key;
    }

    /** Called before {@link #unsent} is read, so that a later request queues the counter again. */
    void dequeued() {
        isQueued = false;
    }

    long unsent() {
        return admitted - settled;
    }

    long stored() {
        return stored;
    }

    /** Replaces all that is known of the stored usage. */
    void store(long units) {
        stored = units;
        submitted = 0;
    }

    void addBatch(long units) {
        stored += units;
    }

    /** A sum does not name its writers. Assuming that it has this process's units can only understate the usage. */
    void addSum(long units) {
        stored += units;
        submitted = Math.max(0, submitted - units);
    }

    void submit(long units) {
        submitted += units;
        settled += units;
    }

    void settle(long units) {
        settled += units;
    }

    void dropUnsent() {
        settled = admitted;
    }

    /** Shows the changes of the other methods to the event loops, all at once. */
    void publish() {
        offset = stored + submitted - settled;
    }
}
