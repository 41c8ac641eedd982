package io.headgate.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.headgate.libc.CLibrary;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Sets Linux scheduling priorities so that the event loops that serve clients run before a node's other threads. It
 * does nothing on other systems and ignores failures.
 *
 * <p>The optimizing compiler (C2) gets low priority. In a node's first minutes, it runs for tens of milliseconds at a
 * time, which sets the p99 on a machine with few cores. Long SQL queries get low priority for the same reason. C1 keeps
 * its priority, because the methods in its queue are interpreted meanwhile. On Linux a thread inherits the nice value
 * of the thread that starts it, so {@code release/java-options} starts all compiler threads with the process.
 *
 * <p>Java's own {@code -XX:ThreadPriorityPolicy=1 -XX:CompilerThreadPriority=10} would also raise the garbage
 * collector above the event loops, and prints a warning unless the user is root.
 */
public final class ThreadPriorities {
    /** The nice value of low priority. Such a thread gets about a tenth of a busy core. */
    public static final int NICE = 10;

    /**
     * The nice value of C2, which then gets a quarter of a busy core. Each of its time slices delays requests equally
     * at any priority, so a lower one would only make that phase longer.
     */
    public static final int COMPILER_NICE = 5;

    private static final Path THREADS = Path.of("/proc/self/task");
    private static final boolean IS_LINUX = Files.isDirectory(THREADS);

    // Names are cut to the 15 characters that Linux keeps.
    private static final Pattern COMPILERS = Pattern.compile("C[12] CompilerThre");
    private static final Pattern OPTIMIZING_COMPILERS = Pattern.compile("C2 CompilerThre");

    private ThreadPriorities() {}

    /** Calls {@link #lowerCompilers} in the background. Call it when the process is ready. */
    public static void lowerCompilersSoon() {
        DeferredSetup.run("thread-priority", ThreadPriorities::lowerCompilers);
    }

    /** Gives the threads of C2 low priority, and returns their number. */
    public static int lowerCompilers() {
        int lowered = 0;
        for (Path thread : named(OPTIMIZING_COMPILERS)) {
            if (Syscalls.lower(Integer.parseInt(thread.getFileName().toString()), COMPILER_NICE)) {
                lowered++;
            }
        }
        return lowered;
    }

    /** Gives the current thread low priority. For a virtual thread, this changes its carrier. */
    public static void lowerCurrentThread() {
        if (IS_LINUX) {
            Syscalls.lower(0, NICE);
        }
    }

    /** Yields the CPU to another OS thread, which {@link Thread#yield} does not do on a virtual thread. */
    public static void yieldCarrier() {
        if (IS_LINUX) {
            Syscalls.yieldCpu();
        }
    }

    /** Returns the directories in {@code /proc} of all JIT compiler threads; none on other systems. */
    public static List<Path> compilerThreads() {
        return named(COMPILERS);
    }

    private static List<Path> named(Pattern names) {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
            for (Path thread : threads) {
                if (names.matcher(name(thread)).matches()) {
                    found.add(thread);
                }
            }
        } catch (IOException | DirectoryIteratorException _) {
            // There is no /proc, or it is hidden.
        }
        return found;
    }

    private static String name(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).strip();
        } catch (IOException _) {
            return ""; // The thread has exited.
        }
    }

    /** Linked on first use. */
    private static final class Syscalls {
        private static final int PRIO_PROCESS = 0;
        private static final MethodHandle SET_PRIORITY =
                CLibrary.link("setpriority", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
        private static final MethodHandle YIELD = CLibrary.link("sched_yield", FunctionDescriptor.of(JAVA_INT));

        static void yieldCpu() {
            try {
                int _ = (int) YIELD.invokeExact();
            } catch (Throwable e) {
                throw new IllegalStateException("sched_yield", e);
            }
        }

        /** @param thread a thread ID, or 0 for the current thread */
        static boolean lower(int thread, int nice) {
            try {
                return (int) SET_PRIORITY.invokeExact(PRIO_PROCESS, thread, nice) == 0;
            } catch (Throwable e) {
                throw new IllegalStateException("setpriority", e);
            }
        }
    }
}
