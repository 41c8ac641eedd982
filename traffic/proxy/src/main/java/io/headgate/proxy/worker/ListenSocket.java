package io.headgate.proxy.worker;

import java.net.InetSocketAddress;

/** The listening socket of one listener on one worker. Bound on creation; then confined to that worker's event loop. */
public interface ListenSocket {
    /** Returns the bound address, with its actual port. */
    InetSocketAddress localAddress();

    /** Starts accepting clients. */
    void open();

    /** Stops accepting new clients. */
    void close();

    /** Like {@link #close}, when the worker has adopted a configuration that does not use this socket. */
    default void remove() {
        close();
    }
}
