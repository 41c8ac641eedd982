package io.headgate.dns.dnssec;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Signs with one P-256 key through the system's OpenSSL 3, which takes a fraction of the JDK's time and leaves almost
 * no garbage. Clients choose the names that need a denial, so that time limits the floods that a node can answer.
 * Thread-safe.
 */
@SuppressWarnings("restricted") // the launcher enables native access
final class OpenSslSigner {
    private static final String LIBRARY = "libcrypto.so.3";

    /** OpenSSL's exit handler would free its state under threads that still sign. */
    private static final long OPENSSL_INIT_NO_ATEXIT = 0x8_0000;

    private static final int NUMBER_OCTETS = 32;

    /** A DER sequence of two integers, each with a sign octet. */
    private static final int MAX_DER_OCTETS = 2 + 2 * (3 + NUMBER_OCTETS);

    /** Null if the system lacks the library. */
    private static final @Nullable Functions FUNCTIONS = Functions.link();

    /** A record, because the JIT compiler treats its fields as constants. */
    private record Functions(
            MethodHandle parseKey,
            MethodHandle freeKey,
            MethodHandle newContext,
            MethodHandle initSigning,
            MethodHandle copyContext,
            MethodHandle sign,
            MethodHandle freeContext,
            MethodHandle clearErrors) {

        static @Nullable Functions link() {
            try {
                SymbolLookup library = SymbolLookup.libraryLookup(LIBRARY, Arena.global());
                MethodHandle init =
                        link(library, "OPENSSL_init_crypto", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, ADDRESS));
                if ((int) init.invokeExact(OPENSSL_INIT_NO_ATEXIT, MemorySegment.NULL) != 1) {
                    return null;
                }
                return new Functions(
                        link(
                                library,
                                "d2i_AutoPrivateKey",
                                FunctionDescriptor.of(ADDRESS, ADDRESS, ADDRESS, JAVA_LONG)),
                        link(library, "EVP_PKEY_free", FunctionDescriptor.ofVoid(ADDRESS)),
                        link(library, "EVP_PKEY_CTX_new", FunctionDescriptor.of(ADDRESS, ADDRESS, ADDRESS)),
                        link(library, "EVP_PKEY_sign_init", FunctionDescriptor.of(JAVA_INT, ADDRESS)),
                        link(library, "EVP_PKEY_CTX_dup", FunctionDescriptor.of(ADDRESS, ADDRESS)),
                        link(
                                library,
                                "EVP_PKEY_sign",
                                FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG)),
                        link(library, "EVP_PKEY_CTX_free", FunctionDescriptor.ofVoid(ADDRESS)),
                        link(library, "ERR_clear_error", FunctionDescriptor.ofVoid()));
            } catch (Throwable _) {
                // No such library or function, or no native access: the JDK signs instead.
                return null;
            }
        }

        private static MethodHandle link(SymbolLookup library, String name, FunctionDescriptor signature) {
            return Linker.nativeLinker().downcallHandle(library.findOrThrow(name), signature);
        }

        void free(MemorySegment context) {
            try {
                freeContext.invokeExact(context);
            } catch (Throwable e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Ready to sign, and never changed: each signature uses a copy. Freed once this object is unreachable. */
    private final MemorySegment template;

    private OpenSslSigner(MemorySegment template) {
        this.template = template;
    }

    /** Returns empty if the system lacks OpenSSL 3, or if that cannot use the key. */
    static Optional<OpenSslSigner> of(byte[] pkcs8) {
        Functions openSsl = FUNCTIONS;
        if (openSsl == null) {
            return Optional.empty();
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment encoded = arena.allocateFrom(JAVA_BYTE, pkcs8);
            var key = (MemorySegment) openSsl.parseKey.invokeExact(
                    MemorySegment.NULL, arena.allocateFrom(ADDRESS, encoded), encoded.byteSize());
            encoded.fill((byte) 0);
            MemorySegment context = MemorySegment.NULL;
            if (key.address() != 0) {
                context = ((MemorySegment) openSsl.newContext.invokeExact(key, MemorySegment.NULL))
                        .reinterpret(Arena.ofAuto(), openSsl::free);
                // The context has its own reference.
                openSsl.freeKey.invokeExact(key);
            }
            boolean isReady = context.address() != 0 && (int) openSsl.initSigning.invokeExact(context) == 1;
            openSsl.clearErrors.invokeExact();
            return isReady ? Optional.of(new OpenSslSigner(context)) : Optional.empty();
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the signature of a SHA-256 digest in the form of RFC 6605, or null if OpenSSL reports a failure. */
    byte @Nullable [] sign(byte[] digest) {
        Functions openSsl = Objects.requireNonNull(FUNCTIONS);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment input = arena.allocateFrom(JAVA_BYTE, digest);
            MemorySegment der = arena.allocate(MAX_DER_OCTETS);
            MemorySegment length = arena.allocateFrom(JAVA_LONG, der.byteSize());
            var context = (MemorySegment) openSsl.copyContext.invokeExact(template);
            boolean isSigned = context.address() != 0
                    && (int) openSsl.sign.invokeExact(context, der, length, input, input.byteSize()) == 1;
            openSsl.free(context);
            if (!isSigned) {
                openSsl.clearErrors.invokeExact();
                return null;
            }
            return fixedWidth(der.toArray(JAVA_BYTE));
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /** Converts a DER sequence of r and s, which have no leading zeros but may have a sign octet, to 32 octets each. */
    static byte[] fixedWidth(byte[] der) {
        byte[] numbers = new byte[2 * NUMBER_OCTETS];
        int at = 2;
        for (int end = NUMBER_OCTETS; end <= numbers.length; end += NUMBER_OCTETS) {
            int octets = Math.min(der[at + 1], NUMBER_OCTETS);
            at += 2 + der[at + 1];
            System.arraycopy(der, at - octets, numbers, end - octets, octets);
        }
        return numbers;
    }
}
