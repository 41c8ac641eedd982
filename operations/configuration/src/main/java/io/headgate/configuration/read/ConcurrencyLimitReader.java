package io.headgate.configuration.read;

import io.headgate.configuration.model.ConcurrencyLimitConfig;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads a concurrency limit from the configuration. */
final class ConcurrencyLimitReader {
    /** Statuses that come with {@code Retry-After} where somebody has too much to do. */
    private static final List<Integer> OVERLOADED = List.of(429, 503);

    /**
     * A 429 is often meant for one client. If it counted, that client could have the pool closed for the others.
     */
    private static final List<Integer> DEFAULT_RETRY_AFTER = List.of(503);

    private static final List<String> OF_RATES = List.of(
            "rate",
            "burst",
            "key",
            "missing",
            "scope",
            "away",
            "overrides",
            "exempt",
            "count",
            "ban",
            "fields",
            "keys");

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
                        maxWaiting);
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
