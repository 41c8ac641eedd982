package io.headgate.bench.proxy;

import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.load.SlicedLoad;
import java.io.IOException;
import java.net.URI;

/**
 * HTTP load with a new connection for every request, from {@code clients} concurrent clients. The backend closes each
 * connection after its response.
 */
record ConnectionPerRequestLoad(int clients) implements ProxyLoad {

    @Override
    public SlicedLoad open(String url, ProxyTestbed bench, long seed) throws IOException {
        return RequestLoad.reconnecting(URI.create(url), clients);
    }
}
