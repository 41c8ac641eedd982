package io.headgate.ratelimit;

import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.configuration.model.RateLimitConfig.Quota;
import io.headgate.limit.BucketAllowance;
import io.headgate.proxy.message.LocalResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Builds the HTTP responses for clients that exceed one quota. Thread-safe. A response is cached for each whole second
 * of waiting time up to a minute, so the clients that are rejected most often cost the least.
 *
 * <p>A client over its quota gets 429, {@code Retry-After} and the fields that the configuration wants; gRPC has a
 * status of its own. What a pool can take is nobody's quota, so its limit only says that there is too much to do.
 */
final class RejectionResponses {
    private static final int KEPT = 61;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /** A day: a client should look again by then, whatever its limit was. */
    private static final long MOST_SECONDS = 86_400;

    /** For limits that stand for what a pool can take, and for nobody's quota. */
    static final RejectionResponses OVERLOADED = new RejectionResponses(
            "overloaded", new Quota(1, RateLimitConfig.Per.SECOND, 1), RateLimitConfig.Fields.NONE);

    private static final String RESOURCE_EXHAUSTED = "8";
    private static final String UNAVAILABLE = "14";

    private final String name;
    private final Quota quota;
    private final RateLimitConfig.Fields fields;

    /** By kind of answer and seconds; null before the first. */
    private final AtomicReferenceArray<@Nullable LocalResponse> kept = new AtomicReferenceArray<>(4 * KEPT);

    RejectionResponses(String name, Quota quota, RateLimitConfig.Fields fields) {
        this.name = name;
        this.quota = quota;
        this.fields = fields;
    }

    Quota quota() {
        return quota;
    }

    /**
     * The answer to one request.
     *
     * @param isPools whether the limit is that of a pool
     * @param waitNanos until there is something for the client again; {@link BucketAllowance#NEVER} if it never will be
     */
    LocalResponse of(boolean isCall, boolean isPools, long waitNanos) {
        long seconds = seconds(waitNanos);
        if (seconds >= KEPT) {
            return make(isCall, isPools, seconds);
        }
        int index = (int) seconds + KEPT * ((isCall ? 1 : 0) + (isPools ? 2 : 0));
        LocalResponse known = kept.get(index);
        if (known == null) {
            known = make(isCall, isPools, seconds);
            kept.set(index, known);
        }
        return known;
    }

    private static long seconds(long waitNanos) {
        return waitNanos == BucketAllowance.NEVER
                ? MOST_SECONDS
                : Math.clamp(Math.ceilDiv(waitNanos, NANOS_PER_SECOND), 1, MOST_SECONDS);
    }

    private LocalResponse make(boolean isCall, boolean isPools, long seconds) {
        LocalResponse response = isCall
                ? LocalResponse.empty(200, isPools ? "overloaded" : "limited")
                        .with("content-type", "application/grpc")
                        .with("grpc-status", isPools ? UNAVAILABLE : RESOURCE_EXHAUSTED)
                        .with("grpc-message", isPools ? "overloaded" : "limited")
                : LocalResponse.error(isPools ? 503 : 429, isPools ? "overloaded" : "limited");
        for (Map.Entry<String, String> field : isPools ? List.of(retryAfter(seconds)) : quotaFields(seconds)) {
            response = response.with(field.getKey(), field.getValue());
        }
        return response;
    }

    /** What a client over its quota is told in fields, for whoever answers it in this node's place. */
    List<Map.Entry<String, String>> fields(long waitNanos) {
        return quotaFields(seconds(waitNanos));
    }

    private static Map.Entry<String, String> retryAfter(long seconds) {
        return Map.entry("retry-after", Long.toString(seconds));
    }

    private List<Map.Entry<String, String>> quotaFields(long seconds) {
        return switch (fields) {
            case RATELIMIT ->
                List.of(
                        retryAfter(seconds),
                        Map.entry(
                                "ratelimit-policy",
                                "\"" + name + "\";q=" + quota.requests() + ";w="
                                        + quota.per().seconds()),
                        Map.entry("ratelimit", "\"" + name + "\";r=0;t=" + seconds));
            case X_RATELIMIT ->
                List.of(
                        retryAfter(seconds),
                        Map.entry("x-ratelimit-limit", Integer.toString(quota.requests())),
                        Map.entry("x-ratelimit-remaining", "0"),
                        Map.entry("x-ratelimit-reset", Long.toString(seconds)));
            case NONE -> List.of(retryAfter(seconds));
        };
    }
}
