package io.headgate.capacity;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.capacity.PoolMeter.Counts;
import io.headgate.configuration.ScalingConfig.Sleep;
import io.headgate.http.RequestPath;
import io.headgate.proxy.Admission;
import io.headgate.proxy.Admission.Verdict;
import io.headgate.proxy.LocalResponse;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Where requests of a scaled pool pass. While the pool has no replica it is closed, and they wait before it. Event
 * loops ask it; whoever serves the configuration opens and closes it.
 *
 * <p>A request that passes an open door costs two additions, and no allocation unless a limit wants to hear of its end.
 */
final class Door {
    /** What requests may bring with them that wait, all together. */
    private static final long MOST_WAITING_BYTES = 64L << 20;

    private static final String ASLEEP = "asleep";
    private static final String OVERLOADED = "overloaded";

    private final String pool;
    private final Runnable called;
    private final Verdict.Pass counted = new Verdict.Pass(this::ended);

    private final LongAdder admitted = new LongAdder();
    private final LongAdder ended = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder overQuota = new LongAdder();

    /** Written by whoever serves the configuration, read by event loops. */
    private volatile boolean isOpen;

    /** As {@link #isOpen}. */
    private volatile Rules rules;

    /** What a configuration says of it. */
    private record Rules(Admission.Queue queue, long waitNanos, LocalResponse tooLate, List<byte[]> probes) {
        static Rules of(String pool, Sleep sleep) {
            return new Rules(
                    new Admission.Queue(Door.queue(pool), sleep.maxWaiting(), MOST_WAITING_BYTES),
                    sleep.maxWait().toNanos(),
                    LocalResponse.error(503, ASLEEP)
                            .with(
                                    "retry-after",
                                    Long.toString(Math.max(1, sleep.maxWait().toSeconds()))),
                    sleep.probes().stream()
                            .map(path -> path.getBytes(ISO_8859_1))
                            .toList());
        }
    }

    /**
     * A closed one.
     *
     * @param called told of each request that begins to wait, on its event loop; must not wait
     */
    Door(String pool, Sleep sleep, Runnable called) {
        this.pool = pool;
        this.called = called;
        rules = Rules.of(pool, sleep);
    }

    /** What {@link io.headgate.proxy.Proxy#admit} calls those who wait. */
    static String queue(String pool) {
        return "scaling." + pool;
    }

    String pool() {
        return pool;
    }

    void become(Sleep sleep) {
        rules = Rules.of(pool, sleep);
    }

    boolean isOpen() {
        return isOpen;
    }

    void open(boolean isFromNowOn) {
        isOpen = isFromNowOn;
    }

    /** Decides about a request that {@code before}, the limits, has decided about. */
    Verdict decide(Verdict before, RequestPath path, long nowNanos) {
        return switch (before) {
            case Verdict.Refuse refuse -> {
                // More capacity lets nobody in who wants more than its own.
                (refuse.response().reason().equals(OVERLOADED) ? refused : overQuota).increment();
                yield refuse;
            }
            case Verdict.Pass pass -> isProbe(path) ? probed(pass, pass.ending()) : pass(pass, nowNanos);
            case Verdict.Hold hold -> isProbe(path) ? probed(hold, hold.ending()) : delayed(hold, nowNanos);
        };
    }

    private Verdict pass(Verdict.Pass pass, long nowNanos) {
        if (!isOpen) {
            return hold(pass.ending(), nowNanos);
        }
        admitted.increment();
        return pass.ending() == null ? counted : new Verdict.Pass(counting(pass.ending()));
    }

    /** Who waits for room waits where the limits say; who only waits for a time may as well do so here. */
    private Verdict delayed(Verdict.Hold hold, long nowNanos) {
        Admission.Turn turn = hold.turn();
        if (turn == null && !isOpen) {
            return hold(hold.ending(), nowNanos);
        }
        admitted.increment();
        if (!isOpen) {
            called.run();
        }
        return new Verdict.Hold(
                hold.queue(),
                hold.untilNanos(),
                hold.refusal(),
                counting(hold.ending()),
                turn == null ? null : new OpenTurn(turn));
    }

    private Verdict hold(Admission.@Nullable Ending also, long nowNanos) {
        Rules now = rules;
        admitted.increment();
        called.run();
        return new Verdict.Hold(now.queue, nowNanos + now.waitNanos, now.tooLate, counting(also));
    }

    /** Whoever only asks whether the pool is up is told so, and wakes nobody. */
    private Verdict probed(Verdict before, Admission.@Nullable Ending ending) {
        if (isOpen) {
            return before;
        }
        if (ending != null) {
            // The limits have let it in.
            ending.ended(/* status= */ 200, /* endpointNanos= */ 0);
        }
        return new Verdict.Refuse(LocalResponse.empty(200, ASLEEP));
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

    private Admission.Ending counting(Admission.@Nullable Ending also) {
        return also == null ? this::ended : new Counting(also);
    }

    /** Counts the end of a request of which the limits want to hear, too. */
    private final class Counting implements Admission.Ending {
        private final Admission.Ending limits;

        private Counting(Admission.Ending limits) {
            this.limits = limits;
        }

        @Override
        public void ended(int status, long endpointNanos) {
            Door.this.ended(status, endpointNanos);
            limits.ended(status, endpointNanos);
        }

        @Override
        public void refused(int status, long restNanos) {
            limits.refused(status, restNanos);
        }

        @Override
        public void released() {
            limits.released();
        }

        @Override
        public boolean admitsRetry(long nowNanos) {
            return limits.admitsRetry(nowNanos);
        }
    }

    /** Comes when the limits have room, and there is somebody to go to. */
    private final class OpenTurn implements Admission.Turn {
        private final Admission.Turn limits;

        private OpenTurn(Admission.Turn limits) {
            this.limits = limits;
        }

        @Override
        public int rank() {
            return limits.rank();
        }

        @Override
        public Answer ask(long nowNanos) {
            return isOpen ? limits.ask(nowNanos) : Answer.ONE_WAITS;
        }
    }

    /** A 503 that no endpoint has given is ours: there was no room. */
    private void ended(int status, long endpointNanos) {
        ended.increment();
        if (status == 503 && endpointNanos == 0) {
            refused.increment();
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
