package io.headgate.delivery.send;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.headgate.base.ErrorText;
import io.headgate.proxy.resolve.LookupResult;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Caches the lookups of subscribers' host names for their TTL. A name has at most one lookup at a time, on a thread of
 * its own, so a slow name delays only its own subscriptions. Confined to one event loop.
 */
final class NameCache {
    private final EventLoop loop;
    private final Executor threads;
    private final Function<String, LookupResult> resolver;
    private final Map<String, CompletableFuture<LookupResult>> lookups = new HashMap<>();

    /** @param resolver may block */
    NameCache(EventLoop loop, Executor threads, Function<String, LookupResult> resolver) {
        this.loop = loop;
        this.threads = threads;
        this.resolver = resolver;
    }

    /** Returns a future that completes on the event loop, and never fails. */
    CompletableFuture<LookupResult> find(String name) {
        return lookups.computeIfAbsent(
                name,
                _ -> CompletableFuture.supplyAsync(() -> resolver.apply(name), threads)
                        .exceptionally(failure -> LookupResult.notFound(ErrorText.of(failure)))
                        .thenApplyAsync(result -> expireLater(name, result), loop));
    }

    private LookupResult expireLater(String name, LookupResult result) {
        long ttlNanos = Math.clamp(result.ttl().toNanos(), SendLimits.MIN_TTL_NANOS, SendLimits.MAX_TTL_NANOS);
        var _ = loop.schedule(() -> lookups.keySet().remove(name), ttlNanos, NANOSECONDS);
        return result;
    }
}
