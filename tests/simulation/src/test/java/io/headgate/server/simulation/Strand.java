package io.headgate.server.simulation;

import io.headgate.simulation.Environment;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs blocking code in the simulator, where nothing may block. The code has its own thread, but runs only while the
 * simulator's thread waits for it, so all events have one order, which is the same in every run. Code stopped by a
 * crash never resumes; its thread is garbage collected.
 */
final class Strand {
    private static final ScopedValue<Strand> CURRENT = ScopedValue.newInstance();

    private final Semaphore turn = new Semaphore(0);
    private final Semaphore pause = new Semaphore(0);

    /** What it has thrown, for the simulator's thread. */
    private @Nullable Throwable thrown;

    private Strand() {}

    /** Runs it until it waits for the first time. */
    static void start(Consumer<Strand> body) {
        var strand = new Strand();
        Thread.ofVirtual().name("strand").start(() -> {
            strand.turn.acquireUninterruptibly();
            try {
                ScopedValue.where(CURRENT, strand).run(() -> body.accept(strand));
            } catch (RuntimeException | Error failed) {
                strand.thrown = failed;
            }
            strand.pause.release();
        });
        strand.goOn();
    }

    /** Returns the strand that the caller runs on. */
    static Strand current() {
        return CURRENT.get();
    }

    /** On the simulator's thread: runs it until it waits again, or ends. */
    private void goOn() {
        turn.release();
        pause.acquireUninterruptibly();
        switch (thrown) {
            case null -> {}
            case RuntimeException failed -> throw failed;
            case Error failed -> throw failed;
            case Throwable other -> throw new IllegalStateException(other);
        }
    }

    /** Waits for simulated time. Called on the strand's own thread. */
    void sleep(Environment<?> environment, Duration time) {
        boolean _ = await(done -> environment.after(time.toNanos(), "sleep", () -> done.accept(true)));
    }

    /** What is waited for. */
    private static final class Box<T> {
        private @Nullable T value;
        private boolean isThere;
        private boolean isAwaited;
    }

    /** On its own thread: begins something and waits until that says what came of it, once. */
    <T> T await(Consumer<Consumer<T>> begin) {
        var box = new Box<T>();
        begin.accept(value -> {
            if (box.isThere) {
                throw new IllegalStateException("told twice: " + box.value + " and " + value);
            }
            box.value = value;
            box.isThere = true;
            if (box.isAwaited) {
                goOn();
            }
        });
        if (!box.isThere) {
            box.isAwaited = true;
            pause.release();
            turn.acquireUninterruptibly();
        }
        T value = box.value;
        if (value == null) {
            throw new IllegalStateException("nothing came of it");
        }
        return value;
    }
}
