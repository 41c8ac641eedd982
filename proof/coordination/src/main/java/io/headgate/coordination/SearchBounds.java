package io.headgate.coordination;

/**
 * The maximum numbers of operations and processes in the histories that a search examines.
 *
 * @param operations the longest history
 * @param processes the most that do something in one
 */
public record SearchBounds(int operations, int processes) {
    /** Larger ones take longer than anybody waits. */
    public static final int MOST_OPERATIONS = 12;

    public static final int MOST_PROCESSES = 6;

    public SearchBounds {
        if (operations < 1 || operations > MOST_OPERATIONS || processes < 1 || processes > MOST_PROCESSES) {
            throw new IllegalArgumentException(operations + " operations of " + processes + " processes (expected: 1.."
                    + MOST_OPERATIONS + " of 1.." + MOST_PROCESSES + ")");
        }
    }

    @Override
    public String toString() {
        return operations + (operations == 1 ? " operation" : " operations") + " of " + processes
                + (processes == 1 ? " process" : " processes");
    }
}
