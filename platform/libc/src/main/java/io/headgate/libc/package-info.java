/**
 * Calls into the system's C library through the JDK's foreign function API, for system calls that neither the JDK nor
 * Netty exposes. Depends on the JDK only.
 *
 * <p>{@link io.headgate.libc.CLibrary} links a function. {@link io.headgate.libc.Errno} captures its error number and
 * translates that into text. The functions themselves, with their constants and struct layouts, are declared by the
 * classes that call them:
 *
 * <pre>{@code
 * private static final MethodHandle CLOSE = CLibrary.linkWithErrno("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
 * private final MemorySegment callState = Errno.allocate(Arena.ofAuto());
 *
 * int error = (int) CLOSE.invokeExact(callState, descriptor) < 0 ? Errno.read(callState) : 0;
 * }</pre>
 *
 * <h2>Design notes</h2>
 *
 * <p>The JIT compiler inlines a native call only if its handle is a constant, so callers keep handles in {@code static
 * final} fields and use {@code invokeExact}. Capturing errno has a cost on every call, so it is optional.
 *
 * <p>Linking the first function takes tens of milliseconds and needs a file descriptor. This package therefore has no
 * table of functions: each one is linked when the class that declares it is initialized, and an unused feature links
 * nothing.
 */
@NullMarked
package io.headgate.libc;

import org.jspecify.annotations.NullMarked;
