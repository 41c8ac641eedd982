package io.headgate.bench.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * CPU steal time: how long the hypervisor ran something else while this virtual machine had work. Every such gap adds
 * to measured latencies and start-up times. Immutable.
 *
 * @param stolenTicks of all processors, since the machine began
 * @param allTicks likewise, whatever they did
 */
public record StealTime(long stolenTicks, long allTicks) {
    /** Of the line {@code cpu} in proc_stat(5): user, nice, system, idle, iowait, irq, softirq, steal. */
    private static final int COLUMNS = 8;

    /** Nothing, where the system does not say. */
    public static StealTime now() throws IOException {
        return of(KernelCounters.ofProcess(Path.of("/proc/stat")));
    }

    /** @param stat what {@code /proc/stat} has */
    static StealTime of(String stat) {
        long[] ticks = Arrays.stream(stat.lines().findFirst().orElse("").split(" +", -1))
                .skip(1)
                .limit(COLUMNS)
                .mapToLong(Long::parseLong)
                .toArray();
        return new StealTime(
                ticks.length < COLUMNS ? 0 : ticks[COLUMNS - 1],
                Arrays.stream(ticks).sum());
    }

    /** Of the time since then, rounded. */
    public long percentSince(StealTime before) {
        return Math.round(100.0 * (stolenTicks - before.stolenTicks) / Math.max(1, allTicks - before.allTicks));
    }
}
