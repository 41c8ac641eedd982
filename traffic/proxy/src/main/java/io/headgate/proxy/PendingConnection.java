package io.headgate.proxy;

import io.headgate.proxy.worker.ProxyWorker;
import io.netty.channel.Channel;

/**
 * A client's connection while nothing reads its requests yet: its PROXY header or its TLS handshake is under way. So a
 * drain waits for it as well, and its first response is its last one. Confined to one event loop.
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
