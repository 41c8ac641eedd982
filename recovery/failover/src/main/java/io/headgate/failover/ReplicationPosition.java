package io.headgate.failover;

/**
 * An opaque replication position of a data store, such as {@code 1:0/3000148:757}. Only the data store that returned it
 * can compare it. It may be stored as text and used by another process.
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
