package io.headgate.node.tables;

import io.headgate.process.ThreadPriorities;
import io.headgate.sql.spi.PriorityWork;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/**
 * Measures the CPU time of the event loops that serve clients, to which SQL statements yield. It excludes the rest of
 * the process, much of which may be garbage collection and compilation for the statements themselves. Stateless.
 */
final class EventLoopLoad implements PriorityWork {
    private final ThreadMXBean times = ManagementFactory.getThreadMXBean();

    @Override
    public long usedNanos() {
        ThreadGroup all = Thread.currentThread().getThreadGroup();
        while (all.getParent() != null) {
            all = all.getParent();
        }
        var threads = new Thread[2 * all.activeCount()];
        int count = all.enumerate(threads);
        long nanos = 0;
        for (int i = 0; i < count; i++) {
            if (ThreadPriorities.isLoop(threads[i].getName())) {
                // Of one that has just ended it is -1.
                nanos += Math.max(0, times.getThreadCpuTime(threads[i].threadId()));
            }
        }
        return nanos;
    }

    @Override
    public void lowerPriority() {
        ThreadPriorities.lowerCurrentThread();
    }

    @Override
    public void yieldProcessor() {
        ThreadPriorities.yieldCarrier();
    }
}
