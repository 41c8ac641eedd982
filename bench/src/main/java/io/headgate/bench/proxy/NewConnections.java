package io.headgate.bench.proxy;

import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.load.TurnLoad;
import java.io.IOException;
import java.net.URI;

/** A new connection for every request, {@code clients} at a time; the backend closes each after its answer. */
record NewConnections(int clients) implements Load {

    @Override
    public TurnLoad open(String url, Workbench bench, long seed) throws IOException {
        return RequestLoad.reconnecting(URI.create(url), clients);
    }
}
