package io.headgate.proxy;

import io.headgate.proxy.http1.Http1Upstream;
import io.headgate.proxy.http2.Http2UpstreamConnection;
import io.headgate.proxy.upstream.ConnectionFactory;
import io.headgate.proxy.upstream.ConnectionPool;
import io.headgate.proxy.upstream.ExclusiveConnection;
import io.headgate.proxy.upstream.MultiplexedConnection;
import io.headgate.proxy.worker.ProxyWorker;

/** Creates a worker's HTTP/1 and HTTP/2 upstream connections. */
public record HttpConnectionFactory(ProxyWorker worker) implements ConnectionFactory {
    @Override
    public ExclusiveConnection exclusive(ConnectionPool upstream) {
        return new Http1Upstream(worker, upstream);
    }

    @Override
    public MultiplexedConnection multiplexed(ConnectionPool upstream) {
        return new Http2UpstreamConnection(worker, upstream);
    }
}
