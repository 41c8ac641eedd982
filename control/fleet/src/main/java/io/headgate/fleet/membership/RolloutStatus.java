package io.headgate.fleet.membership;

import io.headgate.fleet.config.ConfigRepository;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Determines from the nodes' reports whether each has applied or rejected a revision of the shared configuration. A
 * revision number is not enough: after a store is lost and recreated, nodes keep serving the old store's revisions,
 * which had numbers too. The revision that a node reports must therefore belong to this store; for a node that reports
 * no revision id, a report from before the revision was made does not count. Confined to one thread.
 */
public final class RolloutStatus {
    private static final Duration MIN_POLL_DELAY = Duration.ofMillis(50);
    private static final int MAX_REPORTS_PER_SECOND = 500;

    private final Store store;
    private final ConfigRepository repository;
    private final long revision;

    /** The store revision at which the revision was committed; 0 if it is not stored. */
    private final long storeRevision;

    /** This store's revision ids by number. Misses are not cached, because the revision may be committed later. */
    private final Map<Long, String> ids = new HashMap<>();

    /** @param revision the revision to check; every node satisfies 0 */
    public RolloutStatus(Store store, long revision) {
        this.store = store;
        this.revision = revision;
        repository = new ConfigRepository(store);
        storeRevision = repository.storeRevisionOf(revision);
    }

    /** A node's reported result for the revision. */
    public enum Answer {
        /** The node serves the revision or a newer one. */
        SERVES,
        /** The node has rejected the revision or a newer one. */
        REFUSES,
        /** The node has reported no result yet. */
        NONE
    }

    /** A node's report and its result. */
    public record NodeAnswer(NodeReport node, Answer answer) {}

    /** Reads the current result of every live node, sorted by name. */
    public List<NodeAnswer> now() {
        List<NodeAnswer> results = new ArrayList<>();
        for (KeyValue found : NodeReport.found(store)) {
            NodeReport node = NodeReport.read(found).orElse(null);
            if (node == null) {
                continue;
            }
            boolean isLater = found.modRevision() >= storeRevision;
            Answer answer = isAbout(node.revision(), node.revisionId(), isLater)
                    ? Answer.SERVES
                    : isAbout(node.refused(), node.refusedId(), isLater) ? Answer.REFUSES : Answer.NONE;
            results.add(new NodeAnswer(node, answer));
        }
        return results;
    }

    /** Returns the time to wait before the next {@link #now}, which bounds the store's load in a fleet of any size. */
    public static Duration pollDelay(int nodes, long remainingNanos) {
        long pacedNanos = TimeUnit.SECONDS.toNanos(nodes) / MAX_REPORTS_PER_SECOND;
        return Duration.ofNanos(Math.max(MIN_POLL_DELAY.toNanos(), Math.min(pacedNanos, remainingNanos)));
    }

    private boolean isAbout(long number, @Nullable String id, boolean isLater) {
        if (number < revision) {
            return false;
        }
        return revision == 0 || (id == null ? isLater : id.equals(idOf(number)));
    }

    private @Nullable String idOf(long number) {
        String known = ids.get(number);
        if (known == null) {
            known = repository.id(number).orElse(null);
            if (known != null) {
                ids.put(number, known);
            }
        }
        return known;
    }
}
