package io.headgate.node.warmup;

import io.headgate.base.ErrorText;
import io.headgate.process.ThreadPriorities;
import io.headgate.proxy.io.IoTransport;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * One warm-up: sends traffic through private servers until the JIT compilers are idle or the time is up. One thread
 * calls {@link #run}; any thread may call {@link #requests}.
 */
public final class WarmUp {
    private static final Duration PAUSE = Duration.ofMillis(20);

    /** The wait for the servers to close, which they do at low priority. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Set<WarmUpFeature> features;
    private final IoTransport transport;
    private final Pace pace;
    private final Supplier<StarvationDetector> detector;
    private final AtomicLong requests = new AtomicLong();

    /** The rounds after which a warm-up pauses. */
    public enum Pace {
        /** Those after which the compilers are busy. That leaves them the CPU, and keeps their queue current. */
        FAST,

        /**
         * All, for a machine that serves its full load meanwhile. Low priority alone is not enough: Linux moves an
         * event loop away from a core that is never idle, even to one that other programs almost fill.
         */
        GENTLE
    }

    /** The result of a warm-up. */
    public sealed interface Outcome {
        record Finished() implements Outcome {}

        /** The compilers were still busy. Everything that they have compiled so far stays. */
        record TimedOut() implements Outcome {}

        /** Other processes left it too little CPU. Only a {@link Pace#GENTLE} warm-up ends this way. */
        record Starved() implements Outcome {}

        record Failed(String reason) implements Outcome {}
    }

    /** @param transport that of the node, whose code is to be compiled */
    public WarmUp(Set<WarmUpFeature> features, IoTransport transport, Pace pace) {
        this(features, transport, pace, () -> new StarvationDetector(StarvationDetector.WINDOW, WarmUp::cpuTime));
    }

    WarmUp(Set<WarmUpFeature> features, IoTransport transport, Pace pace, Supplier<StarvationDetector> detector) {
        this.detector = detector;
        this.features = Set.copyOf(features);
        this.transport = transport;
        this.pace = pace;
    }

    /** Returns the number of requests and datagrams in the rounds so far. */
    public long requests() {
        return requests.get();
    }

    /**
     * Runs the warm-up on threads of low priority, and waits for it.
     *
     * @throws InterruptedException after it has stopped the warm-up
     */
    public Outcome run(Duration timeout) throws InterruptedException {
        var work = new FutureTask<Outcome>(this::work);
        Thread worker;
        try {
            worker = Thread.ofPlatform().daemon().name("warm-up").start(work);
        } catch (OutOfMemoryError e) {
            // The process has reached its limit of threads.
            return new Outcome.Failed(ErrorText.of(e));
        }
        try {
            return work.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            return new Outcome.TimedOut();
        } catch (ExecutionException e) {
            return new Outcome.Failed(ErrorText.of(e));
        } finally {
            worker.interrupt();
            var _ = worker.join(CLOSE_TIMEOUT);
        }
    }

    private Outcome work() throws IOException, GeneralSecurityException, InterruptedException {
        ThreadPriorities.lowerCompilers();
        ThreadPriorities.lowerCurrentThread();
        long roundStartNanos = System.nanoTime();
        StarvationDetector starvation = detector.get();
        try (var resources = new WarmUpResources()) {
            List<WarmUpTraffic> clients = clients(resources);
            var compilers = new JitCompilers();
            var progress = new WarmUpProgress();
            while (true) {
                for (WarmUpTraffic client : clients) {
                    client.round();
                    requests.addAndGet(WarmUpTraffic.ROUND);
                }
                boolean isCompiling = compilers.areBusy();
                if (progress.step(isCompiling)) {
                    return new Outcome.Finished();
                }
                Duration round = Duration.ofNanos(System.nanoTime() - roundStartNanos);
                if (pace == Pace.GENTLE && starvation.step(isCompiling ? round.plus(PAUSE) : round)) {
                    return new Outcome.Starved();
                }
                if (isCompiling || pace == Pace.GENTLE) {
                    Thread.sleep(PAUSE);
                }
                roundStartNanos = System.nanoTime();
            }
        }
    }

    /** Returns the wall-clock time where the CPU time is unknown, so that a warm-up never counts as starved there. */
    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseGet(() -> Duration.ofNanos(System.nanoTime()));
    }

    private List<WarmUpTraffic> clients(WarmUpResources resources) throws IOException, GeneralSecurityException {
        List<WarmUpTraffic> clients = new ArrayList<>();
        if (!Collections.disjoint(features, PrivateProxy.PROTOCOLS)) {
            clients.addAll(new PrivateProxy(features, transport, resources).clients());
        }
        if (features.contains(WarmUpFeature.DNS)) {
            clients.add(
                    new DatagramWarmUpTraffic(PrivateDnsServer.start(features, resources), PrivateDnsServer.queries()));
        }
        clients.forEach(resources::add);
        return clients;
    }
}
