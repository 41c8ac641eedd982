package io.headgate.node.warmup;

import java.time.Duration;
import java.util.function.Supplier;

/**
 * Decides whether a warm-up gets too little CPU to be worth waiting for. It compares the process's CPU time with the
 * time in which the warm-up had work to do. Confined to one thread.
 */
final class StarvationDetector {
    /** Long enough to outlast another program's start, and for C1 to compile the request path on a busy core. */
    static final Duration WINDOW = Duration.ofSeconds(8);

    /** The threads of a warm-up get about a third of a saturated core, and a whole core otherwise. */
    private static final double MIN_CORES = 0.6;

    private final Duration window;
    private final Supplier<Duration> cpuTime;
    private Duration cpuBeforeWindow;
    private Duration work = Duration.ZERO;

    /** @param cpuTime of this process; called once per window */
    StarvationDetector(Duration window, Supplier<Duration> cpuTime) {
        this.window = window;
        this.cpuTime = cpuTime;
        cpuBeforeWindow = cpuTime.get();
    }

    /** Records time in which the warm-up was running or waiting for a core, and returns whether it is starved. */
    boolean step(Duration elapsed) {
        work = work.plus(elapsed);
        if (work.compareTo(window) < 0) {
            return false;
        }
        Duration cpu = cpuTime.get();
        boolean isStarved = cpu.minus(cpuBeforeWindow).toNanos() < MIN_CORES * work.toNanos();
        cpuBeforeWindow = cpu;
        work = Duration.ZERO;
        return isStarved;
    }
}
