package io.headgate.proxy;

import io.headgate.proxy.worker.ProxyWorker;
import io.netty.channel.Channel;

/**
 * A client connection whose PROXY header or TLS handshake is still in progress. A drain waits for it too, and its first
 * response is then its last. Confined to one event loop.
 */
final class PendingConnection implements ProxyWorker.Drainable {
    private final Channel channel;

    PendingConnection(Channel channel) {
        this.channel = channel;
    }

    @Override
    public void drain() {}

    @Override
    public void disconnect() {
        channel.close();
    }
}
