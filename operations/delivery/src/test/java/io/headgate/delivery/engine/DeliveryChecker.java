package io.headgate.delivery.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.delivery.model.Event;
import io.headgate.delivery.policy.EventMatcher;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;

/** Checks the guarantees for one subscription from outside, in true time. */
final class DeliveryChecker {
    private final TestSubscription subscription;
    private final BitSet expected = new BitSet();
    private final BitSet sent = new BitSet();

    /** For each key, the events that are not yet known to be acknowledged or dead. */
    private final Map<String, ArrayDeque<Integer>> unfinished = new HashMap<>();

    private final IntPredicate isOrWasDead;

    /** One bucket for the whole fleet. It stays above zero exactly if no window exceeds rate × window + burst. */
    private double tokens;

    private double rate;
    private long refilledNanos;

    DeliveryChecker(TestSubscription subscription, IntPredicate isOrWasDead) {
        this.subscription = subscription;
        this.isOrWasDead = isOrWasDead;
        tokens = subscription.burst;
        rate = subscription.rate;
    }

    void accepted(int number, Event event) {
        if (EventMatcher.matches(subscription.filter, event)) {
            expected.set(number);
            if (subscription.isOrdered && !event.key().isEmpty()) {
                unfinished.computeIfAbsent(event.key(), _ -> new ArrayDeque<>()).add(number);
            }
        }
    }

    void allow(double rate, long nowNanos) {
        tokens = Math.min(subscription.burst, tokens + (nowNanos - refilledNanos) * this.rate / 1e9);
        refilledNanos = nowNanos;
        this.rate = rate;
    }

    void started(int number, Event event, long nowNanos) {
        allow(rate, nowNanos);
        tokens--;
        check(tokens > -1e-6, "attempts exceed rate × window + burst", number);
        check(expected.get(number), "the filter does not match", number);
        ArrayDeque<Integer> earlier = unfinished.get(event.key());
        while (!sent.get(number) && earlier != null && !earlier.isEmpty() && earlier.getFirst() < number) {
            int previous = earlier.removeFirst();
            check(isFinished(previous), "first sent before event " + previous + " of its key has finished", number);
        }
        sent.set(number);
    }

    /** Checks that each accepted event is acknowledged or dead, or else pending in the store. */
    void checkNothingIsLost(IntPredicate isPending) {
        assertThat(expected.stream().filter(number -> !isFinished(number) && !isPending.test(number)))
                .as("events that %s has lost", subscription.name)
                .isEmpty();
    }

    private boolean isFinished(int number) {
        return subscription.acknowledged.get(number) || isOrWasDead.test(number);
    }

    private void check(boolean condition, String violation, int number) {
        if (!condition) {
            throw new AssertionError(subscription.name + ", event " + number + ": " + violation);
        }
    }
}
