package io.headgate.proxy;

/** Creates a worker's HTTP/1 and HTTP/2 upstream connections. */
record HttpConnectionFactory(Worker worker) implements ConnectionFactory {
    @Override
    public ExclusiveConnection exclusive(Upstream upstream) {
        return new Http1Back(worker, upstream);
    }

    @Override
    public MultiplexedConnection multiplexed(Upstream upstream) {
        return new Http2Back(worker, upstream);
    }
}
