package io.headgate.coordination;

/**
 * A completed operation in a history, with its response and the operations that it knew of. Sets of operations are bit
 * sets, indexed by position in the history.
 *
 * @param process who asked, from 0 on; one operation after the other
 * @param operation what was asked and answered
 * @param known operations whose effects its process knew when it answered: with each all that this one knew, and all
 *     earlier ones of the process itself
 * @param ended operations that had ended before this one began, whether anybody here knew of them or not; all that were
 *     known are among them
 */
public record CausalEvent<O>(int process, O operation, long known, long ended) {
    public CausalEvent {
        if (process < 0 || (known & ~ended) != 0) {
            throw new IllegalArgumentException("process " + process + ", known " + Long.toBinaryString(known)
                    + ", ended " + Long.toBinaryString(ended)
                    + " (expected: 0 or more, and nothing known that had not ended)");
        }
    }
}
