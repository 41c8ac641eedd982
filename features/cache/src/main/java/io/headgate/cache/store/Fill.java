package io.headgate.cache.store;

import io.headgate.cache.memory.CacheKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A fetch from an endpoint or from disk that other requests for its key can wait for. Any thread may wait, and one
 * thread owns the fill. Guarded by {@code this}.
 */
public final class Fill {
    /** The news for a waiting request. */
    public sealed interface Result {
        /** A response for this key or one of its variants. Its body exists during the call that delivers it. */
        record Response(StoredResponse response) implements Result {}

        enum None implements Result {
            /** Another fetch may well be stored, so the requests wait for one of them. */
            INTERRUPTED,
            /** Another fetch would probably end in the same way, so each request is forwarded. */
            NOT_STORED
        }
    }

    private final ConcurrentMap<CacheKey, Fill> registry;
    private final Provenance provenance;
    private final long deadlineNanos;
    private final CacheKey key;

    /** Confined to the owner. */
    private @Nullable CacheKey variantKey;

    private List<Consumer<Result>> waiters = new ArrayList<>();
    private volatile @Nullable Result result;

    Fill(ConcurrentMap<CacheKey, Fill> registry, CacheKey key, Provenance provenance, long deadlineNanos) {
        this.registry = registry;
        this.key = key;
        this.provenance = provenance;
        this.deadlineNanos = deadlineNanos;
    }

    public Provenance provenance() {
        return provenance;
    }

    /** Returns the time until which requests wait. */
    public long deadlineNanos() {
        return deadlineNanos;
    }

    /** Returns the response, which may still be arriving, or null. */
    public @Nullable StoredResponse response() {
        return result instanceof Result.Response(var response) ? response : null;
    }

    /** Calls {@code waiter} once, on any thread. If the result is known, that is at once, and its body may be gone. */
    public void await(Consumer<Result> waiter) {
        Result known;
        synchronized (this) {
            known = result;
            if (known == null) {
                waiters.add(waiter);
                return;
            }
        }
        waiter.accept(known);
    }

    /** Lets requests also find the fill under the key of its variant, once the response has shown which that is. */
    public void alsoServe(CacheKey variant) {
        variantKey = variant;
        registry.putIfAbsent(variant, this);
    }

    /** Delivers the result to present and future waiters, unless there is one already. */
    public void publish(Result news) {
        List<Consumer<Result>> woken;
        synchronized (this) {
            if (result != null) {
                return;
            }
            result = news;
            woken = waiters;
            waiters = List.of();
        }
        woken.forEach(waiter -> waiter.accept(news));
    }

    /** Makes room for another fill of the key, and then publishes the result. */
    public void end(Result news) {
        registry.remove(key, this);
        if (variantKey != null) {
            registry.remove(variantKey, this);
        }
        publish(news);
    }
}
