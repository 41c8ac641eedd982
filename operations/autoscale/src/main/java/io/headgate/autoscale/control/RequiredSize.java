package io.headgate.autoscale.control;

import org.jspecify.annotations.Nullable;

/**
 * The replica count or replica size that a target's load calls for, with the reason.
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
