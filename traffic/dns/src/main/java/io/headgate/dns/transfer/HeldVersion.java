package io.headgate.dns.transfer;

import org.jspecify.annotations.Nullable;

/**
 * The last content of a zone at this node that a serial has named. The node keeps transferring it while its newer
 * content has no serial, for example because the store is down.
 */
public record HeldVersion(SerialAssignment assignment, ZoneVersion version) {
    /**
     * Returns the version to transfer now, or null if there is none.
     *
     * @param known the latest assignment that the node has seen
     * @param content what the node serves now; null if it lacks the zone's keys
     */
    public static @Nullable HeldVersion next(
            @Nullable HeldVersion before,
            @Nullable SerialAssignment known,
            @Nullable ZoneContent content,
            long nowSeconds) {
        if (known != null && content != null && known.names(content.digest())) {
            return of(known, content, before, nowSeconds);
        }
        if (before == null) {
            return null;
        }
        ZoneContent held = before.version.content();
        return of(known != null && known.names(held.digest()) ? known : before.assignment, held, before, nowSeconds);
    }

    private static HeldVersion of(
            SerialAssignment assignment, ZoneContent content, @Nullable HeldVersion before, long nowSeconds) {
        long serial = assignment.serialAt(nowSeconds);
        if (before != null
                && before.assignment.equals(assignment)
                && Serials.isAfter(before.version.serial(), serial)) {
            serial = before.version.serial(); // The clock has gone back.
        }
        return new HeldVersion(assignment, new ZoneVersion(serial, content));
    }
}
