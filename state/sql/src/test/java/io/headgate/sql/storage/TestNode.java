package io.headgate.sql.storage;

import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.session.SqlUser;
import io.headgate.sql.session.TestDatabase;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import io.headgate.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** An engine with a clock that only pauses advance, and whose background work runs when a test asks for it. */
final class TestNode implements SqlEnvironment {
    /** The thread that keeps locks alive. It runs in real time, in which the store's lock table expires them. */
    private static final String KEEP_ALIVE = "sql-locks";

    private final TestDatabase database;
    private final SqlEngine engine;
    private final Random random;
    private final List<String> events = new ArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private long stopAtNanos = Long.MAX_VALUE;
    private Runnable backgroundTask = () -> {};

    TestNode(TestDatabase database, BooleanSupplier isFleetUpgraded) {
        this.database = database;
        random = new Random(database.newSeed());
        engine = new SqlEngine(database.store(), List::of, this, _ -> isFleetUpgraded.getAsBoolean());
    }

    TestNode(TestDatabase database) {
        this(database, () -> true);
    }

    TestDatabase.Client client() {
        return database.client(engine, new SqlUser("admin", /* mayWrite= */ true, /* mayReadAll= */ true));
    }

    /** Runs the background work until it is done, or has waited for so long. */
    void maintain(Duration atMost) {
        stopAtNanos = nanos.get() + atMost.toNanos();
        backgroundTask.run();
        stopAtNanos = Long.MAX_VALUE;
        Thread.interrupted();
    }

    /** Returns the number of rows, index entries, jobs and claims in a store. */
    static long storageKeys(Store store) {
        return Stream.of("t", "i", "w", "b")
                .mapToLong(kind -> store.range(KeyRange.prefix(Bytes.of("/headgate/sql/" + kind)), 0)
                        .size())
                .sum();
    }

    @Override
    public long nanoTime() {
        return nanos.get();
    }

    @Override
    public long wallMillis() {
        return 1_700_000_000_000L + nanos.get() / 1_000_000;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public void pause(long duration) {
        if (Thread.currentThread().getName().equals(KEEP_ALIVE)) {
            REAL.pause(duration);
            return;
        }
        if (nanos.addAndGet(duration) >= stopAtNanos) {
            Thread.currentThread().interrupt();
        }
    }

    List<String> events() {
        return events;
    }

    @Override
    public void report(String event) {
        events.add(event);
    }

    @Override
    public Thread background(String name, Runnable task) {
        if (name.equals(KEEP_ALIVE)) {
            return REAL.background(name, task);
        }
        backgroundTask = task;
        return Thread.ofVirtual().unstarted(() -> {});
    }
}
