package io.headgate.proxy.stats;

import java.net.InetAddress;

/**
 * Receives sampled TCP round-trip times of client connections. Called on event loops, so it must be fast and
 * thread-safe.
 */
@FunctionalInterface
public interface RoundTripObserver {
    /** Of so many connections one is measured. */
    int SAMPLED = 16;

    /**
     * A client has connected.
     *
     * @param micros the round trip that its TCP handshake took
     */
    void took(InetAddress client, int micros);
}
