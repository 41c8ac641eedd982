package io.headgate.sql.storage;

import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.session.SqlUser;
import io.headgate.sql.session.TestDatabase;
import io.headgate.sql.spi.SqlEnvironment;
import io.headgate.store.Member;
import io.headgate.store.MemberStore;
import io.headgate.store.Unavailable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An engine that lets a test act before each of its commits, and that can die. Its maintenance runs only when the test
 * asks for it, and then with pauses that take no time.
 */
final class InterceptedNode implements SqlEnvironment, AutoCloseable {
    private final Member member;
    private final SqlEngine engine;
    private final List<TestDatabase.Client> clients = new CopyOnWriteArrayList<>();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private volatile Runnable beforeCommit = () -> {};
    private volatile @Nullable Runnable maintenance;
    private volatile @Nullable Thread maintainer;
    private volatile Runnable duringPause = () -> {};
    private volatile long skippedNanos;
    private volatile boolean isDead;

    InterceptedNode(Member member) {
        this.member = member;
        var intercepted = (Member) Proxy.newProxyInstance(
                Member.class.getClassLoader(),
                new Class<?>[] {Member.class},
                (_, method, arguments) -> forward(method, arguments));
        engine = new SqlEngine(new MemberStore(intercepted, Duration.ofMinutes(1)), List::of, this, _ -> true);
    }

    private @Nullable Object forward(Method method, Object @Nullable [] arguments) throws Throwable {
        if (method.getName().startsWith("submit") && !isDead) {
            beforeCommit.run();
        }
        if (isDead && method.getReturnType() == CompletableFuture.class) {
            return CompletableFuture.failedFuture(
                    Unavailable.answer(Unavailable.Reason.STOPPED, /* definite= */ true, "the node is dead"));
        }
        try {
            return method.invoke(member, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause() instanceof RuntimeException cause ? cause : thrown;
        }
    }

    SqlEngine engine() {
        return engine;
    }

    TestDatabase.Client client() {
        var client = new TestDatabase.Client(
                engine.open(new SqlUser("admin", /* mayWrite= */ true, /* mayReadAll= */ true)));
        clients.add(client);
        return client;
    }

    void beforeEachCommit(Runnable action) {
        beforeCommit = action;
    }

    /** Keeps this and all later requests from reaching the store. */
    void die() {
        isDead = true;
    }

    /** Runs the maintenance until it has no work left. */
    void maintain() {
        maintain(() -> {});
    }

    /** Like {@link #maintain()}, with an action in each pause. */
    void maintain(Runnable action) {
        Runnable task = maintenance;
        maintenance = null;
        if (task != null) {
            duringPause = action;
            maintainer = Thread.currentThread();
            task.run();
            maintainer = null;
        }
    }

    List<String> events() {
        return events;
    }

    @Override
    public long nanoTime() {
        return REAL.nanoTime() + skippedNanos;
    }

    @Override
    public long wallMillis() {
        return REAL.wallMillis();
    }

    @Override
    public RandomGenerator random() {
        return REAL.random();
    }

    private synchronized void skip(long nanos) {
        skippedNanos += nanos;
    }

    @Override
    public void pause(long nanos) {
        if (Thread.currentThread().equals(maintainer)) {
            skip(nanos);
            duringPause.run();
        } else {
            REAL.pause(nanos);
        }
    }

    @Override
    public void report(String event) {
        events.add(event);
    }

    @Override
    public Thread background(String name, Runnable task) {
        if (!name.equals("sql-schema-jobs")) {
            return REAL.background(name, task);
        }
        maintenance = task;
        return Thread.ofVirtual().unstarted(() -> {});
    }

    @Override
    public void close() {
        clients.forEach(client -> client.session().close());
        engine.close();
    }
}
