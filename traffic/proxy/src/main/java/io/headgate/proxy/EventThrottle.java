package io.headgate.proxy;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;

/**
 * Lets each distinct event through once per minute, so that a failure on every request does not flood the log.
 * Thread-safe.
 *
 * @param <K> what is told from other things; as many are remembered as happened within a minute
 */
final class EventThrottle<K> {
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ConcurrentMap<K, Long> lastNanos = new ConcurrentHashMap<>();

    boolean admits(K what, long nowNanos) {
        lastNanos.values().removeIf(last -> nowNanos - last >= MINUTE_NANOS);
        return lastNanos.putIfAbsent(what, nowNanos) == null;
    }
}
