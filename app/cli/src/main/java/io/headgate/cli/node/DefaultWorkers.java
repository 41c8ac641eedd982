package io.headgate.cli.node;

import io.headgate.proxy.io.IoTransport;
import java.util.Optional;

/**
 * The number of workers without {@code --workers}: one per processor, as far as they fit in memory.
 *
 * @param memoryBytes the smaller of the limits on the heap and on direct memory, which are equal by default
 */
record DefaultWorkers(int processors, long memoryBytes) {
    static final int MAX = 1024;

    /**
     * Twice what a worker retains, which leaves half of the memory to connections and caches. After TLS traffic, that
     * is 3 MiB of pooled buffers and 0.2 MiB of heap (docs/reference/platforms.md). UDP adds a buffer of 1 MiB.
     */
    private static final long BYTES_PER_WORKER = 8 << 20;

    /** The memory for encoders and other buffers that a node needs with any number of workers. */
    private static final long RESERVED_BYTES = 48 << 20;

    static DefaultWorkers ofThisProcess() {
        Runtime runtime = Runtime.getRuntime();
        return new DefaultWorkers(
                runtime.availableProcessors(), Math.min(runtime.maxMemory(), IoTransport.maxDirectBytes()));
    }

    int count() {
        return Math.clamp((memoryBytes - RESERVED_BYTES) / BYTES_PER_WORKER, 1, Math.min(processors, MAX));
    }

    /** Returns the message for the log; empty unless memory limits the number. */
    Optional<String> reduction() {
        return count() == Math.min(processors, MAX)
                ? Optional.empty()
                : Optional.of("using " + count() + " workers on " + processors
                        + " processors, because the heap or direct memory is limited to " + (memoryBytes >> 20)
                        + " MiB. Allow " + (BYTES_PER_WORKER >> 20)
                        + " MiB more for each further worker, or set --workers.");
    }
}
