package io.headgate.proxy;

import io.headgate.proxy.http1.Http1Back;
import io.headgate.proxy.http2.Http2Back;
import io.headgate.proxy.upstream.ConnectionFactory;
import io.headgate.proxy.upstream.ExclusiveConnection;
import io.headgate.proxy.upstream.MultiplexedConnection;
import io.headgate.proxy.upstream.Upstream;
import io.headgate.proxy.worker.Worker;

/** Creates a worker's HTTP/1 and HTTP/2 upstream connections. */
public record HttpConnectionFactory(Worker worker) implements ConnectionFactory {
    @Override
    public ExclusiveConnection exclusive(Upstream upstream) {
        return new Http1Back(worker, upstream);
    }

    @Override
    public MultiplexedConnection multiplexed(Upstream upstream) {
        return new Http2Back(worker, upstream);
    }
}
