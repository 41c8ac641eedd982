package io.headgate.events.machine;

import io.headgate.events.ConsumerCommit;
import io.headgate.events.ConsumerId;
import io.headgate.events.ConsumerState;
import io.headgate.events.DeliveryState;
import io.headgate.events.DeliveryUpdate;
import io.headgate.events.EventCommand;
import io.headgate.events.EventLimits;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.EventStoreRejection.Reason;
import io.headgate.events.SenderEntry;
import io.headgate.events.ShareHolding;
import io.headgate.events.SubscriptionClaim;
import io.headgate.events.SyncResult;
import io.headgate.store.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/** Executes one {@link EventCommand.Sync}. */
final class SenderSync {
    private final EventStoreState state;
    private final EventCommand.Sync command;
    private final SenderTable senders;
    private final HoldingTable holdings;
    private long reportBytes;

    SenderSync(EventStoreState state, EventCommand.Sync command) {
        this.state = state;
        this.command = command;
        senders = new SenderTable(state);
        holdings = new HoldingTable(state, senders);
    }

    /** @param listing selects the senders of the result, after the command's changes */
    SyncResult execute(Function<SenderTable, List<SenderEntry>> listing) {
        SenderTable.Row sender = senders.find(command.sender());
        if (sender == null) {
            throw new EventStoreRejection(
                    Reason.SENDER_EXPIRED, "the lease of sender " + command.sender() + " has ended");
        }
        EventCommandChecks.range("sequence", command.sequence(), sender.sequence(), Long.MAX_VALUE);
        List<ConsumerId> rejected = command.sequence() == sender.sequence() ? sender.rejected() : apply();
        senders.renew(command.sender(), sender, command.sequence(), rejected);
        List<SyncResult.Grant> grants = new ArrayList<>();
        command.claims().forEach(claim -> grants.add(grant(claim.subscription())));
        return new SyncResult(rejected, grants, listing.apply(senders), state.usedBytes() >= state.quotaBytes);
    }

    /** Returns the consumers whose commits were rejected. */
    private List<ConsumerId> apply() {
        List<ConsumerId> rejected = new ArrayList<>();
        for (ConsumerCommit commit : command.commits()) {
            if (!commit(commit)) {
                rejected.add(commit.consumer());
            }
        }
        for (SenderEntry expired : command.expired()) {
            if (expired.id() != command.sender()) {
                senders.expire(expired);
            }
        }
        for (SubscriptionClaim claim : command.claims()) {
            holdings.claim(command.sender(), claim);
        }
        return rejected;
    }

    private boolean commit(ConsumerCommit commit) {
        for (StoredPartition held :
                holdings.heldBy(command.sender(), commit.consumer().subscription())) {
            if (held.index == commit.consumer().partition()) {
                return commit(
                        commit, new ConsumerDeliveries(state, commit.consumer().subscription(), held));
            }
        }
        return false;
    }

    private static boolean commit(ConsumerCommit commit, ConsumerDeliveries deliveries) {
        StoredConsumer consumer = deliveries.consumer;
        // The sort is stable, so several updates of one delivery stay in their order.
        List<DeliveryUpdate> updates = new ArrayList<>(commit.updates());
        updates.sort(Comparator.comparingLong(DeliveryUpdate::offset));
        if (commit.generation() != consumer.generation
                || commit.cursor() < consumer.cursor
                || !hasEvents(consumer, commit.cursor(), updates)) {
            return false;
        }
        long firstUnread = consumer.cursor;
        for (DeliveryUpdate update : updates) {
            if (update.offset() >= firstUnread) {
                deliveries.begin(update);
                firstUnread = update.offset() + 1;
            } else {
                deliveries.update(update);
            }
        }
        consumer.cursor = commit.cursor();
        consumer.highestCursor = Math.max(consumer.highestCursor, commit.cursor());
        consumer.headTimeMillis = consumer.partition.topic.isEmbedded() ? 0 : commit.headTimeMillis();
        if (commit.cursor() > consumer.partition.end && consumer.partition.topic.isTracked()) {
            // A truncation is recognized by comparing the log with the end, which therefore has to cover every cursor.
            consumer.partition.end = commit.cursor();
        }
        consumer.save();
        return true;
    }

    /** Returns whether the store has, or the updates bring, every event that a commit would pin. */
    private static boolean hasEvents(StoredConsumer consumer, long cursor, List<DeliveryUpdate> updates) {
        StoredPartition partition = consumer.partition;
        if (partition.topic.isEmbedded()) {
            return cursor <= partition.end;
        }
        long firstUnread = consumer.cursor;
        for (DeliveryUpdate update : updates) {
            if (update.offset() >= firstUnread) {
                if (update.state() != DeliveryState.DELIVERED
                        && update.data() == null
                        && partition.pins(update.offset()) == 0) {
                    return false;
                }
                firstUnread = update.offset() + 1;
            }
        }
        return true;
    }

    private SyncResult.Grant grant(long subscription) {
        List<ConsumerState> consumers = holdings.heldBy(command.sender(), subscription).stream()
                .map(partition -> new StoredConsumer(state.rows, subscription, partition).state())
                .toList();
        List<ShareHolding> shares = new ArrayList<>();
        holdings.list(subscription).forEach(holding -> shares.add(withinResultSize(holding)));
        return new SyncResult.Grant(subscription, consumers, shares);
    }

    /** Leaves out the report, which is only for operators, once the result is large. */
    private ShareHolding withinResultSize(ShareHolding holding) {
        reportBytes += holding.report().size();
        return reportBytes <= EventLimits.MAX_PAGE_BYTES / 2
                ? holding
                : new ShareHolding(
                        holding.sender(),
                        holding.node(),
                        holding.partitions(),
                        holding.share(),
                        holding.demandPpm(),
                        Bytes.EMPTY);
    }
}
