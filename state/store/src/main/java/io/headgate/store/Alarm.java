package io.headgate.store;

/** A cluster-wide alarm about one member, such as running out of space. */
public record Alarm(long member, Kind kind) {
    public enum Kind {
        /** There is no room: writes are refused, deletes and compaction go on. */
        NO_SPACE,
        /** A member's state differs from the others'. */
        CORRUPT
    }
}
