package io.headgate.server.simulation;

import io.headgate.disk.Disk;
import io.headgate.simulation.NodeEnvironment;
import io.headgate.simulation.Probes;
import io.headgate.simulation.Timer;
import java.util.random.RandomGenerator;

/** A machine of a {@link FailoverScenario}, whose wall clock has the error that the current faults give it. */
record WrongClockEnvironment<M>(NodeEnvironment<M> real, FailoverWorld world) implements NodeEnvironment<M> {
    @Override
    public long wallMillis() {
        return real.wallMillis() + world.clockError(self()).toMillis();
    }

    @Override
    public int self() {
        return real.self();
    }

    @Override
    public int nodes() {
        return real.nodes();
    }

    @Override
    public long nanoTime() {
        return real.nanoTime();
    }

    @Override
    public Timer after(long delayNanos, String name, Runnable task) {
        return real.after(delayNanos, name, task);
    }

    @Override
    public void send(int to, M message) {
        real.send(to, message);
    }

    @Override
    public RandomGenerator random() {
        return real.random();
    }

    @Override
    public void log(String line) {
        real.log(line);
    }

    @Override
    public Probes probes() {
        return real.probes();
    }

    @Override
    public Disk disk() {
        return real.disk();
    }

    @Override
    public void halt(String reason) {
        real.halt(reason);
    }
}
