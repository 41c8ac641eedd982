package io.headgate.delivery.engine;

import io.headgate.delivery.model.DeliveryNotice;
import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;

/** The time, effects, open requests, timers and counters that all parts of the engine share. */
final class EngineContext {
    static final long NEVER = Long.MAX_VALUE;
    static final long MILLISECOND = 1_000_000;
    static final long SECOND = 1_000 * MILLISECOND;

    final RandomGenerator random;
    final SenderClock clock = new SenderClock();

    /** Counted from the engine's start, so times can be compared directly. */
    long nowNanos;

    /** The time of {@link #clock}. */
    long wallMillis;

    int inFlight;
    long attempts;
    long successes;
    long failures;
    long deadLetters;

    private final Map<Long, Continuation> requests = new HashMap<>();
    private final TreeSet<Wakeup> wakeups = new TreeSet<>(
            Comparator.comparingLong((Wakeup wakeup) -> wakeup.atNanos).thenComparingLong(wakeup -> wakeup.number));
    private List<EngineEffect> effects = new ArrayList<>();
    private long lastNumber;

    private record Continuation(Consumer<Object> onResult, Consumer<Throwable> onFailure) {}

    /** A reusable timer. */
    final class Wakeup {
        private final long number = ++lastNumber;
        private final Runnable task;
        private long atNanos = NEVER;

        private Wakeup(Runnable task) {
            this.task = task;
        }

        /** Runs the task once at this time, unless it is already set for an earlier one. */
        void noLaterThan(long nanos) {
            if (nanos < atNanos) {
                cancel();
                atNanos = nanos;
                wakeups.add(this);
            }
        }

        void within(long delayNanos) {
            noLaterThan(nowNanos + delayNanos);
        }

        void cancel() {
            wakeups.remove(this);
            atNanos = NEVER;
        }
    }

    EngineContext(RandomGenerator random) {
        this.random = random;
    }

    Wakeup wakeup(Runnable task) {
        return new Wakeup(task);
    }

    long nextWakeupNanos() {
        return wakeups.isEmpty() ? NEVER : wakeups.first().atNanos;
    }

    void runWakeups() {
        while (nextWakeupNanos() <= nowNanos) {
            Wakeup due = wakeups.first();
            due.cancel();
            due.task.run();
        }
    }

    <R> void submit(EventCommand<R> command, Consumer<R> onResult, Consumer<Throwable> onFailure) {
        request(number -> new EngineEffect.Submit(number, command), onResult, onFailure);
    }

    <R> void query(EventQuery<R> query, Consumer<R> onResult, Consumer<Throwable> onFailure) {
        request(number -> new EngineEffect.Query(number, query), onResult, onFailure);
    }

    // The caller of the engine returns the type of result that the effect defines.
    @SuppressWarnings("unchecked")
    <R> void request(LongFunction<EngineEffect> effect, Consumer<R> onResult, Consumer<Throwable> onFailure) {
        requests.put(++lastNumber, new Continuation(result -> onResult.accept((R) result), onFailure));
        emit(effect.apply(lastNumber));
    }

    void complete(long request, Object result) {
        Continuation continuation = requests.remove(request);
        if (continuation != null) {
            continuation.onResult.accept(result);
        }
    }

    void fail(long request, Throwable cause) {
        Continuation continuation = requests.remove(request);
        if (continuation != null) {
            continuation.onFailure.accept(cause);
        }
    }

    void report(DeliveryNotice.Kind kind, String subscription, String message) {
        emit(new EngineEffect.Notify(new DeliveryNotice(kind, subscription, message)));
    }

    void emit(EngineEffect effect) {
        effects.add(effect);
    }

    List<EngineEffect> takeEffects() {
        List<EngineEffect> taken = effects;
        effects = new ArrayList<>();
        return taken;
    }

    /** Cancels all timers, and ignores the results of all open requests. */
    void forgetAll() {
        requests.clear();
        wakeups.clear();
        inFlight = 0;
    }
}
