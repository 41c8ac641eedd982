package io.headgate.bench.overload;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * Keeps quiche from parsing the system's CA certificates for every UDP socket, which costs more CPU and memory than all
 * the rest of a client. Netty never uses them, and only an environment variable prevents it.
 */
final class QuicheTrustStore {
    private QuicheTrustStore() {}

    /**
     * Sets the variable for native code. Call it before starting event loops. The subjects do not inherit it, because
     * they get {@link ProcessBuilder#environment}, which is Java's copy from before this call.
     */
    @SuppressWarnings("restricted") // Java has no setenv.
    static void disable() {
        var _ = System.getenv();
        Linker linker = Linker.nativeLinker();
        MethodHandle setenv = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("setenv"),
                FunctionDescriptor.ofVoid(ValueLayout.ADDRESS, ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
        try (var arena = Arena.ofConfined()) {
            setenv.invokeExact(arena.allocateFrom("SSL_CERT_FILE"), arena.allocateFrom("/dev/null"), /* overwrite */ 1);
        } catch (Throwable e) {
            throw new IllegalStateException("could not set SSL_CERT_FILE", e);
        }
    }
}
