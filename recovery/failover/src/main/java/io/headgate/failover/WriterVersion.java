package io.headgate.failover;

/**
 * The place of a {@link WriterAssignment} in the order of all decisions about a data store's writer.
 *
 * @param generation raised by {@code headgate drill writer --set}; 0 before that
 */
public record WriterVersion(long generation, long epoch) {
    public static final WriterVersion FIRST = new WriterVersion(0, 0);

    public boolean isOlderThan(WriterVersion other) {
        return generation == other.generation ? epoch < other.epoch : generation < other.generation;
    }
}
