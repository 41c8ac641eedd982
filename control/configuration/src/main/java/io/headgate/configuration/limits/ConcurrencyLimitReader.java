package io.headgate.configuration.limits;

import io.headgate.configuration.model.ConcurrencyLimitConfig;
import io.headgate.configuration.model.ConcurrencyLimitConfig.PerKey;
import io.headgate.configuration.model.RateLimitConfig.Feedback;
import io.headgate.configuration.model.RateLimitConfig.Fields;
import io.headgate.configuration.model.RateLimitConfig.SendFields;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads a concurrency limit from the configuration. */
final class ConcurrencyLimitReader {
    /** The statuses that an overloaded endpoint sends with {@code Retry-After}. */
    private static final List<Integer> OVERLOADED = List.of(429, 503);

    /**
     * A 429 is often meant for one client. If it counted, that client could have the pool closed for the others.
     */
    private static final List<Integer> DEFAULT_RETRY_AFTER = List.of(503);

    private static final List<String> OF_RATES = List.of(
            "rate",
            "burst",
            "scope",
            "away",
            "overrides",
            "plan",
            "plans",
            "count",
            "ban",
            "fields",
            "send-fields",
            "keys");

    private static final List<String> WITH_KEY = List.of("missing", "exempt", "response");
    private static final List<String> WITHOUT_KEY = List.of("retry-after", "min-share", "max-wait", "max-waiting");

    private record Bounds(int min, int max) {}

    private ConcurrencyLimitReader() {}

    static @Nullable ConcurrencyLimitConfig read(YamlSection section, Named entry) {
        Bounds bounds = section.read("concurrency", ConcurrencyLimitReader::bounds);
        List<Integer> retryAfter = section.read(
                "retry-after", DEFAULT_RETRY_AFTER, value -> value.list(status -> status.oneOfNumbers(OVERLOADED)));
        int minShare = section.percent("min-share", LimitReader.DEFAULT_MIN_SHARE);
        boolean isShadow = section.flag("shadow", /* otherwise= */ false);
        var maxWait = LimitReader.maxWait(section);
        int maxWaiting = LimitReader.maxWaiting(section);
        OF_RATES.forEach(
                key -> section.conflict(key, "applies only to rate limits, and cannot be combined with concurrency"));
        PerKey perKey = perKey(section, bounds);
        return bounds == null
                ? null
                : new ConcurrencyLimitConfig(
                        entry.keyAt(),
                        entry.name(),
                        bounds.min,
                        bounds.max,
                        minShare,
                        Set.copyOf(retryAfter),
                        isShadow,
                        maxWait,
                        maxWaiting,
                        perKey);
    }

    private static @Nullable PerKey perKey(YamlSection section, @Nullable Bounds bounds) {
        if (!section.has("key")) {
            WITH_KEY.forEach(key -> section.conflict(key, "applies to a concurrency limit only if it has a key"));
            return null;
        }
        WITHOUT_KEY.forEach(key -> section.conflict(key, "applies to a concurrency limit only if it has no key"));
        if (bounds != null && bounds.min < bounds.max) {
            section.conflict("key", "cannot be combined with adaptive concurrency. Set concurrency to a number.");
        }
        return new PerKey(
                LimitKeyReader.key(section),
                LimitKeyReader.missing(section),
                LimitKeyReader.exempt(section),
                new Feedback(Fields.NONE, SendFields.REJECTIONS, FeedbackReader.response(section)));
    }

    private static @Nullable Bounds bounds(YamlValue value) {
        if (value.isWord("adaptive")) {
            return new Bounds(ConcurrencyLimitConfig.DEFAULT_MIN, ConcurrencyLimitConfig.DEFAULT_MAX);
        }
        if (value.isMapping()) {
            return value.object(ConcurrencyLimitReader::adaptive);
        }
        if (value.isText()) {
            return value.wrong("a number of requests, adaptive, or a mapping with min and max");
        }
        Integer fixed = value.integer(ConcurrencyLimitConfig.RANGE);
        return fixed == null ? null : new Bounds(fixed, fixed);
    }

    private static @Nullable Bounds adaptive(YamlSection section) {
        int min = section.integer("min", ConcurrencyLimitConfig.DEFAULT_MIN, ConcurrencyLimitConfig.RANGE);
        int max = section.integer("max", ConcurrencyLimitConfig.DEFAULT_MAX, ConcurrencyLimitConfig.RANGE);
        if (min < max) {
            return new Bounds(min, max);
        }
        section.conflict(
                section.has("min") ? "min" : "max", "min " + min + ", max " + max + " (expected: min below max)");
        return null;
    }
}
