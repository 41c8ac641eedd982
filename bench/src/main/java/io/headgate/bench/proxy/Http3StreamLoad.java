package io.headgate.bench.proxy;

import io.headgate.bench.load.Http3Load;
import io.headgate.bench.load.SlicedLoad;
import java.io.IOException;
import java.net.URI;

/** HTTP/3 load: {@code streams} concurrent requests on each of {@code connections}, for a body of known length. */
record Http3StreamLoad(int connections, int streams, int bodyBytes) implements ProxyLoad {

    @Override
    public SlicedLoad open(String url, ProxyTestbed bench, long seed) throws IOException {
        return Http3Load.open(URI.create(url), connections, streams, bodyBytes);
    }
}
