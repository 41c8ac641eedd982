package io.headgate.ratelimit;

import io.headgate.configuration.model.ConcurrencyLimitConfig;
import io.headgate.configuration.model.RateLimitConfig.Quota;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.message.RequestHeaderLookup;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the requests in flight for each key of a concurrency limit. Thread-safe. A key has an entry only while one of
 * its requests is in flight, so clients cannot make it grow by inventing keys.
 */
final class KeySlots {
    private record Settings(ConcurrencyLimitConfig config, LimitKey key, RejectionResponses responses) {
        static Settings of(ConcurrencyLimitConfig config) {
            ConcurrencyLimitConfig.PerKey perKey = Objects.requireNonNull(config.perKey());
            return new Settings(
                    config,
                    new LimitKey(perKey.key(), perKey.missing(), perKey.exempt()),
                    new RejectionResponses(
                            new LimitResponses(config.name(), perKey.feedback()),
                            Quota.BLOCKED,
                            "concurrency limit " + config.name() + " is exceeded: " + config.max()
                                    + " in flight per key"));
        }
    }

    private final RunningConcurrencyLimit limit;
    private final Map<Long, Integer> inFlight = new ConcurrentHashMap<>();

    /** Written by the configuration's thread, read by all event loops. */
    private volatile Settings settings;

    /** @param limit counts for operators */
    KeySlots(RunningConcurrencyLimit limit, ConcurrencyLimitConfig config) {
        this.limit = limit;
        settings = Settings.of(config);
    }

    void become(ConcurrencyLimitConfig config) {
        settings = Settings.of(config);
    }

    /** Takes a slot for each key of the request, or none. The listener of the result releases them. */
    FilterResult enter(WorkerLimitContext desk, int rank) {
        Settings now = settings;
        int count = now.key.hash(desk.request(), /* variant= */ 0, desk.sink());
        if (count == 0) {
            return FilterResult.CONTINUE;
        }
        if (count > LimitKey.MAX_KEYS) {
            limit.countRefused(rank);
            return now.config.isShadow() ? FilterResult.CONTINUE : LimitKey.TOO_MANY;
        }
        long[] keys = new long[count];
        keys[0] = desk.sink().hash().end();
        for (int variant = 1; variant < count; variant++) {
            now.key.hash(desk.request(), variant, desk.sink());
            keys[variant] = desk.sink().hash().end();
        }
        var slots = new Slots(count == 1 ? keys : Arrays.stream(keys).distinct().toArray(), rank);
        if (slots.take() <= now.config.max()) {
            limit.countAdmitted();
            return new FilterResult.Continue(slots);
        }
        slots.release();
        limit.countRefused(rank);
        return now.config.isShadow()
                ? FilterResult.CONTINUE
                : new FilterResult.Respond(now.responses.of(
                        RequestHeaderLookup.isGrpc(desk.request().head()), /* isPools= */ false, /* waitNanos= */ 0));
    }

    /** The slots of one request. */
    private final class Slots implements ExchangeListener {
        private final long[] keys;
        private final int rank;

        Slots(long[] keys, int rank) {
            this.keys = keys;
            this.rank = rank;
        }

        /** Returns the highest number of requests that one of the keys now has in flight. */
        int take() {
            limit.limit().enterAnyway(rank);
            int highest = 0;
            for (long key : keys) {
                highest = Math.max(highest, inFlight.merge(key, 1, Integer::sum));
            }
            return highest;
        }

        void release() {
            limit.limit().leave(rank);
            for (long key : keys) {
                inFlight.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1);
            }
        }

        @Override
        public void onComplete(int status, long endpointNanos) {
            release();
        }
    }
}
