package io.headgate.bench.proxy;

import io.headgate.bench.load.LoadPacing;
import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.load.SlicedLoad;
import io.headgate.bench.process.RealtimePriority;
import java.io.IOException;
import java.net.URI;

/**
 * HTTP/1.1 load on keep-alive connections at {@code perSecond} requests, which measures latency while the proxy has
 * spare capacity. Needs {@link RealtimePriority} to send on schedule rather than after the backend on the same core.
 *
 * @param percent of what the slowest subject can take
 * @param perSecond 0: as many as are answered, which tells what a subject can take from this load
 */
public record FixedRateRequests(int connections, int percent, int perSecond) implements ProxyLoad {

    /** At the rate that goes with what the slowest can take. */
    public FixedRateRequests of(double mostPerSecond) {
        return new FixedRateRequests(connections, percent, (int) (mostPerSecond * percent / 100));
    }

    @Override
    public SlicedLoad open(String url, ProxyTestbed bench, long seed) throws IOException {
        var pace = perSecond == 0 ? new LoadPacing.Closed() : new LoadPacing.Fixed(perSecond);
        return RequestLoad.napping(URI.create(url), connections, pace, seed);
    }
}
