package io.headgate.proxy.files;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.libc.CLibrary;
import io.headgate.libc.Errno;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The Linux system calls for files that the JDK does not expose. The constants are those of x86-64 and AArch64. */
final class FileSyscalls {
    static final int O_RDONLY = 0;
    static final int O_PATH = 0x200000;
    static final int AT_STATX_SYNC_AS_STAT = 0;
    static final int AT_STATX_DONT_SYNC = 0x4000;
    static final int RWF_NOWAIT = 8;

    private static final int O_CLOEXEC = 0x80000;
    private static final int AT_EMPTY_PATH = 0x1000;
    private static final int PATH_MAX = 4096;
    private static final int AT_FDCWD = -100;
    private static final int SYS_OPENAT2 = 437;
    private static final int RESOLVE_CACHED = 0x20;

    /** {@code STATX_TYPE | STATX_MTIME | STATX_SIZE}. */
    private static final int STATX_MASK = 0x241;

    // struct statx
    private static final int STATX_BYTES = 256;
    private static final int MODE_AT = 28;
    private static final int SIZE_AT = 40;
    private static final int MTIME_SECONDS_AT = 112;
    private static final int MTIME_NANOS_AT = 120;

    private static final int S_IFMT = 0xF000;
    private static final int S_IFREG = 0x8000;
    private static final int S_IFDIR = 0x4000;

    private static final MethodHandle OPEN = CLibrary.linkWithErrno(
            "open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), Linker.Option.firstVariadicArg(2));
    /** The C library has no wrapper for {@code openat2}. */
    private static final MethodHandle OPENAT2 = CLibrary.linkWithErrno(
            "syscall",
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, ADDRESS, JAVA_LONG),
            Linker.Option.firstVariadicArg(1));

    private static final MethodHandle CLOSE = CLibrary.link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle READLINK =
            CLibrary.link("readlink", FunctionDescriptor.of(JAVA_LONG, ADDRESS, ADDRESS, JAVA_LONG));
    private static final MethodHandle STATX =
            CLibrary.link("statx", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, ADDRESS));
    private static final MethodHandle PREADV2 = CLibrary.linkWithErrno(
            "preadv2", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT, JAVA_LONG, JAVA_INT));

    private static final MemorySegment EMPTY_PATH = Arena.global().allocateFrom("");

    /** A {@code struct open_how}: the flags, the mode, and the rules for resolving the path. */
    private static final MemorySegment FIND_CACHED =
            Arena.global().allocateFrom(JAVA_LONG, O_PATH | O_CLOEXEC, 0, RESOLVE_CACHED);

    /** The result of {@link #stat}. */
    record Attributes(FileOpener.Kind kind, FileVersion version) {}

    private FileSyscalls() {}

    /** Returns a descriptor, or the negated errno. */
    static int open(String path, int flags) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment callState = Errno.allocate(arena);
            int fd = (int) OPEN.invokeExact(callState, arena.allocateFrom(path, ISO_8859_1), flags | O_CLOEXEC);
            return fd < 0 ? -Errno.read(callState) : fd;
        } catch (Throwable e) {
            throw new IllegalStateException("open", e);
        }
    }

    /**
     * Like {@link #open} with {@code O_PATH}, but never blocks: it fails with {@code EAGAIN} unless the kernel's cache
     * of names decides the result, and with another error before Linux 5.12.
     */
    static int findCached(String path) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment callState = Errno.allocate(arena);
            MemorySegment name = arena.allocateFrom(path, ISO_8859_1);
            int fd = (int) (long) OPENAT2.invokeExact(
                    callState, (long) SYS_OPENAT2, (long) AT_FDCWD, name, FIND_CACHED, FIND_CACHED.byteSize());
            return fd < 0 ? -Errno.read(callState) : fd;
        } catch (Throwable e) {
            throw new IllegalStateException("openat2", e);
        }
    }

    static void close(int fd) {
        try {
            int _ = (int) CLOSE.invokeExact(fd);
        } catch (Throwable e) {
            throw new IllegalStateException("close", e);
        }
    }

    /** Returns the target of a link, or null if it cannot be read completely. */
    static @Nullable String readLink(String path) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment target = arena.allocate(PATH_MAX);
            long length = (long) READLINK.invokeExact(arena.allocateFrom(path, ISO_8859_1), target, (long) PATH_MAX);
            return length < 0 || length == PATH_MAX
                    ? null
                    : new String(target.asSlice(0, length).toArray(JAVA_BYTE), ISO_8859_1);
        } catch (Throwable e) {
            throw new IllegalStateException("readlink", e);
        }
    }

    /** Returns the attributes of a descriptor's file, or null if they cannot be read. */
    static @Nullable Attributes stat(int fd, int flags) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment statx = arena.allocate(STATX_BYTES, Long.BYTES);
            if ((int) STATX.invokeExact(fd, EMPTY_PATH, flags | AT_EMPTY_PATH, STATX_MASK, statx) < 0) {
                return null;
            }
            FileOpener.Kind kind = switch (statx.get(JAVA_SHORT, MODE_AT) & S_IFMT) {
                case S_IFREG -> FileOpener.Kind.REGULAR_FILE;
                case S_IFDIR -> FileOpener.Kind.DIRECTORY;
                default -> FileOpener.Kind.SPECIAL;
            };
            var version = new FileVersion(
                    statx.get(JAVA_LONG, SIZE_AT),
                    statx.get(JAVA_LONG, MTIME_SECONDS_AT),
                    statx.get(JAVA_INT, MTIME_NANOS_AT));
            return new Attributes(kind, version);
        } catch (Throwable e) {
            throw new IllegalStateException("statx", e);
        }
    }

    /** Reads into a direct buffer and advances its position. Returns the number of bytes, or the negated errno. */
    static int read(int fd, ByteBuffer into, long position, int flags) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment callState = Errno.allocate(arena);
            MemorySegment iovec =
                    arena.allocateFrom(JAVA_LONG, MemorySegment.ofBuffer(into).address(), into.remaining());
            int count = (int) (long) PREADV2.invokeExact(callState, fd, iovec, 1, position, flags);
            if (count < 0) {
                return -Errno.read(callState);
            }
            into.position(into.position() + count);
            return count;
        } catch (Throwable e) {
            throw new IllegalStateException("preadv2", e);
        }
    }

    static IOException failure(String call, int errno) {
        return new IOException(call + ": " + Errno.message(errno).orElse("errno " + errno));
    }
}
