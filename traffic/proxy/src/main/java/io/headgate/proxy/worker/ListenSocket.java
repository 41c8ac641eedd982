package io.headgate.proxy.worker;

import java.net.InetSocketAddress;

/** The listening socket of one listener on one worker. Bound on creation; then confined to that worker's event loop. */
public interface ListenSocket {
    /** With its real port. */
    InetSocketAddress localAddress();

    /** Lets clients in from now on. */
    void open();

    /** Lets no new ones in. */
    void close();
}
