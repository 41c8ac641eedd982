package io.headgate.bench.proxy;

import io.headgate.bench.harness.TimeSlices;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.load.SlicedLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** An external load generator and the load that it generates. It runs a whole round without interruption. */
public sealed interface LoadTool extends ProxyLoad
        permits WrkLoad, Http2StreamLoad, TlsHandshakeLoad, SerialHandshakeLoad {

    /** {@code log} is a file that does not exist yet, for tools that write one line per request. */
    List<String> command(String url, int seconds, Path log);

    /**
     * Reads the figures out of what the tool wrote.
     *
     * @throws BenchFailure when the output is not what the tool writes at its end
     */
    LoadResult parse(String output, Path log) throws IOException;

    @Override
    default SlicedLoad open(String url, ProxyTestbed bench, long seed) {
        return new LoadToolRun(this, url, bench);
    }

    @Override
    default TimeSlices turns(int seconds) {
        return TimeSlices.one(seconds);
    }
}
