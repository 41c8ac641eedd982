package io.headgate.events.machine;

import static io.headgate.events.machine.RowKeys.key;
import static java.util.Objects.requireNonNull;

import io.headgate.events.SenderShare;
import io.headgate.events.ShareHolding;
import io.headgate.events.SubscriptionClaim;
import io.headgate.events.SubscriptionEntry;
import io.headgate.events.codec.DerivedCodec;
import io.headgate.store.Bytes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The partitions and shares that senders hold of each subscription. The holding of a sender that is no longer
 * registered is ignored, and is deleted by the next claim.
 */
final class HoldingTable {
    private record Holding(long sender, List<Integer> partitions, SenderShare share, int demandPpm, Bytes report) {}

    /** The topic is repeated here so that a sync need not read the subscription's settings. */
    private record Row(long topic, List<Holding> holdings) {}

    private static final DerivedCodec<Row> CODEC = DerivedCodec.of(Row.class);

    private final EventStoreState state;
    private final SenderTable senders;
    private final Map<Long, Row> loaded = new HashMap<>();

    HoldingTable(EventStoreState state, SenderTable senders) {
        this.state = state;
        this.senders = senders;
    }

    /** Returns the partitions that a sender holds, in ascending order. */
    List<StoredPartition> heldBy(long sender, long subscription) {
        Row row = find(subscription);
        if (row != null) {
            for (Holding holding : row.holdings) {
                if (holding.sender == sender) {
                    List<StoredPartition> partitions = state.referencedTopic(row.topic).partitions;
                    return holding.partitions.stream().map(partitions::get).toList();
                }
            }
        }
        return List.of();
    }

    /** Returns the holdings of all registered senders, by sender. */
    List<ShareHolding> list(long subscription) {
        Row row = find(subscription);
        List<ShareHolding> holdings = new ArrayList<>();
        for (Holding holding : row == null ? List.<Holding>of() : registered(row)) {
            holdings.add(new ShareHolding(
                    holding.sender,
                    requireNonNull(senders.find(holding.sender)).node(),
                    holding.partitions.size(),
                    holding.share,
                    holding.demandPpm,
                    holding.report));
        }
        return holdings;
    }

    /** Replaces a sender's holding with as much of its claim as the others leave. */
    void claim(long sender, SubscriptionClaim claim) {
        Row row = find(claim.subscription());
        if (row == null) {
            SubscriptionEntry subscription = new SubscriptionTable(state).find(claim.subscription());
            if (subscription == null) {
                return;
            }
            row = new Row(subscription.topic(), List.of());
        }
        List<Holding> holdings = new ArrayList<>(registered(row));
        holdings.removeIf(holding -> holding.sender == sender);
        if (!claim.partitions().isEmpty()) {
            var share = new SenderShare(
                    grant(claim, holdings, SenderShare::ratePpm),
                    grant(claim, holdings, SenderShare::concurrency),
                    grant(claim, holdings, SenderShare::burst));
            List<Integer> partitions = freePartitions(claim, holdings, state.referencedTopic(row.topic));
            holdings.add(new Holding(sender, partitions, share, claim.demandPpm(), claim.report()));
            holdings.sort(Comparator.comparingLong(Holding::sender));
        }
        var changed = new Row(row.topic, holdings);
        loaded.put(claim.subscription(), changed);
        if (holdings.isEmpty()) {
            state.rows.delete(EventTree.HOLDINGS, key(claim.subscription()));
        } else if (!changed.equals(row)) {
            state.rows.put(EventTree.HOLDINGS, key(claim.subscription()), CODEC.encode(changed));
        }
    }

    private static int grant(SubscriptionClaim claim, List<Holding> others, ToIntFunction<SenderShare> field) {
        long left = field.applyAsInt(claim.total());
        for (Holding other : others) {
            left -= field.applyAsInt(other.share);
        }
        return Math.clamp(left, 0, field.applyAsInt(claim.wanted()));
    }

    private static List<Integer> freePartitions(SubscriptionClaim claim, List<Holding> others, StoredTopic topic) {
        var free = new BitSet();
        claim.partitions().stream().filter(topic::hasPartition).forEach(free::set);
        others.forEach(other -> other.partitions.forEach(free::clear));
        return free.stream().boxed().toList();
    }

    private List<Holding> registered(Row row) {
        return row.holdings.stream()
                .filter(holding -> senders.find(holding.sender) != null)
                .toList();
    }

    private @Nullable Row find(long subscription) {
        return loaded.computeIfAbsent(subscription, _ -> state.rows.get(EventTree.HOLDINGS, key(subscription), CODEC));
    }
}
