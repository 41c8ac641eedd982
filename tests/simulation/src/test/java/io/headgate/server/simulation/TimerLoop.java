package io.headgate.server.simulation;

import io.headgate.simulation.Environment;
import io.headgate.simulation.Probes;
import io.headgate.simulation.Timer;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Simulated time without a network or faults, for more nodes than the simulator has. Confined to one thread. */
final class TimerLoop implements Environment<Void> {
    private final PriorityQueue<Due> queue =
            new PriorityQueue<>(Comparator.comparingLong(Due::nanos).thenComparingLong(Due::sequence));
    private final RandomGenerator random;
    private long nowNanos;
    private long sequence;

    private record Due(long nanos, long sequence, Runnable task) {}

    TimerLoop(long seed) {
        random = new SplittableRandom(seed);
    }

    void run(Duration time) {
        long endNanos = nowNanos + time.toNanos();
        while (!queue.isEmpty() && queue.element().nanos() <= endNanos) {
            Due next = queue.remove();
            nowNanos = next.nanos();
            next.task().run();
        }
        nowNanos = endNanos;
    }

    @Override
    public Timer after(long delayNanos, String name, Runnable task) {
        var due = new Due(nowNanos + delayNanos, sequence++, task);
        queue.add(due);
        return () -> queue.remove(due);
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public long wallMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos);
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public int self() {
        return 0;
    }

    @Override
    public int nodes() {
        return 1;
    }

    @Override
    public void log(String line) {}

    @Override
    public void send(int to, Void message) {
        throw new UnsupportedOperationException("no network");
    }

    @Override
    public Probes probes() {
        throw new UnsupportedOperationException("no probes");
    }
}
