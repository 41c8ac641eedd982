package io.headgate.bench.proxy;

import io.headgate.bench.harness.Turns;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.load.TurnLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A load generator that is a program of its own, with the load it makes. It has a round in one piece. */
sealed interface LoadTool extends Load permits Wrk, H2Streams, NewTlsConnections {

    /** {@code log} is a file that does not exist yet, for tools that write one line per request. */
    List<String> command(String url, int seconds, Path log);

    /**
     * Reads the figures out of what the tool wrote.
     *
     * @throws BenchFailure when the output is not what the tool writes at its end
     */
    LoadResult parse(String output, Path log) throws IOException;

    @Override
    default TurnLoad open(String url, Workbench bench, long seed) {
        return new ToolRun(this, url, bench);
    }

    @Override
    default Turns turns(int seconds) {
        return Turns.one(seconds);
    }
}
