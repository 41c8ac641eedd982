package io.headgate.ratelimit.usage;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Named values that several processes share: the store, or a directory. Confined to one thread and its
 * {@linkplain #runAll jobs}; blocks. A write that throws may have been applied, or may be applied later.
 */
interface UsageStorage extends AutoCloseable {
    /** A sequence of requests to this storage. */
    @FunctionalInterface
    interface Job {
        void run() throws IOException;
    }

    /**
     * Runs independent jobs, concurrently if the storage is remote, and waits until all have ended.
     *
     * @throws IOException the first failure, which does not stop the other jobs
     */
    default void runAll(List<Job> jobs) throws IOException {
        IOException failure = null;
        for (Job job : jobs) {
            try {
                job.run();
            } catch (IOException e) {
                failure = failure == null ? e : failure;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    byte @Nullable [] get(String name) throws IOException;

    /** Returns the values from one name (inclusive) to another (exclusive). Not atomic. */
    SortedMap<String, byte[]> range(String from, String to) throws IOException;

    /** Returns the first values of a {@link #range}. The caller ensures that they fit into one response. */
    default SortedMap<String, byte[]> first(String from, String to, int limit) throws IOException {
        SortedMap<String, byte[]> first = new TreeMap<>();
        range(from, to).entrySet().stream().limit(limit).forEach(value -> first.put(value.getKey(), value.getValue()));
        return first;
    }

    void put(String name, byte[] value) throws IOException;

    /**
     * Writes a value if it is still as expected, and returns whether it was.
     *
     * @param expected null if the value must not exist
     * @param others written under the same condition, and no later than the value; in the store, atomically with it
     */
    boolean replace(String name, byte @Nullable [] expected, byte[] value, Map<String, byte[]> others)
            throws IOException;

    /** Deletes the values from one name (inclusive) to another (exclusive). */
    void delete(String from, String to) throws IOException;

    /** Deletes any number of values. Not atomic. */
    default void deleteAll(List<String> names) throws IOException {
        for (String name : names) {
            delete(name, name + '\0');
        }
    }

    /** Counts a value that another process has written towards this process's next {@link #reclaim}. */
    default void countForReclaim(byte[] value) {}

    /** Returns the name under which an operator finds a value. */
    default String locate(String name) {
        return name;
    }

    /** Frees the space of overwritten and deleted values, if that is due. */
    default void reclaim(long nowNanos) throws IOException {}

    @Override
    default void close() {}
}
