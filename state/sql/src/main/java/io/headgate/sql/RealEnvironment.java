package io.headgate.sql;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/** That of this program: see {@link SqlEnvironment#real}. */
record RealEnvironment(Precedence precedence) implements SqlEnvironment {
    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public RandomGenerator random() {
        return ThreadLocalRandom.current();
    }

    @Override
    public void pause(long nanos) {
        LockSupport.parkNanos(nanos);
    }

    @Override
    public Thread background(String name, Runnable task) {
        return Thread.ofVirtual().name(name).unstarted(task);
    }
}
