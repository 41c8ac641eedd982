package io.headgate.events;

import java.util.List;

/** The result of a {@link Publication}. Unless it is {@link Accepted}, none of the events was stored. */
public sealed interface PublicationOutcome {
    /** All events are durable. There is a receipt for each. */
    record Accepted(long topic, List<Receipt> receipts) implements PublicationOutcome {}

    record UnknownTopic() implements PublicationOutcome {}

    /** Undelivered events fill the quota. A publication that only repeats earlier events is still accepted. */
    record QuotaFull(long usedBytes, long quotaBytes) implements PublicationOutcome {}

    /** The item at {@code index} has the idempotency key of a different event. */
    record KeyReused(int index) implements PublicationOutcome {}

    /**
     * The place of an accepted event.
     *
     * @param isDuplicate whether an earlier event had its idempotency key; the other fields are then that event's
     */
    record Receipt(EventPosition position, long timeMillis, boolean isDuplicate) {}
}
