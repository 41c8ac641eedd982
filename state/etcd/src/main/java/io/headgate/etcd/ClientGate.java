package io.headgate.etcd;

import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides which TLS clients may use a server, and responds to requests that do not need that permission. Called on
 * event loops, so it must not block. Not a stable API.
 *
 * <p>Such a request is all that its connection carries: {@link #MAGIC}, the length of the body and the body. The
 * response is a length and a body. Numbers have four bytes, in network order.
 */
public interface ClientGate {
    /** The letters {@code HGE1}, with which no HTTP request starts. */
    int MAGIC = 0x48474531;

    int MAX_REQUEST_BYTES = 8 << 10;

    /** Returns whether the holder of a certificate from a trusted CA may use gRPC and HTTP. */
    boolean admits(X509Certificate certificate);

    /** Responds to a request. The certificate is from a trusted CA, or null if the client has sent none. */
    CompletableFuture<byte[]> respond(InetAddress client, @Nullable X509Certificate certificate, byte[] request);
}
