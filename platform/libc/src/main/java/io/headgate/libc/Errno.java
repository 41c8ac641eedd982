package io.headgate.libc;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads and describes the error number of a failed C library call. The constants have Linux's values. */
public final class Errno {
    public static final int EINTR = 4;
    public static final int EAGAIN = 11;
    public static final int EMSGSIZE = 90;
    public static final int ENOBUFS = 105;

    static final String NAME = "errno";

    private static final long OFFSET =
            Linker.Option.captureStateLayout().byteOffset(MemoryLayout.PathElement.groupElement(NAME));

    /** Longer than any message in any language. */
    private static final int MAX_MESSAGE_BYTES = 1_000;

    private Errno() {}

    /** Allocates the segment in which a handle from {@link CLibrary#linkWithErrno} stores errno. One per thread. */
    public static MemorySegment allocate(Arena arena) {
        return arena.allocate(Linker.Option.captureStateLayout());
    }

    /** Returns errno of the last call that was given {@code callState}. Meaningful only if that call failed. */
    public static int read(MemorySegment callState) {
        return callState.get(ValueLayout.JAVA_INT, OFFSET);
    }

    /**
     * Returns the text of {@code strerror(3)} in the process's locale, which is also what the JDK's exceptions contain.
     * Empty if the process cannot call that function.
     */
    @SuppressWarnings("restricted") // strerror returns a null-terminated string
    public static Optional<String> message(int number) {
        MethodHandle strerror = Strerror.HANDLE;
        if (strerror == null) {
            return Optional.empty();
        }
        MemorySegment text;
        try {
            text = ((MemorySegment) strerror.invokeExact(number)).reinterpret(MAX_MESSAGE_BYTES);
        } catch (Throwable e) {
            throw new IllegalStateException("strerror", e);
        }
        int size = 0;
        while (size < MAX_MESSAGE_BYTES && text.get(ValueLayout.JAVA_BYTE, size) != 0) {
            size++;
        }
        // The JDK decodes it with this charset, which MemorySegment.getString may not support.
        Charset charset = Charset.forName(System.getProperty("sun.jnu.encoding", ""), Charset.defaultCharset());
        return Optional.of(new String(text.asSlice(0, size).toArray(ValueLayout.JAVA_BYTE), charset));
    }

    /** Links {@code strerror} on first use. */
    private static final class Strerror {
        static final @Nullable MethodHandle HANDLE = link();

        private static @Nullable MethodHandle link() {
            try {
                return CLibrary.link("strerror", FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
            } catch (IllegalCallerException | UnsupportedOperationException | NoSuchElementException _) {
                return null;
            }
        }
    }
}
