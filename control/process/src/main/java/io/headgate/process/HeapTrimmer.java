package io.headgate.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts a collection when the heap has grown, so that the JVM shrinks it to fit the live data again. Confined to one
 * thread.
 *
 * <p>G1 grows the heap whenever young collections are frequent, but shrinks it only in a concurrent cycle. A load that
 * promotes nothing, such as cached reads, never causes a cycle, and {@code G1PeriodicGCInterval} applies only to an
 * idle process.
 */
public final class HeapTrimmer {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final long MIN_GROWTH_BYTES = 32L << 20;
    /** A cycle's cost grows with the heap, so a large heap may grow by this fraction of itself. */
    private static final int GROWTH_DIVISOR = 8;

    private static final long NODE_BYTES_PER_PROCESSOR = 160L << 20;

    private final LongSupplier heapBytes;
    private final Runnable cycle;
    /** The smallest size since the last cycle that this class started. */
    private long baseBytes;

    HeapTrimmer(LongSupplier heapBytes, Runnable cycle) {
        this.heapBytes = heapBytes;
        this.cycle = cycle;
        this.baseBytes = heapBytes.getAsLong();
    }

    /** The thread of a trimmer. */
    public interface Running extends AutoCloseable {
        /** Makes the thread exit, without waiting for it. */
        @Override
        void close();
    }

    /** Starts a daemon thread. It exits unless the JVM runs G1 with {@code -XX:+ExplicitGCInvokesConcurrent}. */
    public static Running start() {
        return new HeapTrimmer(Runtime.getRuntime()::totalMemory, System::gc).startThread();
    }

    /** Like {@link #start()}, but leaves a node the heap that its processors need to collect rarely. */
    public static Running startForNode() {
        Runtime runtime = Runtime.getRuntime();
        return forNode(runtime.availableProcessors(), runtime::totalMemory, System::gc)
                .startThread();
    }

    static HeapTrimmer forNode(int processors, LongSupplier heapBytes, Runnable cycle) {
        return new HeapTrimmer(() -> Math.max(processors * NODE_BYTES_PER_PROCESSOR, heapBytes.getAsLong()), cycle);
    }

    private Running startThread() {
        Thread thread = Thread.ofPlatform().name("heap-trimmer").daemon().start(this::run);
        return thread::interrupt;
    }

    /**
     * Returns a trimmer for a component that discards old objects, or null unless the JVM runs the serial collector.
     * That one lets the heap grow to its maximum before it collects them. Its cycle stops all threads.
     */
    public static @Nullable HeapTrimmer forSerialCollector() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("Tenured Gen"))
                .map(pool -> new HeapTrimmer(() -> pool.getUsage().getUsed(), System::gc))
                .findAny()
                .orElse(null);
    }

    private void run() {
        try {
            // Keeps the management classes out of a process whose heap stays small.
            do {
                Thread.sleep(INTERVAL);
            } while (!hasGrown());
            if (!isOn("UseG1GC") || !isOn("ExplicitGCInvokesConcurrent")) {
                return; // System.gc() would stop all threads for a full collection.
            }
            while (true) {
                check();
                Thread.sleep(INTERVAL);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Starts a cycle if the heap has grown enough since the last one. */
    public void check() {
        if (hasGrown()) {
            cycle.run();
            baseBytes = heapBytes.getAsLong();
        }
    }

    private boolean hasGrown() {
        long bytes = heapBytes.getAsLong();
        baseBytes = Math.min(baseBytes, bytes);
        return bytes - baseBytes >= Math.max(MIN_GROWTH_BYTES, baseBytes / GROWTH_DIVISOR);
    }

    private static boolean isOn(String option) {
        try {
            var options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return options != null
                    && Boolean.parseBoolean(options.getVMOption(option).getValue());
        } catch (IllegalArgumentException _) {
            return false; // Not HotSpot.
        }
    }
}
