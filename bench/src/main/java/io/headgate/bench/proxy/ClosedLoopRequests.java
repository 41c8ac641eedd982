package io.headgate.bench.proxy;

import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.load.SlicedLoad;
import java.io.IOException;
import java.net.URI;

/** HTTP/1.1 on kept-alive connections, each of which asks again as soon as it has its answer. */
record ClosedLoopRequests(int connections) implements ProxyLoad {

    @Override
    public SlicedLoad open(String url, ProxyTestbed bench, long seed) throws IOException {
        return RequestLoad.eager(URI.create(url), connections);
    }
}
