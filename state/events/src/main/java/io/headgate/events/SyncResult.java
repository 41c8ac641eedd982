package io.headgate.events;

import java.util.List;

/**
 * The result of {@link EventCommand.Sync}.
 *
 * @param rejected the consumers whose commits had no effect, because the sender does not hold them in that generation,
 *     the cursor is out of range, or the data of an external event is missing
 * @param grants one for each claim
 * @param senders all registered senders by id, or those that a {@link EventCommand.BriefSync} watches
 * @param isFull whether the quota is used up
 */
public record SyncResult(List<ConsumerId> rejected, List<Grant> grants, List<SenderEntry> senders, boolean isFull) {
    /**
     * The result of a claim. Both lists are empty if the subscription does not exist.
     *
     * @param consumers those that the sender holds now
     * @param holdings of all senders, this one included. A very large result omits their reports
     */
    public record Grant(long subscription, List<ConsumerState> consumers, List<ShareHolding> holdings) {}
}
