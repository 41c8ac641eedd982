package io.headgate.libc;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;

/** Links functions of the system's C library to method handles. Thread-safe. */
public final class CLibrary {
    private CLibrary() {}

    /**
     * Links a function whose errno the caller does not need.
     *
     * @throws java.util.NoSuchElementException if the C library has no such function
     * @throws IllegalCallerException if the JVM denies native access
     */
    @SuppressWarnings("restricted") // the launcher enables native access
    public static MethodHandle link(String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
    }

    /** Like {@link #link}, but the handle has an additional first parameter: a segment from {@link Errno#allocate}. */
    public static MethodHandle linkWithErrno(String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker.Option[] all = Arrays.copyOf(options, options.length + 1);
        all[options.length] = Linker.Option.captureCallState(Errno.NAME);
        return link(name, signature, all);
    }
}
