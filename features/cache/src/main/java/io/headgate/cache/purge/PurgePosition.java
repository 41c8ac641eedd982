package io.headgate.cache.purge;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A place in a fleet's list of purges.
 *
 * @param list random, and new whenever a store begins the list again
 * @param number the count of entries up to here
 * @param id random, because a store that is restored from a backup uses the later numbers again
 */
public record PurgePosition(String list, long number, String id) {
    public PurgePosition {
        Objects.requireNonNull(list);
        Objects.requireNonNull(id);
    }

    /** Parses the result of {@link #text}; null for anything else. */
    public static @Nullable PurgePosition parse(String text) {
        String[] parts = text.split("-", -1);
        return text.matches("[0-9]{1,18}(-[0-9a-f]{16}){2}")
                ? new PurgePosition(parts[1], Long.parseLong(parts[0]), parts[2])
                : null;
    }

    /** Returns the id by which the admin API names the purge at this position. */
    public String text() {
        return number + "-" + list + "-" + id;
    }
}
