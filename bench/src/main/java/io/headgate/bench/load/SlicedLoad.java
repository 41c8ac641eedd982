package io.headgate.bench.load;

import java.io.IOException;

/**
 * The clients of one subject, which generate load during its time slices and are idle in between. Confined to one
 * thread.
 */
public interface SlicedLoad extends AutoCloseable {

    /**
     * Lets them ask for that long, and then waits for the answers.
     *
     * @throws IOException when they cannot go on
     */
    void go(long durationNanos) throws IOException, InterruptedException;

    /** Whether anything was lost or answered wrongly so far. */
    boolean hasErrors();

    /** Of all turns together. */
    LoadResult result();

    @Override
    void close() throws IOException;
}
