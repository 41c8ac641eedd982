package io.headgate.bench.proxy;

import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.load.SlicedLoad;
import java.io.IOException;
import java.net.URI;

/** Closed-loop HTTP/1.1 load on keep-alive connections: each sends its next request as soon as it has a response. */
record ClosedLoopRequests(int connections) implements ProxyLoad {

    @Override
    public SlicedLoad open(String url, ProxyTestbed bench, long seed) throws IOException {
        return RequestLoad.eager(URI.create(url), connections);
    }
}
