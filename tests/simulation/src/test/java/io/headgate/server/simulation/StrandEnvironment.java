package io.headgate.server.simulation;

import io.headgate.simulation.Environment;
import io.headgate.sql.spi.SqlEnvironment;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** The simulator's clock and randomness for a SQL engine, whose threads are {@link Strand}s. */
record StrandEnvironment(Environment<?> environment) implements SqlEnvironment {
    @Override
    public long nanoTime() {
        return environment.nanoTime();
    }

    @Override
    public long wallMillis() {
        return environment.wallMillis();
    }

    @Override
    public RandomGenerator random() {
        return environment.random();
    }

    /** So many that no session waits for its turn to compute, which would block the simulator. */
    @Override
    public int processors() {
        return 256;
    }

    @Override
    public void pause(long nanos) {
        Strand.current().sleep(environment, Duration.ofNanos(nanos));
    }

    @Override
    public void report(String event) {
        environment.log(event);
    }

    @Override
    public Thread background(String name, Runnable task) {
        return new Thread(name) {
            @Override
            public void start() {
                var _ = environment.after(0, name, () -> Strand.start(_ -> task.run()));
            }
        };
    }
}
