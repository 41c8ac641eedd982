package io.headgate.events;

import io.headgate.store.Bytes;

/**
 * A stored subscription.
 *
 * @param id never reused, and not an id of a topic
 * @param version the catalog's version at its last change
 * @param settings opaque; empty for a subscription of the configuration
 * @param isOrphan whether the configuration no longer has it; nothing is sent for it then
 */
public record SubscriptionEntry(
        long id,
        long version,
        String name,
        long topic,
        Origin origin,
        Bytes settings,
        boolean isPaused,
        boolean isOrphan,
        long createdMillis) {
    /** The owner of a subscription's definition. The order is part of the stored format. */
    public enum Origin {
        CONFIGURATION,
        API
    }
}
