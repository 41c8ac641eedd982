package io.headgate.bench.proxy;

import io.headgate.bench.load.Pace;
import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.load.TurnLoad;
import io.headgate.bench.process.Precedence;
import java.io.IOException;
import java.net.URI;

/**
 * HTTP/1.1 on kept-alive connections at {@code perSecond} requests: how long an answer takes while a proxy has time to
 * spare. Needs {@link Precedence}, to ask when something is due and not after the backend on its core.
 *
 * @param percent of what the slowest subject can take
 * @param perSecond 0: as many as are answered, which tells what a subject can take from this load
 */
public record PacedRequests(int connections, int percent, int perSecond) implements Load {

    /** At the rate that goes with what the slowest can take. */
    public PacedRequests of(double mostPerSecond) {
        return new PacedRequests(connections, percent, (int) (mostPerSecond * percent / 100));
    }

    @Override
    public TurnLoad open(String url, Workbench bench, long seed) throws IOException {
        var pace = perSecond == 0 ? new Pace.Closed() : new Pace.Fixed(perSecond);
        return RequestLoad.napping(URI.create(url), connections, pace, seed);
    }
}
