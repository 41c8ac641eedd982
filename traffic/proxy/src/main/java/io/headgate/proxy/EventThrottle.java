package io.headgate.proxy;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;

/**
 * Lets through what happens for the first time in a minute, so that what fails with every request does not fill a log.
 * For any thread.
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
