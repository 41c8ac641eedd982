package io.headgate.cli;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.headgate.libc.CLibrary;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Detects that the reader of a command's output has exited. The JVM ignores SIGPIPE. Thread-safe. */
public final class StandardOutput {
    private static final int DESCRIPTOR = 1;
    private static final int POLLERR = 0x8;
    private static final int POLLHUP = 0x10;

    // The layout of struct pollfd.
    private static final int POLLFD_BYTES = 8;
    private static final int REVENTS_OFFSET = 6;

    /** Null if the system has no such function. Then only a failed write is detected. */
    private static final @Nullable MethodHandle POLL = linkPoll();

    private StandardOutput() {}

    /** Returns whether further output would be lost. Does not block, and needs no write. */
    public static boolean isClosed(CommandSpec spec) {
        // System.out hides its errors from the writer that picocli wraps around it.
        return spec.commandLine().getOut().checkError() || System.out.checkError() || hasNoReader();
    }

    private static @Nullable MethodHandle linkPoll() {
        try {
            return CLibrary.link("poll", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
        } catch (NoSuchElementException | IllegalCallerException | UnsupportedOperationException _) {
            return null;
        }
    }

    private static boolean hasNoReader() {
        if (POLL == null) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment entry = arena.allocate(POLLFD_BYTES, Integer.BYTES);
            entry.set(JAVA_INT, 0, DESCRIPTOR);
            int ready = (int) POLL.invokeExact(entry, 1L, 0);
            return ready > 0 && (entry.get(JAVA_SHORT, REVENTS_OFFSET) & (POLLERR | POLLHUP)) != 0;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot poll standard output", e);
        }
    }
}
