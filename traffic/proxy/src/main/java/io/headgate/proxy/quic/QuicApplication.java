package io.headgate.proxy.quic;

import io.headgate.proxy.tls.DownstreamTls;
import java.net.InetSocketAddress;

/** The protocol on an established {@link QuicConnection}. Confined to its event loop. */
public interface QuicApplication {
    /** Starts the protocol, which adds its handlers to the connection's channel. */
    @FunctionalInterface
    interface Factory {
        QuicApplication start(QuicConnection connection, DownstreamTls tls);
    }

    /** Called at the end of a loop iteration in which the connection was active, before its packets are sent. */
    void beforeSend();

    /** Reports that the client has proved a new address or port. */
    void migrated(InetSocketAddress peer);

    /** Asks the client to open no more streams, and closes the connection when those that it has have ended. */
    void drain();

    void closed();

    /** Closes the connection for lack of memory. */
    void shed();
}
