package io.headgate.ratelimit.usage;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One process's counters for one period: the log as far as it has been applied, plus what the process has admitted
 * since. Sans-I/O. Any thread may call the public methods, which never wait; the others are confined to one thread.
 */
public final class UsageLedger {
    /** Keeps a batch below 500 KB, a third of etcd's limit for a transaction. */
    static final int MAX_BATCH_KEYS = 20_000;

    /** A log that is in use gets an entry at least this often, which protects it from {@link UsageSweeper}. */
    private static final long HEARTBEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

    // Approximate sizes in storage, which decide when a checkpoint is worth writing.
    private static final int ENTRY_BYTES = 512;
    private static final int KEY_BYTES = 17;
    private static final int MIN_LOG_BYTES = 64 << 10;

    /** A sum can be as large as a checkpoint. This keeps a few seconds of them in the log for its readers. */
    private static final int MIN_SUMS_PER_CHECKPOINT = 10;

    private final UsagePeriod period;
    private final UsageSecret secret;
    private final long writer;
    private final Map<UsageKey, UsageCounter> counters = new ConcurrentHashMap<>();

    /** The counters that event loops have changed since the last {@link #collect}. */
    private final Queue<UsageCounter> changes = new ConcurrentLinkedQueue<>();

    /** The counters that wait for a batch. */
    private final SequencedSet<UsageCounter> unsent = new LinkedHashSet<>();

    private final Map<UsageKey, Long> resets = new HashMap<>();
    private final Map<Long, Long> writers = new HashMap<>();
    private UsageHead head = UsageHead.EMPTY;

    /** The batch offered for the position after the head. It may be committed at any time until that is filled. */
    private UsageEntry.@Nullable Batch proposal;

    private long bytesSinceCheckpoint;
    private long lastEntryNanos;

    /** @param writer a number that no other ledger of the period has */
    UsageLedger(UsagePeriod period, UsageSecret secret, long writer) {
        this.period = period;
        this.secret = secret;
        this.writer = writer;
    }

    public UsagePeriod period() {
        return period;
    }

    /** Returns the secret with which this ledger's keys are hashed. */
    public UsageSecret secret() {
        return secret;
    }

    public int keys() {
        return counters.size();
    }

    public long used(UsageKey key) {
        UsageCounter counter = counters.get(key);
        return counter == null ? 0 : counter.used();
    }

    /** Returns a key's usage without the units that requests in flight have reserved. */
    public long committed(UsageKey key) {
        UsageCounter counter = counters.get(key);
        return counter == null ? 0 : counter.committed();
    }

    /** Returns a key's counter, or null if it has none and there are {@code maxKeys} already. */
    public @Nullable UsageCounter counter(UsageKey key, int maxKeys) {
        UsageCounter counter = counters.get(key);
        return counter != null || counters.size() >= maxKeys ? counter : counter(key);
    }

    private UsageCounter counter(UsageKey key) {
        return counters.computeIfAbsent(key, _ -> new UsageCounter(key, changes));
    }

    UsageHead head() {
        return head;
    }

    long writer() {
        return writer;
    }

    boolean hasProposal() {
        return proposal != null;
    }

    boolean hasUnsent() {
        return proposal != null || !unsent.isEmpty() || !changes.isEmpty();
    }

    /** Returns whether all is stored, and no request in flight can add to it. Visits every counter. */
    boolean isSettled() {
        return !hasUnsent() && counters.values().stream().allMatch(UsageCounter::isSettled);
    }

    /** Takes note of the counters that have changed, for the next batches. */
    void collect() {
        for (int left = changes.size(); left > 0; left--) {
            UsageCounter counter = changes.remove();
            counter.dequeued();
            unsent.add(counter);
        }
    }

    /** Returns the batch to append after {@link #head}, or null. It stays the same until that position is filled. */
    UsageEntry.@Nullable Batch propose(long nowNanos) {
        if (proposal == null) {
            Map<UsageKey, Long> counts = takeUnsent(MAX_BATCH_KEYS);
            if (!counts.isEmpty() || (head.position() > 0 && nowNanos - lastEntryNanos >= HEARTBEAT_NANOS)) {
                proposal = new UsageEntry.Batch(writer, counts);
            }
        }
        return proposal;
    }

    /** Returns the counts for a batch of the inbox, which the caller must deliver. Empty if there are none. */
    Map<UsageKey, Long> takeForInbox() {
        if (proposal != null) {
            throw new IllegalStateException("a batch with the same counts may still reach the log");
        }
        Map<UsageKey, Long> counts = takeUnsent(InboxBatch.MAX_KEYS);
        counts.forEach((key, units) -> counter(key).submit(units));
        return counts;
    }

    private Map<UsageKey, Long> takeUnsent(int maxKeys) {
        Map<UsageKey, Long> counts = new LinkedHashMap<>();
        while (!unsent.isEmpty() && counts.size() < maxKeys) {
            UsageCounter counter = unsent.removeFirst();
            long units = counter.unsent();
            if (units > 0) {
                counts.put(counter.key(), units);
            }
        }
        return counts;
    }

    /** Adds up batches of the inbox, without the counts that resets up to {@link #head} have cancelled. */
    Map<UsageKey, Long> sum(List<InboxBatch> batches) {
        Map<UsageKey, Long> sum = new LinkedHashMap<>();
        for (InboxBatch batch : batches) {
            batch.counts().forEach((key, units) -> {
                if (resets.getOrDefault(key, 0L) <= batch.id().position()) {
                    sum.merge(key, units, Long::sum);
                }
            });
        }
        return sum;
    }

    /** Applies what follows {@link #head} in the log. Event loops see only the result. */
    void apply(UsageTail tail, long nowNanos) {
        List<UsageCounter> changed = new ArrayList<>();
        UsageCheckpoint checkpoint = tail.checkpoint();
        if (checkpoint != null) {
            restore(checkpoint, changed);
        }
        if (checkpoint != null || tail.head().checkpoint() != head.checkpoint()) {
            bytesSinceCheckpoint = 0;
        }
        long position = tail.head().position() - tail.entries().size();
        for (UsageEntry entry : tail.entries()) {
            long bytes = apply(entry, ++position, changed);
            bytesSinceCheckpoint += position > tail.head().checkpoint() ? bytes : 0;
        }
        changed.forEach(UsageCounter::publish);
        if (position != head.position()) {
            lastEntryNanos = nowNanos;
        }
        head = tail.head();
    }

    /** Returns the bytes that the entry counts towards the next checkpoint. */
    private long apply(UsageEntry entry, long position, List<UsageCounter> changed) {
        return switch (entry) {
            case UsageEntry.Batch(var from, var counts) -> {
                writers.put(from, position);
                resolveProposal();
                counts.forEach((key, units) -> {
                    UsageCounter counter = counter(key);
                    counter.addBatch(units);
                    changed.add(counter);
                });
                yield ENTRY_BYTES + (long) KEY_BYTES * counts.size();
            }
            case UsageEntry.Sum(var _, var counts, var _) -> {
                resolveProposal();
                counts.forEach((key, units) -> {
                    UsageCounter counter = counter(key);
                    counter.addSum(units);
                    changed.add(counter);
                });
                yield Math.min(ENTRY_BYTES + (long) KEY_BYTES * counts.size(), maxLogBytes() / MIN_SUMS_PER_CHECKPOINT);
            }
            case UsageEntry.Reset(var key) -> {
                resets.put(key, position);
                resolveProposal();
                UsageCounter counter = counters.get(key);
                if (counter != null) {
                    counter.store(0);
                    counter.dropUnsent();
                    changed.add(counter);
                }
                yield ENTRY_BYTES;
            }
        };
    }

    private void restore(UsageCheckpoint checkpoint, List<UsageCounter> changed) {
        writers.clear();
        writers.putAll(checkpoint.writers());
        resets.clear();
        resets.putAll(checkpoint.resets());
        resolveProposal();
        checkpoint.counts().keySet().forEach(this::counter);
        for (UsageCounter counter : counters.values()) {
            counter.store(checkpoint.counts().getOrDefault(counter.key(), 0L));
            if (resets.getOrDefault(counter.key(), 0L) > head.position()) {
                counter.dropUnsent();
            }
            changed.add(counter);
        }
    }

    /** Called when the position after {@link #head} is filled, by the proposal or by something else. */
    private void resolveProposal() {
        if (proposal == null) {
            return;
        }
        if (writers.getOrDefault(writer, 0L) == head.position() + 1) {
            proposal.counts().forEach((key, units) -> counter(key).settle(units));
        } else {
            proposal.counts().keySet().forEach(key -> unsent.add(counter(key)));
        }
        proposal = null;
    }

    boolean isCheckpointDue() {
        return bytesSinceCheckpoint >= maxLogBytes();
    }

    private int maxLogBytes() {
        return Math.max(MIN_LOG_BYTES, head.checkpointBytes());
    }

    UsageCheckpoint checkpoint() {
        Map<UsageKey, Long> counts = HashMap.newHashMap(counters.size());
        for (UsageCounter counter : counters.values()) {
            if (counter.stored() > 0) {
                counts.put(counter.key(), counter.stored());
            }
        }
        return new UsageCheckpoint(head.position(), counts, Map.copyOf(resets), Map.copyOf(writers));
    }
}
