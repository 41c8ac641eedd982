package io.headgate.node.memory;

import io.headgate.base.task.SupervisedTask;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.component.StatusRows;
import io.headgate.configuration.model.Configuration;
import io.headgate.process.MemoryProbe;
import io.headgate.process.MemorySample;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.NodeMemory;
import io.headgate.proxy.route.ProxySnapshot;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Keeps the proxy's {@link NodeMemory} supplied with measurements, from the first configuration on. */
public final class MemoryComponent implements NodeComponent {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** A node with little traffic and much room measures only in every so many intervals. */
    private static final int QUIET_INTERVALS = 10;

    /** Traffic is little while its reservations are below this fraction of the node's memory. */
    private static final int QUIET_DIVISOR = 256;

    private final Proxy proxy;
    private final NodeMemory memory;
    private final LongSupplier cacheBytes;
    private final SupervisedTask task;

    // Confined to the task.
    private final PressureLog log;
    private final CollectionTrigger collections = new CollectionTrigger();
    private int skipped;

    /** Null before the first measurement. Written by the task, read by any thread. */
    private volatile @Nullable MemorySample sample;

    /** @param cacheBytes returns the memory of the response cache */
    public MemoryComponent(NodeContext context, LongSupplier cacheBytes) {
        proxy = context.proxy();
        memory = proxy.memory();
        this.cacheBytes = cacheBytes;
        log = new PressureLog(context.events());
        task = context.tasks().platformTask("memory", new Measuring());
    }

    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) {
        return task::wake;
    }

    private final class Measuring implements SupervisedTask.Step {
        /** Created on the task's thread, because loading the management classes would delay the start. */
        private @Nullable MemoryProbe probe;

        @Override
        public Duration run() {
            MemorySample last = sample;
            if (last != null && isQuiet(last) && ++skipped < QUIET_INTERVALS) {
                return INTERVAL;
            }
            skipped = 0;
            probe = probe == null ? new MemoryProbe() : probe;
            long nowNanos = System.nanoTime();
            MemorySample now = probe.sample(nowNanos);
            proxy.measured(now.reading(), nowNanos);
            sample = now;
            log.step(MemoryRow.of(now, memory), nowNanos);
            if (collections.isDue(now, memory.reservedBytes(), nowNanos)) {
                System.gc();
            }
            return INTERVAL;
        }
    }

    private boolean isQuiet(MemorySample last) {
        return memory.reservedBytes() < memory.sizeBytes() / QUIET_DIVISOR
                && !last.reading().isAtLeast(MemoryPressure.SHRINK);
    }

    @Override
    public void report(StatusRows status) {
        MemorySample last = sample;
        status.put(MemoryRow.RELATION, last == null ? null : MemoryRow.of(last, memory));
        status.putAll(
                MemoryUseRow.RELATION,
                last == null ? List.of() : MemoryUseRow.all(last, cacheBytes.getAsLong(), memory));
    }

    @Override
    public void close() {
        task.close();
    }
}
