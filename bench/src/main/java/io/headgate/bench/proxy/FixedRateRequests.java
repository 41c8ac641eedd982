package io.headgate.bench.proxy;

import io.headgate.bench.load.LoadPacing;
import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.load.SlicedLoad;
import io.headgate.bench.process.RealtimePriority;
import java.io.IOException;
import java.net.URI;

/**
 * HTTP/1.1 on kept-alive connections at {@code perSecond} requests: how long an answer takes while a proxy has time to
 * spare. Needs {@link RealtimePriority}, to ask when something is due and not after the backend on its core.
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
