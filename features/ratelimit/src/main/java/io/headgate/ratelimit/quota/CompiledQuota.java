package io.headgate.ratelimit.quota;

import io.headgate.configuration.model.QuotaConfig;
import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.limit.SecretHash;
import io.headgate.ratelimit.LimitKey;
import io.headgate.ratelimit.LimitKeySink;
import io.headgate.ratelimit.LimitRequest;
import io.headgate.ratelimit.LimitResponses;
import io.headgate.ratelimit.PlanSelector;
import io.headgate.ratelimit.TopRejectedKeys;
import io.headgate.ratelimit.usage.UsageKey;
import io.headgate.ratelimit.usage.UsageSecret;
import io.headgate.ratelimit.usage.UsageSeries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A quota of one configuration, ready to evaluate requests. Thread-safe. */
final class CompiledQuota {
    private record Overrides(UsageSecret secret, Map<UsageKey, Long> units) {}

    private final QuotaConfig config;
    private final UsageSeries series;
    private final LimitKey key;
    private final @Nullable PlanSelector<Long> plans;
    private final LimitResponses responses;

    /** Hashed at the first use, and again if the store turns out to have another secret. */
    private volatile @Nullable Overrides overrides;

    CompiledQuota(QuotaConfig config, UsageSeries series) {
        this.config = config;
        this.series = series;
        key = new LimitKey(config.key(), config.missing(), config.exempt(), config.plans());
        RateLimitConfig.Plans<Long> configured = config.plans();
        plans = configured == null ? null : new PlanSelector<>(configured.selector(), configured.byName());
        responses = new LimitResponses(config.name(), config.feedback());
    }

    QuotaConfig config() {
        return config;
    }

    UsageSeries series() {
        return series;
    }

    LimitResponses responses() {
        return responses;
    }

    /**
     * Returns the distinct keys of a request: none if it is exempt, and several if it repeats a header, cookie or
     * parameter. Returns null if it has too many.
     */
    @Nullable
    List<UsageKey> keys(LimitRequest request, UsageSecret secret) {
        var high = new LimitKeySink.Hashing(secret.newHighHash());
        var low = new LimitKeySink.Hashing(secret.newLowHash());
        List<UsageKey> keys = new ArrayList<>(1);
        for (int variant = 0, count = 1; variant < count; variant++) {
            count = key.hash(request, variant, high);
            if (count == 0 || count > LimitKey.MAX_KEYS) {
                return count == 0 ? keys : null;
            }
            key.hash(request, variant, low);
            var found = new UsageKey(high.hash().end(), low.hash().end());
            if (!keys.contains(found)) {
                keys.add(found);
            }
        }
        return keys;
    }

    /** Names one of the {@link #keys} of a request for operators. */
    TopRejectedKeys.Label label(UsageKey of, LimitRequest request, UsageSecret secret) {
        var sink = new LimitKeySink.Hashing(secret.newHighHash());
        int count = key.hash(request, /* variant= */ 0, sink);
        int variant = 0;
        while (sink.hash().end() != of.high() && variant + 1 < count) {
            key.hash(request, ++variant, sink);
        }
        return new TopRejectedKeys.Label(key.text(request, variant), of.fingerprint());
    }

    /** Returns the key of a request that has these values for the parts of the key. */
    UsageKey key(List<String> values, UsageSecret secret) {
        return new UsageKey(hash(values, secret.newHighHash()), hash(values, secret.newLowHash()));
    }

    private long hash(List<String> values, SecretHash hash) {
        key.write(values, new LimitKeySink.Hashing(hash.begin()));
        return hash.end();
    }

    /** Returns the units that a key may use in a period, by its override, its request's plan or the default. */
    long allowed(UsageKey of, LimitRequest request, UsageSecret secret) {
        Long units = override(of, secret);
        if (units == null && plans != null) {
            units = plans.select(request);
        }
        return units == null ? config.units() : units;
    }

    @Nullable
    Long override(UsageKey of, UsageSecret secret) {
        if (config.overrides().isEmpty()) {
            return null;
        }
        Overrides hashed = overrides;
        if (hashed == null || !hashed.secret().equals(secret)) {
            hashed = hashOverrides(secret);
            overrides = hashed;
        }
        return hashed.units().get(of);
    }

    private Overrides hashOverrides(UsageSecret secret) {
        Map<UsageKey, Long> units = new HashMap<>();
        SecretHash high = secret.newHighHash();
        SecretHash low = secret.newLowHash();
        config.overrides()
                .forEach((value, its) -> units.put(new UsageKey(key.hashOf(value, high), key.hashOf(value, low)), its));
        return new Overrides(secret, units);
    }
}
