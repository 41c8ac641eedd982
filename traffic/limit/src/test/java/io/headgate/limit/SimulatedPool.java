package io.headgate.limit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;

/**
 * Simulates a pool behind a {@link ConcurrencyLimit}, and its clients, second by second. The pool processes a set
 * number of requests concurrently and queues the rest in FIFO order. Clients arrive at random, time out after one
 * second and do not retry. The pool still processes their requests, which is why an overloaded pool without a limit
 * serves no client in time.
 */
final class SimulatedPool {
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long PATIENCE_NANOS = SECOND_NANOS;

    /**
     * How it is from a second on.
     *
     * @param servers requests that the pool works on at a time
     * @param workNanos what one takes on average
     * @param perSecond requests that come, by rank
     * @param restSeconds what the pool asks for instead of serving; 0: it serves
     */
    @SuppressWarnings("ArrayRecordComponent") // never changed, never compared
    record Phase(int fromSecond, int servers, long workNanos, double[] perSecond, int restSeconds) {
        double capacity() {
            return (double) servers * SECOND_NANOS / workNanos;
        }
    }

    /** What became of the requests of one second. */
    static final class Second {
        final int[] came = new int[PriorityPolicy.RANKS];
        final int[] served = new int[PriorityPolicy.RANKS];
        int forwarded;
        private final List<Long> latencies = new ArrayList<>();

        int allServed() {
            int all = 0;
            for (int its : served) {
                all += its;
            }
            return all;
        }

        long medianNanos() {
            return latencies.isEmpty()
                    ? LatencyWindows.NEVER
                    : latencies.stream().sorted().toList().get(latencies.size() / 2);
        }
    }

    private static final class Request {
        private final int rank;
        private final long cameNanos;
        private boolean isAnswered;

        private Request(int rank, long cameNanos) {
            this.rank = rank;
            this.cameNanos = cameNanos;
        }
    }

    /** Something that happens at a time: a request comes, is done, or is given up. */
    private record Event(long atNanos, Runnable what) {}

    private final ConcurrencyLimit limit;
    private final List<Phase> phases;
    private final SplittableRandom random;
    private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::atNanos));
    private final Queue<Request> queue = new ArrayDeque<>();
    private final List<Second> seconds = new ArrayList<>();
    private Phase phase;
    private long nowNanos;
    private int working;

    SimulatedPool(ConcurrencyLimit limit, List<Phase> phases, long seed) {
        this.limit = limit;
        this.phases = phases;
        random = new SplittableRandom(seed);
        phase = phases.getFirst();
    }

    List<Second> run(int howLong) {
        for (int i = 0; i < howLong; i++) {
            seconds.add(new Second());
        }
        for (Phase each : phases) {
            at(each.fromSecond * SECOND_NANOS, () -> {
                phase = each;
                fillServers();
            });
        }
        for (int rank = 0; rank < PriorityPolicy.RANKS; rank++) {
            int its = rank;
            at(0, () -> comeNext(its));
        }
        while (!events.isEmpty() && events.element().atNanos < howLong * SECOND_NANOS) {
            Event next = events.remove();
            nowNanos = next.atNanos;
            next.what.run();
        }
        return seconds;
    }

    private void at(long atNanos, Runnable what) {
        events.add(new Event(atNanos, what));
    }

    private Second second(long atNanos) {
        return seconds.get((int) (atNanos / SECOND_NANOS));
    }

    private long drawn(double meanNanos) {
        return 1 + (long) (-Math.log(1 - random.nextDouble()) * meanNanos);
    }

    private void comeNext(int rank) {
        double perSecond = phase.perSecond[rank];
        if (perSecond == 0) {
            at(nowNanos + SECOND_NANOS, () -> comeNext(rank));
            return;
        }
        at(nowNanos + drawn(SECOND_NANOS / perSecond), () -> {
            come(new Request(rank, nowNanos));
            comeNext(rank);
        });
    }

    private void come(Request request) {
        second(nowNanos).came[request.rank]++;
        if (!limit.enter(request.rank, /* isWaiting= */ false, nowNanos)) {
            return;
        }
        second(nowNanos).forwarded++;
        if (phase.restSeconds > 0) {
            limit.answered(/* latencyNanos= */ 1_000, phase.restSeconds * SECOND_NANOS, nowNanos);
            limit.leave(request.rank);
            return;
        }
        queue.add(request);
        fillServers();
        at(nowNanos + PATIENCE_NANOS, () -> giveUp(request));
    }

    private void fillServers() {
        while (working < phase.servers && !queue.isEmpty()) {
            Request next = queue.remove();
            working++;
            // Half of it is always the same, as of most work.
            at(nowNanos + phase.workNanos / 2 + drawn(phase.workNanos / 2.0), () -> done(next));
        }
    }

    private void done(Request request) {
        working--;
        long tookNanos = nowNanos - request.cameNanos;
        if (tookNanos < PATIENCE_NANOS) {
            limit.answered(tookNanos, /* restNanos= */ 0, nowNanos);
            limit.leave(request.rank);
            Second second = second(nowNanos);
            second.served[request.rank]++;
            second.latencies.add(tookNanos);
            request.isAnswered = true;
        }
        fillServers();
    }

    private void giveUp(Request request) {
        if (!request.isAnswered) {
            limit.answered(ConcurrencyLimit.NEVER, /* restNanos= */ 0, nowNanos);
            limit.leave(request.rank);
        }
    }
}
