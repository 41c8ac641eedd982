package io.headgate.failover;

/**
 * How far a data store has come, in its own words, such as {@code 1:0/3000148:757}. Only the store that has given it
 * can compare it. May be kept as text and used by another process.
 */
public record ReplicationPosition(String text) {
    /** Longer than any store needs; it is kept in journals. */
    private static final int MOST_CHARACTERS = 200;

    public ReplicationPosition {
        if (text.isBlank() || text.length() > MOST_CHARACTERS) {
            throw new IllegalArgumentException(
                    "position: '" + text + "' (expected: 1 to " + MOST_CHARACTERS + " characters)");
        }
    }

    @Override
    public String toString() {
        return text;
    }
}
