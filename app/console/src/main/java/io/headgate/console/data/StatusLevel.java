package io.headgate.console.data;

/** How well an object works, from the worst to the best. Lists are sorted by it. */
public enum StatusLevel {
    BAD,
    WARNING,
    /** Deliberately out of use, or unknown. */
    NEUTRAL,
    GOOD;

    /** Returns the worse of two levels. */
    public StatusLevel or(StatusLevel other) {
        return compareTo(other) <= 0 ? this : other;
    }
}
