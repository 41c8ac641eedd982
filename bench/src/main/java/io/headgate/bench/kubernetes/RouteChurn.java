package io.headgate.bench.kubernetes;

import io.headgate.bench.load.LoadPacing;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.CpuTime;
import io.headgate.bench.process.KernelCounters;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The effect of continuous changes of routes on a controller that serves requests for one of them.
 *
 * @param cpu used from the first change until the last is served
 * @param residentBytes when the last change is served
 * @param peakResidentBytes the maximum since the controller started
 */
record RouteChurn(
        ControllerSubject subject,
        int routes,
        int changes,
        LoadResult requests,
        CpuTime cpu,
        long residentBytes,
        long peakResidentBytes) {
    private static final int CHANGES_PER_SECOND = 20;
    private static final int REQUESTS_PER_SECOND = 200;
    private static final int CONNECTIONS = 64;

    /** Few, because Traefik applies no change until it has written the statuses of all, at five a second. */
    private static final int CHANGED_ROUTES = 20;

    static RouteChurn measure(RunningGateway gateway, int changes, CpuClock clock)
            throws IOException, InterruptedException {
        List<Long> pids = gateway.server().pids();
        var pace = new LoadPacing.Fixed(REQUESTS_PER_SECOND);
        try (var load = RequestLoad.napping(gateway.url(new BenchRoute(0)), CONNECTIONS, pace, /* seed= */ 0);
                var thread = Executors.newSingleThreadExecutor()) {
            var before = clock.sample(pids);
            Future<?> changing = thread.submit(() -> {
                change(gateway, changes);
                return null;
            });
            while (!changing.isDone()) {
                load.go(TimeUnit.SECONDS.toNanos(1));
            }
            changing.get();
            return new RouteChurn(
                    gateway.subject(),
                    gateway.routes(),
                    changes,
                    load.result(),
                    before.until(clock.sample(pids)),
                    KernelCounters.residentBytes(pids),
                    KernelCounters.greatestResidentBytes(pids));
        } catch (ExecutionException failure) {
            throw new BenchFailure(String.valueOf(failure.getMessage()));
        }
    }

    /** Changes some routes in rotation, and waits until the last version of each is served. */
    private static void change(RunningGateway gateway, int changes) throws IOException, InterruptedException {
        int changed = Math.min(CHANGED_ROUTES, gateway.routes());
        long beginNanos = System.nanoTime();
        for (int version = 1; version <= changes; version++) {
            long dueNanos = beginNanos + TimeUnit.SECONDS.toNanos(version) / CHANGES_PER_SECOND;
            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
            gateway.change(new BenchRoute(version % changed), version);
        }
        try (var connection = gateway.connect()) {
            for (int version = changes; version > Math.max(0, changes - changed); version--) {
                gateway.awaitServed(connection, new BenchRoute(version % changed), version);
            }
        }
    }
}
