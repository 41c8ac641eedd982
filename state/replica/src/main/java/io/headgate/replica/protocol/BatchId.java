package io.headgate.replica.protocol;

/**
 * The unique id of a {@link CommandBatch}: origin, incarnation and sequence number.
 *
 * @param origin the member that made it
 * @param incarnation the life of the origin that made it: another and, as far as its disk remembers, a greater one at
 *     each start, see {@code ReplicaLoader}; 1 or more
 * @param sequence 1 for the first batch of an incarnation, one more for each
 */
public record BatchId(long origin, long incarnation, long sequence) {
    /** Whether this batch was made after one of the same origin. */
    public boolean isAfter(BatchId other) {
        return incarnation > other.incarnation || (incarnation == other.incarnation && sequence > other.sequence);
    }
}
