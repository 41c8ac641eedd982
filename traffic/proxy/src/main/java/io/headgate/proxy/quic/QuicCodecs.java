package io.headgate.proxy.quic;

import io.headgate.proxy.worker.HttpWorkerListener;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * The codecs of one endpoint. A codec has fixed transport parameters and replies from one address, so a reload or
 * another address of a wildcard socket needs another. Confined to one event loop.
 */
final class QuicCodecs {
    /** Codecs without connections are closed when there are more than this. */
    private static final int MIN_SWEPT = 16;

    private final QuicEndpoint endpoint;
    private final Map<QuicCodec.Settings, QuicCodec> codecs = new HashMap<>();
    private int sweepAt = MIN_SWEPT;

    QuicCodecs(QuicEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    QuicCodec of(HttpWorkerListener listener, InetAddress local) {
        if (codecs.size() > sweepAt) {
            codecs.values().removeIf(QuicCodec::closeIfUnused);
            sweepAt = Math.max(MIN_SWEPT, 2 * codecs.size());
        }
        var settings = new QuicCodec.Settings(
                new InetSocketAddress(local, endpoint.localAddress().getPort()),
                // A handshake may end after a reload has switched HTTP/3 off.
                Math.max(1, listener.listener().http3Streams()),
                listener.idleTimeoutNanos());
        return codecs.computeIfAbsent(settings, _ -> new QuicCodec(endpoint, settings));
    }

    void close() {
        codecs.values().removeIf(QuicCodec::closeIfUnused);
    }
}
