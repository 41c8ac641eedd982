package io.headgate.proxy.tls;

import io.netty.buffer.ByteBuf;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.internal.tcnative.SSL;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.Reference;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Decrypts the records of an established connection with BoringSSL, bypassing Netty's engine. Confined to one event
 * loop.
 *
 * <p>The engine closes its output when it reads {@code close_notify}, so a client that half-closes would lose its
 * response. BoringSSL itself keeps writing, and the alert cannot be recognised before it is decrypted. This class can
 * go when the engine supports a half-close (RFC 8446, section 6.1).
 */
final class BoringSslReader {
    /** The engine's BIO, for which it has no accessor. Null if it is inaccessible, as it is on the module path. */
    private static final @Nullable VarHandle NETWORK_BIO = findNetworkBio();

    private final ReferenceCountedOpenSslEngine engine;

    private BoringSslReader(ReferenceCountedOpenSslEngine engine) {
        this.engine = engine;
    }

    /** Returns null if the engine itself has to decrypt. */
    static @Nullable BoringSslReader of(SSLEngine engine) {
        return NETWORK_BIO != null && engine instanceof ReferenceCountedOpenSslEngine boringSsl
                ? new BoringSslReader(boringSsl)
                : null;
    }

    private static @Nullable VarHandle findNetworkBio() {
        try {
            return MethodHandles.privateLookupIn(ReferenceCountedOpenSslEngine.class, MethodHandles.lookup())
                    .findVarHandle(ReferenceCountedOpenSslEngine.class, "networkBIO", long.class);
        } catch (ReflectiveOperationException _) {
            return null;
        }
    }

    /** Netty lets a server renegotiate once, which needs its engine to read. */
    void forbidRenegotiation() throws SSLException {
        try {
            SSL.setRenegotiateMode(engine.sslPointer(), SSL.SSL_RENEGOTIATE_NEVER);
        } catch (Exception e) {
            throw new SSLException(e);
        }
    }

    /** Like {@link TlsStream#decrypt}; BoringSSL keeps an incomplete record. Returns true at {@code close_notify}. */
    boolean read(ByteBuf in, ByteBuf out) throws SSLException {
        // Both are 0 once the engine has freed them, which it also does after an error.
        long ssl = engine.sslPointer();
        long bio = NETWORK_BIO == null ? 0 : (long) NETWORK_BIO.get(engine);
        if (ssl == 0 || bio == 0) {
            throw new SSLException("the connection is closed");
        }
        SSL.bioSetByteBuffer(bio, in.memoryAddress() + in.readerIndex(), in.readableBytes(), false);
        try {
            while (SSL.bioLengthByteBuffer(bio) > 0) {
                int length = SSL.readFromSSL(ssl, out.memoryAddress() + out.writerIndex(), out.writableBytes());
                if (length <= 0) {
                    return isCloseNotify(SSL.getError(ssl, length));
                }
                out.writerIndex(out.writerIndex() + length);
            }
            return false;
        } finally {
            SSL.bioClearByteBuffer(bio);
            Reference.reachabilityFence(engine);
        }
    }

    private static boolean isCloseNotify(int error) throws SSLException {
        if (error == SSL.SSL_ERROR_WANT_READ || error == SSL.SSL_ERROR_ZERO_RETURN) {
            return error == SSL.SSL_ERROR_ZERO_RETURN;
        }
        String message = SSL.getErrorString(SSL.getLastErrorNumber());
        SSL.clearError();
        throw new SSLException(message);
    }
}
