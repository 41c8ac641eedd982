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
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * Sets Linux scheduling priorities so that the event loops that serve clients run before a node's other threads. It
 * does nothing on other systems and ignores failures.
 *
 * <p>Java's optimizing compiler comes last. For its first minutes a node compiles what it runs most, for tens of
 * milliseconds at a time; where cores are few, requests wait for that, and are the slowest one in a hundred. So do
 * queries that compute for long. The quick compiler keeps its place: what waits for it is interpreted meanwhile, so a
 * node that begins on a full core would stay slow for longer. A nice value is one of a thread on Linux, and threads
 * that it starts later inherit it: {@code release/java-options} has all compilers begin with the process.
 *
 * <p>Not by java's own {@code -XX:ThreadPriorityPolicy=1 -XX:CompilerThreadPriority=10}: these also raise the
 * collector's threads above those that serve, and warn whoever is not root.
 */
public final class ThreadPriorities {
    /** What setpriority(2) takes: about a tenth of the time of a busy core is left to who has it. */
    public static final int NICE = 10;

    private static final Path THREADS = Path.of("/proc/self/task");
    private static final boolean IS_LINUX = Files.isDirectory(THREADS);

    // Names are cut to the 15 characters that Linux keeps.
    private static final Pattern COMPILERS = Pattern.compile("C[12] CompilerThre");
    private static final Pattern OPTIMIZING_COMPILERS = Pattern.compile("C2 CompilerThre");
    private static final Pattern LOOPS = Pattern.compile("headgate-(worker|dns-ud|dns-tc)");

    private ThreadPriorities() {}

    /** Sets it in a moment, for the threads that there are then. To be called by who is ready. */
    public static void keep() {
        DeferredSetup.run("thread-order", () -> {
            lowerCompilers();
            raiseLoops();
        });
    }

    /** Returns how many threads of the optimizing compiler come last now. */
    public static int lowerCompilers() {
        return each(OPTIMIZING_COMPILERS, Last::come);
    }

    /** Returns how many event loops run as soon as there is something for them. */
    public static int raiseLoops() {
        return each(LOOPS, SchedulerTimeSlice::give);
    }

    /** Whether a thread of that name is an event loop that serves clients. */
    public static boolean isLoop(String name) {
        return LOOPS.matcher(name).lookingAt();
    }

    /** Has the caller's thread come last; if that is a virtual one, so do all that its processor's thread runs. */
    public static void comeLast() {
        if (IS_LINUX) {
            Last.come(0);
        }
    }

    /** Lets another thread of the system have the processor, which {@link Thread#yield} of a virtual one does not. */
    public static void giveWay() {
        if (IS_LINUX) {
            Last.giveWay();
        }
    }

    /** Returns the directories in {@code /proc} of all JIT compiler threads; none on other systems. */
    public static List<Path> compilerThreads() {
        return named(COMPILERS);
    }

    private static int each(Pattern names, IntPredicate change) {
        int changed = 0;
        for (Path thread : named(names)) {
            if (change.test(Integer.parseInt(thread.getFileName().toString()))) {
                changed++;
            }
        }
        return changed;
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
            return ""; // It has ended since the folder was listed.
        }
    }

    /** Looked up when it is first needed. */
    private static final class Last {
        private static final int PRIO_PROCESS = 0;
        private static final MethodHandle SET_PRIORITY =
                CLibrary.link("setpriority", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
        private static final MethodHandle YIELD = CLibrary.link("sched_yield", FunctionDescriptor.of(JAVA_INT));

        static void giveWay() {
            try {
                int _ = (int) YIELD.invokeExact();
            } catch (Throwable e) {
                throw new IllegalStateException("sched_yield", e);
            }
        }

        /** @param thread 0: the caller's */
        static boolean come(int thread) {
            try {
                return (int) SET_PRIORITY.invokeExact(PRIO_PROCESS, thread, NICE) == 0;
            } catch (Throwable e) {
                throw new IllegalStateException("setpriority", e);
            }
        }
    }
}
