package io.headgate.node.warmup;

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

/**
 * One warm-up: sends traffic through private servers until the JIT compilers are idle or the time is up. One thread
 * calls {@link #run}; any thread may call {@link #requests}.
 */
public final class WarmUp {
    /** The pause after a round while the compilers are busy. It leaves them the CPU, and keeps their queue current. */
    private static final Duration PAUSE = Duration.ofMillis(20);

    /** The wait for the servers to close, which they do at low priority. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Set<WarmUpFeature> features;
    private final IoTransport transport;
    private final AtomicLong requests = new AtomicLong();

    /** The result of a warm-up. */
    public sealed interface Outcome {
        record Finished() implements Outcome {}

        /** The compilers were still busy. Everything that they have compiled so far stays. */
        record TimedOut() implements Outcome {}

        record Failed(String reason) implements Outcome {}
    }

    /** @param transport that of the node, whose code is to be compiled */
    public WarmUp(Set<WarmUpFeature> features, IoTransport transport) {
        this.features = Set.copyOf(features);
        this.transport = transport;
    }

    /** Returns the number of requests and datagrams that have been answered so far. */
    public long requests() {
        return requests.get();
    }

    /**
     * Runs the warm-up on threads of low priority, and waits for it.
     *
     * @throws InterruptedException after it has stopped the warm-up
     */
    public Outcome run(Duration timeout) throws InterruptedException {
        ThreadPriorities.lowerCompilers();
        var work = new FutureTask<Outcome>(this::work);
        Thread worker = Thread.ofPlatform().daemon().name("warm-up").start(work);
        try {
            return work.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            return new Outcome.TimedOut();
        } catch (ExecutionException e) {
            return new Outcome.Failed(String.valueOf(e.getCause()));
        } finally {
            worker.interrupt();
            var _ = worker.join(CLOSE_TIMEOUT);
        }
    }

    private Outcome work() throws IOException, GeneralSecurityException, InterruptedException {
        ThreadPriorities.comeLast();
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
                if (isCompiling) {
                    Thread.sleep(PAUSE);
                }
            }
        }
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
