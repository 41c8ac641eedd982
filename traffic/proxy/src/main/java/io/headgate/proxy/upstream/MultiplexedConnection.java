package io.headgate.proxy.upstream;

import io.netty.channel.ChannelHandler;

/**
 * An upstream connection that carries concurrent requests as streams, as in HTTP/2. It reports to its {@link
 * ConnectionPool} when it can take more streams, when it takes no more and when it has closed. Confined to one event
 * loop.
 */
public interface MultiplexedConnection {
    /** The stream limit until an endpoint has sent its own: the minimum that RFC 9113, section 6.5.2 recommends. */
    int ASSUMED_STREAMS = 100;

    /** Returns the handler for the channel's pipeline. */
    ChannelHandler handler();

    /** Called when the connection is established, TLS included. */
    void connected();

    /** Returns the number of further streams that may be opened. */
    int freeStreams();

    boolean isIdle();

    /** Returns false while {@code callback} has to wait for the endpoint's settings, which may allow WebSockets. */
    boolean isReadyFor(UpstreamCallback callback);

    /** Opens a stream for {@code callback}, or fails its attempt if the endpoint does not support it. */
    void begin(UpstreamCallback callback);

    /** Takes no more streams, and closes after the last one. */
    void retire();
}
