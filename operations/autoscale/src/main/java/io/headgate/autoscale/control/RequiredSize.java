package io.headgate.autoscale.control;

import org.jspecify.annotations.Nullable;

/**
 * How many replicas a target should have, or how large they should be.
 *
 * @param why for people
 * @param notice what is not known of the load; null: nothing
 * @param held why the size stays, whatever the load is; null: it does not
 */
public record RequiredSize(
        int size,
        String why,
        @Nullable String notice,
        @Nullable String held) {
    public RequiredSize(int size, String why) {
        this(size, why, /* notice= */ null, /* held= */ null);
    }
}
