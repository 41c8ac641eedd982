package io.headgate.proxy.upstream;

import io.netty.channel.ChannelHandler;

/**
 * An upstream connection that carries concurrent requests as streams, as in HTTP/2. It reports to its {@link
 * ConnectionPool} when it can take more streams, when it takes no more and when it has closed. Confined to one event
 * loop.
 */
public interface MultiplexedConnection {
    /** The stream limit of an endpoint that has not sent one yet. */
    int UNKNOWN_STREAMS = -1;

    /** Returns the handler for the channel's pipeline. */
    ChannelHandler handler();

    /** Called when the connection is established, TLS included. */
    void connected();

    /** Returns the number of further streams that may be opened. */
    int freeStreams();

    boolean isIdle();

    /** Returns whether the endpoint has recently failed to respond on this connection. */
    boolean isSuspect();

    /** Returns whether it takes only one stream until its settings arrive, because the endpoint might refuse more. */
    boolean awaitsStreamLimit();

    /** Returns false while {@code callback} has to wait for the endpoint's settings, which may allow WebSockets. */
    boolean isReadyFor(UpstreamCallback callback);

    /** Opens a stream for {@code callback}, or fails its attempt if the endpoint does not support it. */
    void begin(UpstreamCallback callback);

    /** Takes no more streams, and closes after the last one. */
    void retire();
}
