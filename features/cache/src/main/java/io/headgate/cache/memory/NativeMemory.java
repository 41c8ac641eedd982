package io.headgate.cache.memory;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.headgate.libc.CLibrary;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** The functions of the C library that provide memory. Thread-safe. */
final class NativeMemory {
    private static final int MFD_CLOEXEC = 1;

    private static final MethodHandle REALLOC =
            CLibrary.link("realloc", FunctionDescriptor.of(ADDRESS, ADDRESS, JAVA_LONG));
    private static final MethodHandle FREE = CLibrary.link("free", FunctionDescriptor.ofVoid(ADDRESS));
    private static final MethodHandle CLOSE = CLibrary.link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final @Nullable MethodHandle MEMFD_CREATE =
            linkIfPresent("memfd_create", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private static final @Nullable MethodHandle MALLOC_TRIM =
            linkIfPresent("malloc_trim", FunctionDescriptor.of(JAVA_INT, JAVA_LONG));
    private static final MemorySegment FILE_NAME = Arena.global().allocateFrom("headgate-cache");

    private NativeMemory() {}

    private static @Nullable MethodHandle linkIfPresent(String name, FunctionDescriptor signature) {
        try {
            return CLibrary.link(name, signature);
        } catch (NoSuchElementException _) {
            return null;
        }
    }

    /**
     * Returns a block of {@code bytes} with the content of {@code block}, which is then invalid. Returns null, and
     * keeps {@code block}, if there is no memory.
     *
     * @param block {@link MemorySegment#NULL} for a new one
     */
    @SuppressWarnings("restricted") // the launcher enables native access
    static @Nullable MemorySegment resize(MemorySegment block, long bytes) {
        try {
            var resized = (MemorySegment) REALLOC.invokeExact(block, Math.max(1, bytes));
            return resized.address() == 0 ? null : resized.reinterpret(bytes);
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }

    static void free(MemorySegment block) {
        try {
            FREE.invokeExact(block);
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }

    /** Returns free pages to the system, if the C library can. Takes each of its allocator's locks in turn. */
    static void trim() {
        try {
            if (MALLOC_TRIM != null) {
                int _ = (int) MALLOC_TRIM.invokeExact(0L);
            }
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }

    /** Returns a new file that exists only in memory, or null if the system cannot provide one. */
    static @Nullable FileChannel openFile() {
        try {
            int descriptor = MEMFD_CREATE == null ? -1 : (int) MEMFD_CREATE.invokeExact(FILE_NAME, MFD_CLOEXEC);
            if (descriptor < 0) {
                return null;
            }
            try {
                // The JDK cannot wrap a descriptor in a channel.
                return FileChannel.open(
                        Path.of("/proc/self/fd/" + descriptor), StandardOpenOption.READ, StandardOpenOption.WRITE);
            } finally {
                int _ = (int) CLOSE.invokeExact(descriptor);
            }
        } catch (IOException _) {
            return null;
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
    }
}
