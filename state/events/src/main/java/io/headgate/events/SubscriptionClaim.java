package io.headgate.events;

import io.headgate.store.Bytes;
import java.util.List;

/**
 * Everything that a sender wants to hold of one subscription. It replaces the sender's earlier claim, and lasts as long
 * as its lease. The sender must already have stopped using whatever it gives up.
 *
 * @param partitions it gets those that no other sender holds, and releases the ones that are not listed. With none, the
 *     claim is deleted
 * @param wanted it gets at most what the other senders leave of {@code total}, in each field
 * @param demandPpm the part of the rate that it could use, for the other senders to see
 * @param report opaque, for operators: the sender's view of the subscriber
 */
public record SubscriptionClaim(
        long subscription,
        List<Integer> partitions,
        SenderShare wanted,
        SenderShare total,
        int demandPpm,
        Bytes report) {}
