package io.headgate.preamble;

/**
 * The server name (SNI) in a TLS ClientHello (RFC 8446 section 4.1.2, RFC 6066 section 3), read without taking part in
 * the handshake.
 *
 * <p>The message may be cut into records anywhere, and its extensions and cipher suites may be unknown ones (GREASE,
 * RFC 8701): only the server name is looked at. With Encrypted Client Hello that is the outer name. What two readers
 * might take for different names is refused: an endpoint must not see another than the one that was routed by.
 */
public sealed interface ClientHello {
    /**
     * More is not waited for: the largest hellos, with post-quantum key shares and Encrypted Client Hello, have about 4
     * KiB.
     */
    int MAX_BYTES = 16 * 1024;

    /** What has come so far may be the beginning of a ClientHello. Never said of {@link #MAX_BYTES} or more. */
    record Incomplete() implements ClientHello {}

    /**
     * What the client asks for.
     *
     * @param serverName as sent, in any case; empty when the client names none
     */
    record Complete(String serverName) implements ClientHello {}

    record Malformed(Fault why) implements ClientHello {}

    /** Why there is nothing to route by. */
    enum Fault {
        /** The first bytes are not those of a TLS client. */
        NOT_TLS,
        /** Longer than {@link #MAX_BYTES}. */
        TOO_LONG,
        /** Lengths that do not fit into one another, or more than one name. */
        BROKEN,
        /** The name is none that a host can have. */
        BAD_NAME
    }

    /** Reads what has been received: {@code from} (inclusive) to {@code to} (exclusive). Copies it once. */
    static ClientHello read(byte[] bytes, int from, int to) {
        return ClientHelloReader.read(bytes, from, to);
    }
}
