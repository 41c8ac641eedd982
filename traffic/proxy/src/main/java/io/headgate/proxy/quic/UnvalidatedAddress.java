package io.headgate.proxy.quic;

import java.net.InetSocketAddress;

/**
 * The sender of a packet for a connection whose client is not known to be there. It may be sent three times the bytes
 * that came from it (RFC 9000, section 8).
 *
 * <p>quiche applies that limit to the paths that it knows. But Netty addresses a connection's packets to the very
 * object that it got as the sender of the last one, even if quiche has discarded that. So a forged packet could
 * otherwise direct a download at a third party.
 */
final class UnvalidatedAddress extends InetSocketAddress {
    private static final long serialVersionUID = 1;
    private static final int AMPLIFICATION = 3;

    private long allowedBytes;

    UnvalidatedAddress(InetSocketAddress address) {
        super(address.getAddress(), address.getPort());
    }

    void received(int bytes) {
        allowedBytes += (long) AMPLIFICATION * bytes;
    }

    void validated() {
        allowedBytes = Long.MAX_VALUE / 2;
    }

    /** Counts a packet to this address, or returns false if it must be dropped. */
    boolean trySend(int bytes) {
        boolean isAllowed = bytes <= allowedBytes;
        allowedBytes -= isAllowed ? bytes : 0;
        return isAllowed;
    }
}
