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
        Pause pause,
        boolean isOrphan,
        long createdMillis) {
    /** The owner of a subscription's definition. The order is part of the stored format. */
    public enum Origin {
        CONFIGURATION,
        API
    }

    /** Whether a subscription is paused, and at whose request. The order is part of the stored format. */
    public enum Pause {
        NONE,
        BY_OPERATOR,
        BY_SUBSCRIBER
    }

    public boolean isPaused() {
        return pause != Pause.NONE;
    }
}
