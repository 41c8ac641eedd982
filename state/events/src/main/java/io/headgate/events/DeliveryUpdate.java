package io.headgate.events;

import io.headgate.store.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The new state of one delivery.
 *
 * @param key the hash of its ordering key; 0 for none. It does not change while the delivery is waiting
 * @param dueMillis when a waiting delivery is to be attempted
 * @param failures the number of steps of the retry schedule that it has used
 * @param attempts added to the stored ones, of which the first and the latest few are kept
 * @param data the event, when one of an external topic first becomes waiting or dead; otherwise null. The store keeps
 *     one copy for all subscriptions
 */
public record DeliveryUpdate(
        long offset,
        long eventTimeMillis,
        DeliveryState state,
        long key,
        long dueMillis,
        int failures,
        List<RecordedAttempt> attempts,
        @Nullable Bytes data) {}
