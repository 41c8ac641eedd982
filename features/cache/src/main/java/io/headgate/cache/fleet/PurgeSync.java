package io.headgate.cache.fleet;

import io.headgate.cache.fleet.PurgeRepository.Acknowledgements;
import io.headgate.cache.purge.Purge;
import io.headgate.cache.purge.PurgeJournal;
import io.headgate.cache.purge.PurgePosition;
import io.headgate.cache.purge.PurgeResult;
import io.headgate.fleet.membership.NodeRegistry;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.store.Store;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One node's steps in the protocol, on one connection to the store. It has no thread or clock, so that a simulation can
 * interleave the steps of many nodes. Blocks; confined to one thread.
 */
final class PurgeSync {
    /** The reports of all nodes are read at most this often, however many purges are waiting. */
    private static final long AUDIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final String node;
    private final Store store;
    private final PurgeRepository repository;
    private final PurgeJournal journal;

    /** The position that the last {@link #catchUp} has left to acknowledge; null for none. */
    private @Nullable PurgePosition unacknowledged;

    private @Nullable PurgeAudience audience;
    private long audienceNanos;

    PurgeSync(String node, Store store, PurgeJournal journal, RandomGenerator random) {
        this.node = node;
        this.store = store;
        this.journal = journal;
        repository = new PurgeRepository(store, random);
    }

    PurgeRepository.Appended submit(List<Purge> purges, long nowMillis) {
        return repository.append(purges, nowMillis);
    }

    void prune(long retainedBytes, long nowMillis) {
        repository.prune(retainedBytes, nowMillis);
    }

    /** Applies all purges that the store had when this was called. */
    void catchUp() {
        PurgePosition applied = journal.position();
        PurgeRepository.Backlog backlog = repository.backlog(node, applied);
        boolean isSettled = backlog.head().equals(applied)
                ? journal.isSettled()
                : journal.advance(backlog.purges(), backlog.head());
        unacknowledged = isSettled && !backlog.head().equals(backlog.acknowledged()) ? backlog.head() : null;
    }

    /** Acknowledges what {@link #catchUp} has applied, if the store lacks that. Returns whether it wrote. */
    boolean acknowledge() {
        PurgePosition applied = unacknowledged;
        unacknowledged = null;
        return applied != null && repository.acknowledge(node, applied);
    }

    /** Reads the acknowledgements, and returns the progress of any purge by them: empty if the store has lost it. */
    Function<PurgePosition, Optional<PurgeResult>> progress(long nowNanos) {
        Acknowledgements acks = repository.acknowledgements();
        PurgeAudience known = audience;
        if (known == null
                || nowNanos - audienceNanos >= AUDIENCE_NANOS
                || !known.gone(acks.byNode()).isEmpty()) {
            List<NodeReport> reports = NodeReport.withPlaceholders(store, _ -> {});
            known = PurgeAudience.of(reports, NodeRegistry.absent(store));
            known.gone(acks.byNode()).forEach(repository::forget);
            audience = known;
            audienceNanos = nowNanos;
        }
        PurgeAudience nodes = known;
        return purge -> repository.isLost(purge, acks.head())
                ? Optional.empty()
                : Optional.of(nodes.progress(purge, acks.byNode()));
    }
}
