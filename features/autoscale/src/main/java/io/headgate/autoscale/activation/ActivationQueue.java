package io.headgate.autoscale.activation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.autoscale.activation.PoolLoadMeter.Counts;
import io.headgate.autoscale.control.PoolLoad;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.ScalingConfig.ScaleToZero;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.http.RequestPath;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.QueueTurn;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.message.LocalResponse;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts the requests of a scaled pool, and queues them while the pool has no replica (scale to zero). Tied requests
 * have one queue for each scaled site, since only the writer's replicas can serve them. Event loops pass requests
 * through it; the thread that applies the configuration opens and closes it.
 *
 * <p>A request that passes while the pool has a replica costs two additions and no allocation.
 */
final class ActivationQueue {
    /** What requests may bring with them that wait, all together. */
    private static final long MOST_WAITING_BYTES = 64L << 20;

    private static final String ASLEEP = "asleep";
    private static final FilterResult PROBE_RESPONSE = new FilterResult.Respond(LocalResponse.empty(200, ASLEEP));
    private static final FilterResult PAUSED_RESPONSE =
            new FilterResult.Respond(LocalResponse.error(503, "scaling-paused")
                    .withDetail("the pool was scaled to zero externally, so autoscaling is paused"));
    private static final FilterResult ABANDONED_RESPONSE = new FilterResult.Respond(LocalResponse.error(503, ASLEEP)
            .with("retry-after", "1")
            .withDetail("the pool has no replica, and this process is exiting"));

    private final String pool;
    private final @Nullable String site;
    private final String name;
    private final Runnable called;
    private final ExchangeListener completions = new Completions();
    private final FilterResult counted = new FilterResult.Continue(completions);

    private final LongAdder admitted = new LongAdder();
    private final LongAdder ended = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder overQuota = new LongAdder();

    /** Written by the threads that apply configuration and health changes, read by event loops. */
    private volatile boolean isOpen;

    /** Whether the pool was set to zero externally, so that no request can wake it. Written like {@link #isOpen}. */
    private volatile boolean isPaused;

    /** Whether no process will start a replica for this one's requests any more. */
    private volatile boolean isAbandoned;

    /** As {@link #isOpen}. */
    private volatile Rules rules;

    /** What a configuration says of it. */
    private record Rules(RequestQueue queue, long waitNanos, LocalResponse tooLate, List<byte[]> probes) {
        static Rules of(String name, ScaleToZero sleep) {
            return new Rules(
                    new RequestQueue(ActivationQueue.queue(name), sleep.maxWaiting(), MOST_WAITING_BYTES),
                    sleep.maxWait().toNanos(),
                    LocalResponse.error(503, ASLEEP)
                            .with(
                                    "retry-after",
                                    Long.toString(Math.max(1, sleep.maxWait().toSeconds())))
                            .withDetail("pool " + name + " is scaled to zero, and no replica was ready within "
                                    + DurationBounds.format(sleep.maxWait()) + " or " + sleep.maxWaiting()
                                    + " requests were waiting"),
                    sleep.probes().stream()
                            .map(path -> path.getBytes(ISO_8859_1))
                            .toList());
        }
    }

    /**
     * A closed one.
     *
     * @param site the writer's site of its tied requests; null for untied requests
     * @param called told of each request that begins to wait, on its event loop; must not wait
     */
    ActivationQueue(String pool, @Nullable String site, ScaleToZero sleep, Runnable called) {
        this.pool = pool;
        this.site = site;
        name = name(pool, site);
        this.called = called;
        rules = Rules.of(name, sleep);
    }

    /** Returns the name that identifies the queue to {@link io.headgate.proxy.Proxy#admit}. */
    static String queue(String name) {
        return "scaling." + name;
    }

    static String name(String pool, @Nullable String site) {
        return site == null ? pool : PoolLoad.tiedName(pool, site);
    }

    /** Returns the name under which its load is reported. */
    String name() {
        return name;
    }

    /** Returns whether its requests may go to an endpoint. One without a site is at the node's own. */
    boolean reaches(EndpointConfig endpoint) {
        return site == null || endpoint.site() == null || site.equals(endpoint.site());
    }

    String pool() {
        return pool;
    }

    void become(ScaleToZero sleep) {
        rules = Rules.of(name, sleep);
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Returns whether a request would wait for a replica, and cause one to be started. */
    boolean awaitsReplica() {
        return !isOpen && !isPaused;
    }

    void open(boolean isFromNowOn) {
        isOpen = isFromNowOn;
    }

    /** Returns whether the pool was not paused before, so that requests may still be waiting. */
    boolean pause(boolean isFromNowOn) {
        boolean isNew = isFromNowOn && !isPaused;
        isPaused = isFromNowOn;
        return isNew;
    }

    boolean isPaused() {
        return isPaused;
    }

    /** Returns whether the queue was not abandoned before, so that requests may still be waiting. */
    boolean abandon(boolean isFromNowOn) {
        boolean isNew = isFromNowOn && !isAbandoned;
        isAbandoned = isFromNowOn;
        return isNew;
    }

    /**
     * Decides about a request that the limits have admitted.
     *
     * @param earlier the hold that the limits have placed on it, or null
     */
    FilterResult decide(FilterResult.@Nullable Hold earlier, RequestPath path, long nowNanos) {
        boolean isClosed = !isOpen;
        if (isClosed && isPaused) {
            return PAUSED_RESPONSE;
        }
        if (isProbe(path)) {
            // A health probe is no demand, and wakes no pool.
            return isClosed ? PROBE_RESPONSE : FilterResult.CONTINUE;
        }
        if (isClosed && isAbandoned) {
            return ABANDONED_RESPONSE;
        }
        admitted.increment();
        if (isClosed) {
            called.run();
        }
        if (earlier != null && earlier.turn() != null) {
            // A request that waits for a concurrency limit stays in that limit's queue.
            return new FilterResult.Hold(
                    earlier.queue(),
                    earlier.untilNanos(),
                    earlier.rejection(),
                    completions,
                    new OpenTurn(earlier.turn()));
        }
        if (isClosed) {
            // This replaces a delay by a rate limit.
            Rules now = rules;
            return new FilterResult.Hold(now.queue, nowNanos + now.waitNanos, now.tooLate, completions);
        }
        return counted;
    }

    /** Counts a request that an earlier filter has responded to, if that was a rejection by a limit. */
    void countSkipped(LocalResponse response) {
        switch (response.reason()) {
            case "overloaded" -> refused.increment();
            // More replicas would not admit a client that exceeds its own quota.
            case "limited" -> overQuota.increment();
            default -> {}
        }
    }

    private boolean isProbe(RequestPath path) {
        List<byte[]> probes = rules.probes;
        for (int i = 0; i < probes.size(); i++) {
            byte[] probe = probes.get(i);
            if (Arrays.equals(path.comparedOctets(), path.comparedFrom(), path.comparedTo(), probe, 0, probe.length)) {
                return true;
            }
        }
        return false;
    }

    /** Holds a queued request until the limits have room and the queue is open, paused or abandoned. */
    private final class OpenTurn implements QueueTurn {
        private final QueueTurn limits;

        private OpenTurn(QueueTurn limits) {
            this.limits = limits;
        }

        @Override
        public int rank() {
            return limits.rank();
        }

        @Override
        public Answer poll(long nowNanos) {
            return isOpen || isPaused || isAbandoned ? limits.poll(nowNanos) : Answer.ONE_WAITS;
        }
    }

    /** Counts the requests that have ended. */
    private final class Completions implements ExchangeListener {
        @Override
        public void onComplete(int status, long endpointNanos) {
            ended.increment();
            // A 503 that no endpoint has sent means that there was no room.
            if (status == 503 && endpointNanos == 0) {
                refused.increment();
            }
        }
    }

    Counts counts() {
        // Ends first, so that there are never more of them than requests.
        long over = ended.sum();
        long all = admitted.sum();
        long inProgress = Math.max(0, all - over);
        return new Counts(all, inProgress, isOpen ? 0 : inProgress, refused.sum(), overQuota.sum());
    }
}
