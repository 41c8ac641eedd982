package io.headgate.failover;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The role, replication position and lag of a data store at one site.
 *
 * @param position how far it has come; null if it cannot be asked
 * @param lag how far it is behind the site that takes writes; null where that is not known, or makes no sense
 * @param timeline which of the histories that failovers have begun it is in, 1 at first; 0 if not known
 * @param said why, for people, such as the error of a site that is unreachable
 */
public record ReplicationStatus(
        String site,
        Role role,
        @Nullable ReplicationPosition position,
        @Nullable Lag lag,
        long timeline,
        String said) {
    public static ReplicationStatus unreachable(String site, String reason) {
        return new ReplicationStatus(
                site, Role.UNREACHABLE, /* position= */ null, /* lag= */ null, /* timeline= */ 0, reason);
    }

    /** What a site does. */
    public enum Role {
        /** Takes writes. */
        PRIMARY,
        /** Follows. */
        STANDBY,
        /** Has stopped, and stays without writes when it is started. */
        FENCED,
        /** Has stopped, or crashed; whoever starts it has a primary, or a standby, as it was. */
        DOWN,
        /** Nobody knows. It may be taking writes. */
        UNREACHABLE
    }

    /**
     * What is missing at a standby.
     *
     * @param time the age of the oldest write that is missing, as far as the standby can tell; zero if none is
     */
    public record Lag(long bytes, Duration time) {}
}
