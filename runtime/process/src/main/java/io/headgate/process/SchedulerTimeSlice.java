package io.headgate.process;

import io.headgate.libc.CLibrary;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * Requests short time slices from Linux, so that a thread runs as soon as it wakes without getting more CPU overall.
 * Otherwise it waits until the running thread has used its slice, which the kernel checks only on a clock tick,
 * typically every 4 ms. Effective since Linux 6.12; earlier kernels accept and ignore the request.
 */
public final class SchedulerTimeSlice {
    /** The least that Linux takes. */
    public static final long SLICE_NANOS = 100_000;

    /**
     * The calls {@code sched_setattr} and {@code sched_getattr}, which the C library has no functions for; 0 if their
     * numbers are not known here.
     */
    private static final long SET_ATTRIBUTES = switch (System.getProperty("os.arch")) {
        case "amd64" -> 314;
        case "aarch64", "riscv64" -> 274;
        default -> 0;
    };

    private static final long GET_ATTRIBUTES = SET_ATTRIBUTES + 1;

    // struct sched_attr, as it was first.
    private static final int SIZE = 48;
    private static final int POLICY = 4;
    private static final int FLAGS = 8;
    private static final int RUNTIME = 24;

    private static final int SCHED_OTHER = 0;

    /** What the thread starts has slices like others. */
    private static final long SCHED_FLAG_RESET_ON_FORK = 1;

    private static final MethodHandle SET =
            CLibrary.linkSyscall(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT);
    private static final MethodHandle GET =
            CLibrary.linkSyscall(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT);

    private SchedulerTimeSlice() {}

    /** Returns whether the thread has them now. Its nice value stays; one with another policy is left alone. */
    static boolean give(int thread) {
        if (SET_ATTRIBUTES == 0) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment attributes = arena.allocate(SIZE, Long.BYTES);
            if (!read(thread, attributes) || attributes.get(ValueLayout.JAVA_INT, POLICY) != SCHED_OTHER) {
                return false;
            }
            attributes.set(ValueLayout.JAVA_LONG, FLAGS, SCHED_FLAG_RESET_ON_FORK);
            attributes.set(ValueLayout.JAVA_LONG, RUNTIME, SLICE_NANOS);
            return (long) SET.invokeExact(SET_ATTRIBUTES, thread, attributes, 0) == 0;
        } catch (Throwable e) {
            throw new IllegalStateException("sched_setattr", e);
        }
    }

    /** A thread's slice in nanoseconds. Linux tells it since 6.12. */
    public static long of(int thread) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment attributes = arena.allocate(SIZE, Long.BYTES);
            return read(thread, attributes) ? attributes.get(ValueLayout.JAVA_LONG, RUNTIME) : 0;
        } catch (Throwable e) {
            throw new IllegalStateException("sched_getattr", e);
        }
    }

    private static boolean read(int thread, MemorySegment attributes) throws Throwable {
        return (long) GET.invokeExact(GET_ATTRIBUTES, thread, attributes, SIZE, 0) == 0;
    }
}
