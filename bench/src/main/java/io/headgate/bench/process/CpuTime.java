package io.headgate.bench.process;

/**
 * The CPU time used by a set of processes, and by the whole machine in the same interval.
 *
 * @param nanos user and system time together
 * @param userNanos of that in user space, in whole ticks
 * @param systemNanos of that in the kernel, in whole ticks
 * @param machineNanos of all processors, in whole ticks; what the kernel does for nobody in particular shows only there
 */
public record CpuTime(long nanos, long userNanos, long systemNanos, long machineNanos) {
    public static final CpuTime NONE = new CpuTime(0, 0, 0, 0);

    public CpuTime plus(CpuTime more) {
        return new CpuTime(
                nanos + more.nanos,
                userNanos + more.userNanos,
                systemNanos + more.systemNanos,
                machineNanos + more.machineNanos);
    }

    /** Share of the time that was spent in user space, {@code 0..1}; 0 when there was less than a tick. */
    public double userShare() {
        long ticked = userNanos + systemNanos;
        return ticked == 0 ? 0 : (double) userNanos / ticked;
    }
}
