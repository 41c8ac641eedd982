package io.headgate.ratelimit.usage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Moves batches from the inbox into the log. Any number of processes may do so at once. Confined to one thread; blocks.
 *
 * <p>Invariant: a batch that is both in the log and in the inbox is in the manifest. To keep it, an aggregator reads
 * the log, the manifest and the inbox in that order, deletes the manifest's batches, and then appends a sum together
 * with its manifest, provided that the log has gained no other sum.
 */
final class UsageAggregator {
    /** The batches in one response: at most 13 MB. */
    static final int PAGE = 512;

    /** Bounds a round, so that the process's other quotas are not held up. */
    private static final int MAX_PAGES = 8;

    private final UsageLedger ledger;
    private final UsageFollower follower;
    private final UsageInbox inbox;
    private final AggregationPolicy policy;

    UsageAggregator(UsageLedger ledger, UsageFollower follower, UsageInbox inbox, AggregationPolicy policy) {
        this.ledger = ledger;
        this.follower = follower;
        this.inbox = inbox;
        this.policy = policy;
    }

    /** Claims the role if it is vacant and batches are waiting, so that only one process reads them all. */
    void takeOverIfVacant(long nowNanos) throws IOException {
        if (!policy.lacksAggregator(nowNanos) || policy.isAggregator()) {
            return;
        }
        if (inbox.isEmpty()) {
            policy.observeEmptyInbox(nowNanos);
            return;
        }
        for (int attempts = 0; attempts < UsageLog.MAX_CONFLICTS && policy.lacksAggregator(nowNanos); attempts++) {
            follower.append(UsageEntry.Sum.claim(policy.id()), nowNanos);
        }
    }

    /** Merges the waiting batches, until another aggregator gets ahead. */
    void merge(long nowNanos) throws IOException {
        for (int pages = 0; pages < MAX_PAGES; pages++) {
            if (!mergePage(nowNanos)) {
                return;
            }
        }
    }

    /** Returns whether to continue with another page. */
    private boolean mergePage(long nowNanos) throws IOException {
        long version = follower.manifestVersion();
        Set<InboxBatch.Id> merged = inbox.manifest();
        List<InboxBatch> page = inbox.oldest(PAGE);
        inbox.delete(undeleted(merged, page));
        for (List<InboxBatch> group : groups(without(merged, page))) {
            if (!appendSum(group, version++, nowNanos)) {
                return false;
            }
            inbox.delete(ids(group));
        }
        return page.size() == PAGE;
    }

    /** Returns the merged batches that are on the page, or may be on a later one. */
    private static List<InboxBatch.Id> undeleted(Set<InboxBatch.Id> merged, List<InboxBatch> page) {
        Set<InboxBatch.Id> listed = new HashSet<>(ids(page));
        String end = page.size() == PAGE ? page.getLast().id().name() : String.valueOf(UsageLog.LAST);
        return merged.stream()
                .filter(id -> listed.contains(id) || id.name().compareTo(end) > 0)
                .toList();
    }

    /** Splits batches into groups whose sums fit into an entry. */
    private static List<List<InboxBatch>> groups(List<InboxBatch> batches) {
        List<List<InboxBatch>> groups = new ArrayList<>();
        Set<UsageKey> keys = new HashSet<>();
        for (InboxBatch batch : batches) {
            if (groups.isEmpty() || keys.size() + batch.counts().size() > UsageLedger.MAX_BATCH_KEYS) {
                groups.add(new ArrayList<>());
                keys.clear();
            }
            groups.getLast().add(batch);
            keys.addAll(batch.counts().keySet());
        }
        return groups;
    }

    /** Returns false if the manifest may have changed, so that the batches may be in the log already. */
    private boolean appendSum(List<InboxBatch> batches, long manifestVersion, long nowNanos) throws IOException {
        batches.forEach(batch -> policy.observeWriter(batch.id().writer(), nowNanos));
        for (int conflicts = 0; conflicts < UsageLog.MAX_CONFLICTS; conflicts++) {
            if (follower.manifestVersion() != manifestVersion) {
                return false;
            }
            var sum = new UsageEntry.Sum(policy.id(), ledger.sum(batches), policy.recentWriters());
            if (follower.append(sum, inbox.manifestWrite(ids(batches)), nowNanos)) {
                return true;
            }
        }
        throw UsageLog.contended();
    }

    /**
     * Returns the counts of the log and the inbox, without writing. If an aggregator appends a sum meanwhile, it
     * returns those of the log up to that sum.
     */
    Map<UsageKey, Long> totals(long nowNanos) throws IOException {
        follower.catchUp(nowNanos);
        long version = follower.manifestVersion();
        Set<InboxBatch.Id> merged = inbox.manifest();
        List<InboxBatch> waiting = without(merged, inbox.all());
        follower.catchUp(nowNanos);
        Map<UsageKey, Long> totals = ledger.checkpoint().counts();
        if (follower.manifestVersion() == version) {
            ledger.sum(waiting).forEach((key, units) -> totals.merge(key, units, Long::sum));
        }
        return totals;
    }

    private static List<InboxBatch> without(Set<InboxBatch.Id> merged, List<InboxBatch> batches) {
        return batches.stream().filter(batch -> !merged.contains(batch.id())).toList();
    }

    private static List<InboxBatch.Id> ids(List<InboxBatch> batches) {
        return batches.stream().map(InboxBatch::id).toList();
    }
}
