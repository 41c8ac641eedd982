package io.headgate.sandbox.egress;

import java.net.InetSocketAddress;
import java.time.Instant;

/**
 * An outbound call of an application, as the egress stub recorded it.
 *
 * @param at when it began
 * @param application the application's name; the process name if it belongs to none; empty if unknown
 * @param kind the protocol
 * @param host the destination, from TLS, HTTP or the preceding DNS query; otherwise the address, without brackets
 * @param address the address that the client connected to, which may be a forward proxy; port 0 if unknown
 * @param proxiedPort the port of {@code host} that the client requested from a forward proxy; 0 for a direct call
 * @param what {@code POST /hooks/new} for HTTP, {@code mail from ... to ...}, or why a TLS handshake failed
 * @param content the first bytes of the body or payload; bytes that are not text are escaped
 * @param times the number of datagrams; 1 for other kinds
 */
public record EgressCall(
        Instant at,
        String application,
        Kind kind,
        String host,
        InetSocketAddress address,
        int proxiedPort,
        String what,
        String content,
        long times) {
    /** Prefix of {@code what} when the client rejected the stub's certificate. */
    public static final String CERTIFICATE_REJECTED = "rejected the stub's certificate: ";

    /** Prefix of {@code what} when a TLS handshake failed for any other reason. */
    static final String HANDSHAKE_FAILED = "TLS handshake did not complete: ";

    /** The protocol of a call. */
    public enum Kind {
        HTTP,
        HTTPS,
        MAIL,
        /** TLS that carries neither HTTP nor mail, or whose handshake failed. */
        TLS,
        /** Anything else over TCP. */
        TCP,
        UDP
    }
}
