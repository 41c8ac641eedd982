package io.headgate.proxy.stats;

import java.net.InetAddress;

/** Is told how far away clients are. Called on event loops: has to be quick, and safe for several threads. */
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
