package io.headgate.bench.cold;

import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.load.LoadPacing;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.load.SlicedLoad;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.RealtimePriority;
import io.headgate.bench.proxy.LoadTool;
import io.headgate.bench.proxy.NginxBackend;
import io.headgate.bench.proxy.ProxyScenario;
import io.headgate.bench.proxy.ProxySubject;
import io.headgate.bench.proxy.ProxyTestbed;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Measures one round of a {@link ColdScenario} on a subject that it starts and stops. */
record ColdRound(ProxyTestbed bench, ProxySubject subject, ColdScenario row, int warmUpSeconds) {
    private static final int MAX_CLIENTS = 8192;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long MEASURED = 5 * SECOND;
    private static final int SATURATING_CLIENTS = 64;
    private static final int PACED_CLIENTS = 256;
    private static final double PACED_SHARE = 0.4;
    private static final int SECONDS_AFTER_HANDOVER = 10;

    ColdResult measure() throws IOException, InterruptedException {
        boolean isPaced = row.event() == ColdScenario.Event.HANDOVER_UNDER_LOAD;
        try (var running = bench.start(subject, MAX_CLIENTS, /* cores= */ isPaced ? 2 : 1)) {
            if (isPaced) {
                return replaceUnderLoad(running);
            }
            double seconds = row.event() == ColdScenario.Event.HANDOVER ? replaceSaturated(running) : 0;
            LoadResult cold = load(running, MEASURED);
            warmUp(running);
            return new ColdResult(cold, load(running, MEASURED), seconds);
        }
    }

    /** The time includes opening the connections, during which a new process already compiles. */
    private LoadResult load(ProxyTestbed.Running running, long nanos) throws IOException, InterruptedException {
        ProxyScenario traffic = row.traffic();
        long startNanos = System.nanoTime();
        try (SlicedLoad load = traffic.load().open(traffic.url(running.site()), bench, /* seed= */ 0)) {
            // An external tool opens its connections within its own time.
            load.go(traffic.load() instanceof LoadTool ? nanos : nanos - (System.nanoTime() - startNanos));
            LoadResult result = load.result();
            double perSecond = (double) result.completed() * SECOND / nanos;
            return new LoadResult(
                    result.completed(), result.errors(), perSecond, result.p50Micros(), result.p99Micros());
        }
    }

    /** Pauses after each five seconds, so that the compilers get the core. */
    private void warmUp(ProxyTestbed.Running running) throws IOException, InterruptedException {
        for (long left = warmUpSeconds * SECOND; left > 0; left -= MEASURED) {
            load(running, Math.min(left, MEASURED));
            running.server().awaitRest(CpuClock.ofThisMachine());
        }
    }

    /** Returns the seconds until the new process serves. */
    private double replaceSaturated(ProxyTestbed.Running running) throws IOException {
        try (var load = RequestLoad.eager(url(running), SATURATING_CLIENTS).reconnectingWhenClosed();
                var replacement = new ProxyReplacement(running)) {
            while (!replacement.isDone()) {
                load.go(SECOND / 20);
            }
            return replacement.seconds();
        }
    }

    private ColdResult replaceUnderLoad(ProxyTestbed.Running running) throws IOException, InterruptedException {
        warmUp(running);
        double capacity = load(running, MEASURED).requestsPerSecond();
        var pace = new LoadPacing.Fixed((int) (PACED_SHARE * capacity));
        try (var load = RequestLoad.napping(url(running), PACED_CLIENTS, pace, /* seed= */ 0)
                .reconnectingWhenClosed()) {
            RealtimePriority.set(true);
            // The first seconds open connections to the backend.
            load.go(MEASURED);
            load.takeResult();
            load.go(MEASURED);
            LoadResult steady = load.takeResult();
            // Otherwise the command would inherit the priority.
            RealtimePriority.set(false);
            try (var replacement = new ProxyReplacement(running)) {
                RealtimePriority.set(true);
                List<LoadResult> seconds = new ArrayList<>();
                while (!replacement.isDone()) {
                    seconds.add(second(load));
                }
                double duration = replacement.seconds();
                for (int i = 0; i < SECONDS_AFTER_HANDOVER; i++) {
                    seconds.add(second(load));
                }
                BenchProgress.say("p99 ms of each second: "
                        + seconds.stream()
                                .map(each -> Math.round(each.p99Micros() / 1e3))
                                .toList());
                return new ColdResult(worst(seconds), steady, duration);
            }
        } finally {
            RealtimePriority.set(false);
        }
    }

    private static LoadResult second(RequestLoad load) throws IOException {
        load.go(SECOND);
        return load.takeResult();
    }

    /** Returns the second with the highest p99, with the errors of all. */
    static LoadResult worst(List<LoadResult> seconds) {
        LoadResult worst = Collections.max(seconds, Comparator.comparingDouble(LoadResult::p99Micros));
        long errors = seconds.stream().mapToLong(LoadResult::errors).sum();
        return new LoadResult(
                worst.completed(), errors, worst.requestsPerSecond(), worst.p50Micros(), worst.p99Micros());
    }

    /** Returns the address of the cleartext listener. */
    private static URI url(ProxyTestbed.Running running) {
        return URI.create("http://127.0.0.1:" + running.site().httpPort() + NginxBackend.Body.SMALL.path());
    }
}
