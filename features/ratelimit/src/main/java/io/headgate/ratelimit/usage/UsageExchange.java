package io.headgate.ratelimit.usage;

import java.io.IOException;

/** Exchanges one ledger's counts with its log, directly or through the inbox. Used by one thread at a time; blocks. */
final class UsageExchange {
    private final UsageLedger ledger;
    private final AggregationPolicy policy;
    private final UsageFollower follower;
    private final InboxWriter writer;
    private final UsageAggregator aggregator;

    UsageExchange(UsageLog log, UsageLedger ledger, int crowdSize, long nowNanos) {
        this.ledger = ledger;
        UsageInbox inbox = log.inbox(ledger.period());
        policy = new AggregationPolicy(ledger.writer(), crowdSize, nowNanos);
        follower = new UsageFollower(log, ledger, policy);
        writer = new InboxWriter(ledger, inbox);
        aggregator = new UsageAggregator(ledger, follower, inbox, policy);
    }

    /** Expects the writers of another period in this one too, so that they do not all begin at the head. */
    void inheritIfSameSeries(UsageExchange other) {
        if (ledger.period().series().equals(other.ledger.period().series())) {
            policy.inherit(other.policy);
        }
    }

    /** Reads the log, stores all that was counted before this call, and aggregates if that falls to this process. */
    void round(long nowNanos, long previousRoundNanos) throws IOException {
        policy.beginRound(nowNanos, previousRoundNanos);
        ledger.collect();
        follower.catchUp(nowNanos);
        if (writer.checkOverdue(nowNanos)) {
            aggregate(nowNanos);
            if (writer.checkOverdue(nowNanos)) {
                throw new IOException(
                        "stored counts have not been aggregated within " + InboxWriter.OVERDUE_SECONDS + "s");
            }
        }
        writer.flush(nowNanos);
        appendDirectly(nowNanos);
        boolean hasSubmitted = writer.submit(nowNanos);
        aggregate(nowNanos);
        if (!hasSubmitted) {
            writer.checkMerged();
        }
    }

    /** Appends batches until none is left or the log is crowded. A batch with an unknown outcome cannot change ways. */
    private void appendDirectly(long nowNanos) throws IOException {
        int conflicts = 0;
        while (ledger.hasProposal() || !policy.isCrowded()) {
            UsageEntry batch = ledger.propose(nowNanos);
            if (batch == null) {
                return;
            }
            if (!follower.append(batch, nowNanos) && ++conflicts == UsageLog.MAX_CONFLICTS) {
                throw UsageLog.contended();
            }
        }
    }

    private void aggregate(long nowNanos) throws IOException {
        if (writer.isWaiting() || policy.isInboxCheckDue(nowNanos)) {
            aggregator.takeOverIfVacant(nowNanos);
        }
        if (policy.isAggregator()) {
            aggregator.merge(nowNanos);
        }
    }

    void reset(UsageKey key, long nowNanos) throws IOException {
        for (int conflicts = 0; conflicts < UsageLog.MAX_CONFLICTS; conflicts++) {
            if (follower.append(new UsageEntry.Reset(key), nowNanos)) {
                return;
            }
        }
        throw UsageLog.contended();
    }

    UsageTotals totals(long nowNanos) throws IOException {
        return new UsageTotals(ledger.secret(), aggregator.totals(nowNanos));
    }

    boolean hasUnmerged() {
        return writer.isWaiting();
    }

    long intervalNanos() {
        return policy.intervalNanos();
    }

    boolean isAggregator() {
        return policy.isAggregator();
    }

    void suspectRestore() {
        follower.suspectRestore();
    }

    void observeFailure() {
        policy.observeFailure();
    }
}
