package io.headgate.events.machine;

import io.headgate.events.DeliveryEntry;
import io.headgate.events.DeliveryState;
import io.headgate.events.DeliveryUpdate;
import io.headgate.events.EventLimits;
import io.headgate.events.EventPosition;
import io.headgate.events.RecordedAttempt;
import io.headgate.events.codec.DerivedCodec;
import io.headgate.pages.TreeEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The row of a delivery in any state. {@link DeliveryUpdate} describes most fields.
 *
 * @param changedMillis the time of the command that wrote it, from which its retention counts
 */
record StoredDelivery(
        long changedMillis,
        long eventTimeMillis,
        long key,
        long dueMillis,
        int failures,
        int attemptCount,
        List<RecordedAttempt> attempts) {
    static final DerivedCodec<StoredDelivery> CODEC = DerivedCodec.of(StoredDelivery.class);

    static StoredDelivery decode(TreeEntry row) {
        return CODEC.decode(EventRows.value(row));
    }

    /** Returns the row after an update, with the attempts of an earlier row if there is one. */
    static StoredDelivery of(@Nullable StoredDelivery earlier, DeliveryUpdate update, long key, long nowMillis) {
        List<RecordedAttempt> attempts = new ArrayList<>(earlier == null ? List.of() : earlier.attempts);
        update.attempts().forEach(attempt -> attempts.add(truncated(attempt)));
        if (attempts.size() > EventLimits.KEPT_ATTEMPTS) {
            attempts.subList(1, attempts.size() - EventLimits.KEPT_ATTEMPTS + 1).clear();
        }
        long count = (earlier == null ? 0L : earlier.attemptCount)
                + update.attempts().size();
        return new StoredDelivery(
                nowMillis,
                update.eventTimeMillis(),
                key,
                update.dueMillis(),
                update.failures(),
                Math.clamp(count, 0, Integer.MAX_VALUE),
                attempts);
    }

    private static RecordedAttempt truncated(RecordedAttempt attempt) {
        String detail = attempt.detail();
        if (detail.length() <= EventLimits.KEPT_DETAIL_CHARS) {
            return attempt;
        }
        int end = EventLimits.KEPT_DETAIL_CHARS;
        String start = detail.substring(0, Character.isLowSurrogate(detail.charAt(end)) ? end - 1 : end);
        return new RecordedAttempt(attempt.startMillis(), attempt.durationMillis(), attempt.status(), start);
    }

    /** Returns this dead letter as a delivery that is due now, without an ordering key and with a new schedule. */
    StoredDelivery revived(long nowMillis) {
        return new StoredDelivery(
                nowMillis, eventTimeMillis, /* key= */ 0, nowMillis, /* failures= */ 0, attemptCount, attempts);
    }

    DeliveryEntry entry(EventPosition position, DeliveryState state) {
        return new DeliveryEntry(position, eventTimeMillis, state, dueMillis, attemptCount, attempts);
    }
}
