package io.headgate.proxy.worker;

import java.net.InetSocketAddress;

/**
 * The socket by which clients of one listener reach one worker. Bound when it is made; then confined to that worker's
 * event loop.
 */
public interface ListenSocket {
    /** With its real port. */
    InetSocketAddress localAddress();

    /** Lets clients in from now on. */
    void open();

    /** Lets no new ones in. */
    void close();
}
