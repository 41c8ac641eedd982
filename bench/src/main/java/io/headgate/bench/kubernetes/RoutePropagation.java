package io.headgate.bench.kubernetes;

import io.headgate.bench.load.LatencySamples;
import io.headgate.bench.process.BenchFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The times from the API server's reply to the creation of a route until the route serves a request.
 *
 * @param existingRoutes the number of routes before the first was created
 */
record RoutePropagation(ControllerSubject subject, int existingRoutes, LatencySamples times) {
    private static final int ROUTES_PER_SECOND = 2;

    RoutePropagation(RunningGateway gateway) {
        this(gateway.subject(), gateway.routes(), new LatencySamples());
    }

    /** Creates routes on a fixed schedule, whether or not earlier ones are served yet, and adds their times. */
    void measure(RunningGateway gateway, int seconds) throws InterruptedException {
        var results = new ArrayList<Future<Long>>();
        try (var threads = Executors.newCachedThreadPool()) {
            for (int i = 0; i < seconds * ROUTES_PER_SECOND; i++) {
                BenchRoute route = gateway.nextRoute();
                results.add(threads.submit(() -> nanosUntilServed(gateway, route)));
                TimeUnit.MILLISECONDS.sleep(1000 / ROUTES_PER_SECOND);
            }
            for (var result : results) {
                times.add(result.get());
            }
        } catch (ExecutionException failure) {
            throw new BenchFailure(String.valueOf(failure.getMessage()));
        }
    }

    private static long nanosUntilServed(RunningGateway gateway, BenchRoute route)
            throws IOException, InterruptedException {
        try (var connection = gateway.connect()) {
            gateway.create(route);
            long repliedNanos = System.nanoTime();
            gateway.awaitServed(connection, route, /* version= */ 0);
            return System.nanoTime() - repliedNanos;
        }
    }

    double quantileMillis(double share) {
        return times.quantileMicros(share) / 1000;
    }
}
