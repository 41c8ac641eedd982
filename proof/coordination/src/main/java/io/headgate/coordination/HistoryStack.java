package io.headgate.coordination;

/**
 * A compact, mutable history to which a search appends events and from which it removes them. Operations are identified
 * by their index in the specification, and sets of events are bit sets. Confined to one search.
 */
final class HistoryStack {
    int size;
    final int[] process = new int[SearchBounds.MOST_OPERATIONS];
    final int[] operation = new int[SearchBounds.MOST_OPERATIONS];
    final int[] known = new int[SearchBounds.MOST_OPERATIONS];
    final int[] ended = new int[SearchBounds.MOST_OPERATIONS];

    /** What each process has done. */
    final int[] own;

    HistoryStack(int mostProcesses) {
        own = new int[mostProcesses];
    }

    void add(int by, int what, int knows, int hadEnded) {
        process[size] = by;
        operation[size] = what;
        known[size] = knows;
        ended[size] = hadEnded;
        own[by] |= 1 << size;
        size++;
    }

    void removeLast() {
        size--;
        own[process[size]] &= ~(1 << size);
    }

    int all() {
        return (1 << size) - 1;
    }

    /** Whether the process of the last event knew of all that has happened. */
    boolean areKnownToTheLast() {
        return known[size - 1] == all() >> 1;
    }

    /** One more than the highest that has done something. */
    int processes() {
        int count = own.length;
        while (count > 0 && own[count - 1] == 0) {
            count--;
        }
        return count;
    }

    static int latest(int set) {
        return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(set);
    }

    /** Events that could be the last one, as nobody came after them. */
    int last() {
        int followed = 0;
        for (int i = 0; i < size; i++) {
            followed |= ended[i];
        }
        return all() & ~followed;
    }

    /**
     * Whether an event may begin when exactly these have ended. Time has one direction: of two moments, all that had
     * ended at the first had ended at the second.
     */
    boolean mayHaveEnded(int set) {
        for (int i = 0; i < size; i++) {
            boolean isEarlier = (ended[i] & ~set) == 0;
            if (!isEarlier && ((set & ~ended[i]) != 0 || (set >> i & 1) != 0)) {
                return false;
            }
        }
        return true;
    }
}
