package io.headgate.bench;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * HTTP/1.1 on kept-alive connections at {@code perSecond} requests, by {@link PacedLoad}: how long an answer takes
 * while a proxy has time to spare. The load runs whenever something is due, if it may, and not after the backend on its
 * core.
 *
 * @param percent of what the slowest subject can take
 * @param perSecond 0: as many as are answered, which tells what a subject can take from this load
 */
record PacedRequests(int connections, int percent, int perSecond) implements LoadTool {

    /** At the rate that goes with what the slowest can take. */
    PacedRequests of(double mostPerSecond) {
        return new PacedRequests(connections, percent, (int) (mostPerSecond * percent / 100));
    }

    @Override
    public List<String> command(String url, int seconds, Path log) {
        // Without the right to it, the shell goes on as it is.
        var command = new ArrayList<>(List.of("sh", "-c", "chrt --rr --pid 1 $$ >/dev/null 2>&1; exec \"$@\"", "load"));
        command.addAll(JavaLoad.command(
                PacedRequests.class,
                url,
                Integer.toString(connections),
                Integer.toString(perSecond),
                Integer.toString(seconds)));
        return command;
    }

    /** The load as a program of its own: URL, connections, requests a second, seconds. */
    public static void main(String... arguments) throws IOException {
        int perSecond = Integer.parseInt(arguments[2]);
        try (var load = PacedLoad.open(
                URI.create(arguments[0]),
                Integer.parseInt(arguments[1]),
                perSecond == 0 ? new Pace.Closed() : new Pace.Fixed(perSecond),
                /* seed= */ 1)) {
            JavaLoad.print(load.run(TimeUnit.SECONDS.toNanos(Integer.parseInt(arguments[3]))));
        }
    }

    @Override
    public LoadResult parse(String output, Path log) {
        return JavaLoad.parse(output);
    }

    @Override
    public int inFlight() {
        return connections;
    }
}
