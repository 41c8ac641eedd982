package io.headgate.preamble;

import java.net.InetSocketAddress;

/**
 * A PROXY protocol header, by which a proxy passes on the original addresses of a connection. It covers both versions
 * of HAProxy's specification (The PROXY protocol, versions 1 &amp; 2): a line of text, or 16 bytes followed by the data
 * that they announce.
 *
 * <p>Whatever is not exactly such a header is {@link Malformed}; no byte behind it is touched. Additional fields of
 * version 2 are skipped.
 */
public sealed interface ProxyProtocolHeader {
    /**
     * More is not waited for: addresses take 232 bytes at most, and a peer's certificate in the additional fields some
     * hundred.
     */
    int MAX_BYTES = 4096;

    /** What has come so far may be the beginning of a header. Never said of {@link #MAX_BYTES} or more. */
    record Incomplete() implements ProxyProtocolHeader {}

    /**
     * The proxy speaks for itself, as when it checks our health, or does not say for whom; the connection's own
     * addresses hold.
     */
    record Own(int length) implements ProxyProtocolHeader {}

    /**
     * Somebody else's connection.
     *
     * @param length of the header; the connection's own bytes begin behind it
     * @param source the client
     * @param destination what the client connected to
     */
    record Proxied(int length, InetSocketAddress source, InetSocketAddress destination)
            implements ProxyProtocolHeader {}

    record Malformed() implements ProxyProtocolHeader {}

    /** The two forms. */
    enum Version {
        V1,
        V2
    }

    /** Reads what has been received: {@code from} (inclusive) to {@code to} (exclusive). */
    static ProxyProtocolHeader read(byte[] bytes, int from, int to) {
        return ProxyProtocolReader.read(bytes, from, to);
    }

    /**
     * The header that says that a connection from {@code source} to {@code destination} is passed on. An IPv4 address
     * beside an IPv6 one is written as IPv6, since there is one family for both.
     */
    static byte[] write(Version version, InetSocketAddress source, InetSocketAddress destination) {
        return switch (version) {
            case V1 -> ProxyProtocolWriter.v1(source, destination);
            case V2 -> ProxyProtocolWriter.v2(source, destination);
        };
    }

    /**
     * Returns the header of a connection that the proxy opens for itself, such as a health check. As with HAProxy,
     * version 2 has the command LOCAL, and version 1 has the connection's own addresses.
     */
    static byte[] writeOwn(Version version, InetSocketAddress local, InetSocketAddress remote) {
        return switch (version) {
            case V1 -> ProxyProtocolWriter.v1(local, remote);
            case V2 -> ProxyProtocolWriter.v2Local();
        };
    }
}
