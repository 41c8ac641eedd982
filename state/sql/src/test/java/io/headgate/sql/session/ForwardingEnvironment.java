package io.headgate.sql.session;

import io.headgate.sql.spi.SqlEnvironment;
import java.util.random.RandomGenerator;

/** The real environment, of which a test overrides a part. */
abstract class ForwardingEnvironment implements SqlEnvironment {
    @Override
    public long nanoTime() {
        return REAL.nanoTime();
    }

    @Override
    public long wallMillis() {
        return REAL.wallMillis();
    }

    @Override
    public RandomGenerator random() {
        return REAL.random();
    }

    @Override
    public void pause(long nanos) {
        REAL.pause(nanos);
    }

    @Override
    public Thread background(String name, Runnable task) {
        return REAL.background(name, task);
    }
}
