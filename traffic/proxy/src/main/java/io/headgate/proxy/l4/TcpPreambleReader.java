package io.headgate.proxy.l4;

import io.headgate.preamble.ClientHello;
import io.headgate.preamble.ProxyProtocolHeader;
import io.headgate.proxy.stats.DisconnectReason;
import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the bytes that a TCP connection must send before its endpoint can be chosen: a PROXY header, a TLS ClientHello,
 * or both. Sans-I/O; confined to one event loop.
 */
final class TcpPreambleReader {
    private static final int MAX_BYTES = ProxyProtocolHeader.MAX_BYTES + ClientHello.MAX_BYTES;
    /** Holds most ClientHellos. */
    private static final int FIRST_BYTES = 2048;

    private boolean awaitsHeader;
    private final boolean trustsHeader;
    private final boolean awaitsHello;
    private byte[] received = new byte[FIRST_BYTES];
    private int length;
    /** The offset after the PROXY header. The bytes from here on are forwarded to the endpoint. */
    private int start;

    private @Nullable InetSocketAddress source;
    private @Nullable InetSocketAddress destination;
    private String serverName = "";

    sealed interface Step {
        record Incomplete() implements Step {}

        record Complete() implements Step {}

        record Refused(DisconnectReason reason) implements Step {}
    }

    /** @param trustsHeader false if the addresses in the PROXY header are discarded */
    TcpPreambleReader(boolean awaitsHeader, boolean trustsHeader, boolean awaitsHello) {
        this.trustsHeader = trustsHeader;
        this.awaitsHeader = awaitsHeader;
        this.awaitsHello = awaitsHello;
    }

    /** Returns a complete preamble for {@code bytes} that the caller has already read from the connection. */
    static TcpPreambleReader complete(byte[] bytes, String serverName) {
        var preamble =
                new TcpPreambleReader(/* awaitsHeader= */ false, /* trustsHeader= */ false, /* awaitsHello= */ false);
        preamble.received = bytes;
        preamble.length = bytes.length;
        preamble.serverName = serverName;
        return preamble;
    }

    /** Returns how many bytes may still be added; at least one while the preamble is incomplete. */
    int room() {
        return MAX_BYTES - length;
    }

    /** Takes the first {@code count} bytes of {@code buffer}, at most {@link #room}. */
    Step add(ByteBuf buffer, int count) {
        if (length + count > received.length) {
            received = Arrays.copyOf(received, Math.min(MAX_BYTES, Math.max(length + count, 2 * received.length)));
        }
        buffer.getBytes(0, received, length, count);
        length += count;
        if (awaitsHeader) {
            switch (ProxyProtocolHeader.read(received, 0, length)) {
                case ProxyProtocolHeader.Incomplete() -> {
                    return new Step.Incomplete();
                }
                case ProxyProtocolHeader.Malformed() -> {
                    return new Step.Refused(DisconnectReason.PROXY_HEADER);
                }
                case ProxyProtocolHeader.Own(var bytes) -> start = bytes;
                case ProxyProtocolHeader.Proxied(var bytes, var from, var to) -> {
                    start = bytes;
                    source = trustsHeader ? from : null;
                    destination = trustsHeader ? to : null;
                }
            }
            awaitsHeader = false;
        }
        return awaitsHello ? hello() : new Step.Complete();
    }

    private Step hello() {
        return switch (ClientHello.read(received, start, length)) {
            case ClientHello.Incomplete() -> new Step.Incomplete();
            case ClientHello.Complete(var name) -> {
                serverName = name;
                yield new Step.Complete();
            }
            // A client that does not use TLS is routed as one without a server name.
            case ClientHello.Malformed(var reason) ->
                reason == ClientHello.Fault.NOT_TLS
                        ? new Step.Complete()
                        : new Step.Refused(DisconnectReason.CLIENT_HELLO);
        };
    }

    /** Returns whether the client has sent nothing but a required PROXY header: it may expect the server to begin. */
    boolean isSilent() {
        return !awaitsHeader && length == start;
    }

    /** Returns whether a required PROXY header is still incomplete. */
    boolean awaitsHeader() {
        return awaitsHeader;
    }

    /** Returns the source address of the PROXY header, or null. */
    @Nullable
    InetSocketAddress source() {
        return source;
    }

    /** Returns the destination address of the PROXY header, or null. */
    @Nullable
    InetSocketAddress destination() {
        return destination;
    }

    /** Returns the SNI host name, or the empty string if the client sent none. */
    String serverName() {
        return serverName;
    }

    /** Removes and returns the bytes after the PROXY header, which are for the endpoint or for a TLS handshake. */
    byte[] takeRest() {
        byte[] rest = Arrays.copyOfRange(received, start, length);
        start = length;
        return rest;
    }
}
