package io.headgate.bench.proxy;

import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.load.SlicedLoad;
import java.io.IOException;
import java.net.URI;

/** A new connection for every request, {@code clients} at a time; the backend closes each after its answer. */
record ConnectionPerRequestLoad(int clients) implements ProxyLoad {

    @Override
    public SlicedLoad open(String url, ProxyTestbed bench, long seed) throws IOException {
        return RequestLoad.reconnecting(URI.create(url), clients);
    }
}
