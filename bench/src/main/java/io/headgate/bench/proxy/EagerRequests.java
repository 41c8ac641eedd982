package io.headgate.bench.proxy;

import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.load.TurnLoad;
import java.io.IOException;
import java.net.URI;

/** HTTP/1.1 on kept-alive connections, each of which asks again as soon as it has its answer. */
record EagerRequests(int connections) implements Load {

    @Override
    public TurnLoad open(String url, Workbench bench, long seed) throws IOException {
        return RequestLoad.eager(URI.create(url), connections);
    }
}
