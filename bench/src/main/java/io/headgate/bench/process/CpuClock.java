package io.headgate.bench.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads the CPU time of processes from Linux's process accounting. Immutable.
 *
 * <p>The kernel keeps two accounts and neither is enough alone:
 *
 * <ul>
 *   <li>{@code /proc/PID/stat} has the user and system time of a process, of its threads that ended and of its children
 *       that it waited for, each rounded down to a tick (10 ms at 100 ticks a second). Their sum follows the
 *       scheduler's clock; how it is split between user and system is sampled at the tick on most kernels.
 *   <li>{@code /proc/PID/task/TID/schedstat} has the scheduler's clock itself in nanoseconds, but a thread that ends
 *       (a JIT compiler's, say) takes its time with it. Kernels without scheduler statistics do not have it.
 * </ul>
 *
 * <p>So a {@link Sample} takes both, and {@link Sample#until} uses the nanoseconds unless the ticks show that time went
 * missing from them: more than the rounding can explain, two ticks for each process and end. Then it uses the ticks.
 *
 * @param proc the folder of the process file system
 * @param nanosPerTick length of a tick
 */
public record CpuClock(Path proc, long nanosPerTick) {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    /** Of the fields after the command's name, which proc(5) counts from 3. */
    private static final int USER_TICKS = 14 - 3;

    private static final int SYSTEM_TICKS = 15 - 3;
    private static final int CHILDREN_USER_TICKS = 16 - 3;
    private static final int CHILDREN_SYSTEM_TICKS = 17 - 3;

    /** The clock of this machine, its tick asked from {@code getconf}. */
    public static CpuClock ofThisMachine() throws IOException, InterruptedException {
        long ticksPerSecond =
                Long.parseLong(ExternalCommand.output("getconf", "CLK_TCK").strip());
        return new CpuClock(Path.of("/proc"), NANOS_PER_SECOND / ticksPerSecond);
    }

    /**
     * What a set of processes has spent since each began.
     *
     * @param schedulerNanos by the threads that live, in nanoseconds; 0 where the kernel does not say
     * @param userNanos whole ticks in user space, with ended threads and waited-for children
     * @param systemNanos the same in the kernel
     * @param machineNanos what all processors were busy, in whole ticks
     * @param roundingNanos how much the two before may be short of the truth together
     */
    public record Sample(long schedulerNanos, long userNanos, long systemNanos, long machineNanos, long roundingNanos) {
        /** Before they began. */
        public static final Sample NOTHING = new Sample(0, 0, 0, 0, 0);

        /** What was spent from this sample to a {@code later} one of the same processes. */
        public CpuTime until(Sample later) {
            long user = later.userNanos - userNanos;
            long system = later.systemNanos - systemNanos;
            long ticked = user + system;
            long scheduled = later.schedulerNanos - schedulerNanos;
            boolean complete = scheduled >= ticked - Math.max(roundingNanos, later.roundingNanos);
            return new CpuTime(complete ? scheduled : ticked, user, system, later.machineNanos - machineNanos);
        }
    }

    /** Samples processes that live; one that ends meanwhile counts for nothing, as its parent has its time by then. */
    public Sample sample(Collection<Long> pids) throws IOException {
        long scheduler = 0;
        long user = 0;
        long system = 0;
        for (long pid : pids) {
            var folder = proc.resolve(Long.toString(pid));
            var stat = KernelCounters.ofProcess(folder.resolve("stat"));
            if (!stat.isEmpty()) {
                var fields = statFields(stat);
                user += Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[CHILDREN_USER_TICKS]);
                system += Long.parseLong(fields[SYSTEM_TICKS]) + Long.parseLong(fields[CHILDREN_SYSTEM_TICKS]);
                scheduler += schedulerNanos(folder.resolve("task"), _ -> true);
            }
        }
        long rounding = 2 * nanosPerTick * pids.size();
        return new Sample(
                scheduler, user * nanosPerTick, system * nanosPerTick, machineTicks() * nanosPerTick, rounding);
    }

    /** What the living threads of processes have spent that have such a name; Linux keeps 15 characters of it. */
    public long threadNanos(Collection<Long> pids, Predicate<String> names) throws IOException {
        long nanos = 0;
        for (long pid : pids) {
            nanos += schedulerNanos(
                    proc.resolve(Long.toString(pid)).resolve("task"),
                    thread -> names.test(line(thread.resolve("comm")).strip()));
        }
        return nanos;
    }

    /** What the children that a process has waited for have spent, and theirs, in whole ticks. */
    public long endedChildrenNanos(long pid) throws IOException {
        var fields =
                statFields(Files.readString(proc.resolve(Long.toString(pid)).resolve("stat")));
        return (Long.parseLong(fields[CHILDREN_USER_TICKS]) + Long.parseLong(fields[CHILDREN_SYSTEM_TICKS]))
                * nanosPerTick;
    }

    /** User, nice, system, interrupts and what they put off; not idle, waiting or stolen. */
    private long machineTicks() throws IOException {
        try (var lines = Files.lines(proc.resolve("stat"))) {
            var fields = lines.findFirst().orElse("").split(" +", -1);
            return Stream.of(1, 2, 3, 6, 7)
                    .mapToLong(field -> Long.parseLong(fields[field]))
                    .sum();
        }
    }

    /**
     * The fields of a stat line from the third, the state, on. The second is a name that may hold blanks and brackets.
     */
    private static String[] statFields(String line) {
        return line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
    }

    private static long schedulerNanos(Path tasks, Predicate<Path> counted) throws IOException {
        try (var threads = Files.list(tasks)) {
            return threads.filter(counted).mapToLong(CpuClock::nanosOf).sum();
        } catch (NoSuchFileException _) {
            return 0;
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }

    private static long nanosOf(Path thread) {
        var line = line(thread.resolve("schedstat"));
        return line.isEmpty() ? 0 : Long.parseLong(line.substring(0, line.indexOf(' ')));
    }

    private static String line(Path ofThread) {
        try {
            return KernelCounters.ofProcess(ofThread);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
