package io.headgate.systables.tail;

import io.headgate.base.AddressText;
import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.trace.RequestTrace;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A completed request as the tail shows it, with its credentials masked. Texts from the client are truncated, and may
 * contain any character.
 *
 * @param time when it completed
 * @param authority the requested host
 * @param target the path and query
 * @param host the configured host
 * @param endpoint that of the last attempt
 * @param status 0 if the request ended without a response
 * @param reason the code of a response or failure that Headgate caused, as in the access log
 * @param detail its cause in words
 * @param cache the cache status, if the request has reached a response cache
 * @param cacheDetail the code of the reason for a bypass, or for which the response was not stored
 * @param phaseMillis the time in each phase that occurred, in the order of their first steps
 */
public record TailedRequest(
        Instant time,
        String node,
        String listener,
        String client,
        String protocol,
        String method,
        String authority,
        String target,
        @Nullable String host,
        @Nullable String route,
        @Nullable String pool,
        @Nullable String endpoint,
        int status,
        @Nullable String reason,
        @Nullable String detail,
        @Nullable String cache,
        @Nullable String cacheDetail,
        @Nullable String user,
        @Nullable String userAgent,
        @Nullable String requestId,
        @Nullable String traceId,
        long requestBytes,
        long responseBytes,
        double durationMillis,
        int attempts,
        Map<String, Double> phaseMillis,
        List<Step> steps) {

    /**
     * One period of a request.
     *
     * @param startMillis since the request arrived
     */
    public record Step(String phase, double startMillis, double durationMillis, String description, boolean failed) {}

    static TailedRequest of(String node, RequestTrace trace) {
        Route route = trace.route();
        String query = trace.query();
        CacheOutcome cache = trace.cacheOutcome();
        var timeline = new RequestTimeline(trace);
        return new TailedRequest(
                Instant.EPOCH
                        .plusNanos(trace.startEpochNanos() + trace.durationNanos())
                        .truncatedTo(ChronoUnit.MICROS),
                node,
                trace.listener(),
                address(trace.client()),
                trace.protocol(),
                trace.method(),
                trace.authority(),
                shortened(query == null ? trace.path() : trace.path() + "?" + query),
                route == null ? null : route.host(),
                route == null ? null : route.name(),
                trace.pool(),
                trace.endpoint(),
                trace.status(),
                trace.reason(),
                shortenedOrNull(trace.detail()),
                cache == null ? null : cache.name(),
                trace.cacheDetail(),
                shortenedOrNull(trace.user()),
                trace.userAgent(),
                trace.requestId(),
                traceId(trace),
                trace.requestBytes(),
                trace.responseBytes(),
                RequestTimeline.millis(trace.durationNanos()),
                timeline.attempts(),
                timeline.phaseMillis(),
                timeline.steps());
    }

    /** The id of a trace that is not sampled would lead nowhere. */
    private static @Nullable String traceId(RequestTrace trace) {
        return trace.isSampled()
                ? HexFormat.of().toHexDigits(trace.traceIdHigh())
                        + HexFormat.of().toHexDigits(trace.traceIdLow())
                : null;
    }

    private static String address(byte[] bytes) {
        try {
            return AddressText.of(InetAddress.getByAddress(bytes));
        } catch (UnknownHostException e) {
            throw new IllegalStateException(bytes.length + " bytes (expected: 4 or 16)", e);
        }
    }

    static String shortened(String text) {
        if (text.length() <= TailLimits.TEXT_CHARS) {
            return text;
        }
        boolean splitsPair = Character.isLowSurrogate(text.charAt(TailLimits.TEXT_CHARS));
        return text.substring(0, TailLimits.TEXT_CHARS - (splitsPair ? 1 : 0)) + "...";
    }

    private static @Nullable String shortenedOrNull(@Nullable String text) {
        return text == null ? null : shortened(text);
    }

    /** Returns the method and the URL without its scheme. */
    public String requestLine() {
        return method + " " + authority + target;
    }
}
