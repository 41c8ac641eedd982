package io.headgate.ratelimit;

import io.headgate.configuration.model.RateLimitConfig.Feedback;
import io.headgate.configuration.model.RateLimitConfig.Quota;
import io.headgate.limit.BucketAllowance;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.ratelimit.LimitResponses.Usage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Builds the HTTP responses for clients that exceed one quota. Thread-safe. A response is cached for each whole second
 * of waiting time up to a minute, so the clients that are rejected most often cost the least.
 *
 * <p>A client over its quota gets 429, {@code Retry-After} and the configured headers; gRPC has its own status. A
 * pool's capacity is not a client's quota, so its limit only reports overload.
 */
final class RejectionResponses {
    private static final int KEPT = 61;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /** A day: a client should look again by then, whatever its limit was. */
    private static final long MOST_SECONDS = 86_400;

    private static final String UNAVAILABLE = "14";

    private final LimitResponses responses;
    private final Quota quota;
    private final String detail;

    /** By kind of answer and seconds; null before the first. */
    private final AtomicReferenceArray<@Nullable LocalResponse> kept = new AtomicReferenceArray<>(4 * KEPT);

    /** @param detail the cause of these rejections, for operators */
    RejectionResponses(LimitResponses responses, Quota quota, String detail) {
        this.detail = detail;
        this.responses = responses;
        this.quota = quota;
    }

    /** Returns the responses of a limit that represents a pool's capacity rather than a client's quota. */
    static RejectionResponses overloaded(String detail) {
        return new RejectionResponses(new LimitResponses("overloaded", Feedback.NONE), Quota.BLOCKED, detail);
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
        if (!isPools) {
            return responses.rejection(isCall, "limited", exhausted(seconds)).withDetail(detail);
        }
        LocalResponse overloaded =
                isCall ? LimitResponses.grpcError(UNAVAILABLE, "overloaded") : LocalResponse.error(503, "overloaded");
        return overloaded.with("retry-after", Long.toString(seconds)).withDetail(detail);
    }

    /** Returns the headers that an external proxy should send to a client that is over its quota. */
    List<Map.Entry<String, String>> fields(long waitNanos) {
        return responses.rejectionFields(exhausted(seconds(waitNanos)));
    }

    /** A key with an unlimited rate is rejected only while it is banned, and has a limit of 0 for that time. */
    private Usage exhausted(long seconds) {
        return new Usage(quota.isMetered() ? quota.requests() : 0, quota.periodSeconds(), /* remaining= */ 0, seconds);
    }

    /** Returns the state of a key whose request is admitted, given the time until its bucket is full. */
    Usage usage(long remaining, long fullNanos) {
        long seconds = Math.clamp(Math.ceilDiv(fullNanos, NANOS_PER_SECOND), 0, Quota.PERIOD_SECONDS.max());
        return new Usage(quota.requests(), quota.periodSeconds(), remaining, seconds);
    }
}
