package io.headgate.events;

import java.util.List;

/**
 * The progress that a sender has made in a consumer since its last commit.
 *
 * @param cursor not below the stored one
 * @param updates for offsets below {@code cursor}: events that the cursor passes now, and waiting deliveries. An event
 *     that the cursor passes without an update was filtered out
 * @param headTimeMillis the time of the event at the cursor of an external topic; 0 if there is none, or it is unknown
 */
public record ConsumerCommit(
        ConsumerId consumer, long generation, long cursor, List<DeliveryUpdate> updates, long headTimeMillis) {}
