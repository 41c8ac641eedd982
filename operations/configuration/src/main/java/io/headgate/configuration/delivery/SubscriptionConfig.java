package io.headgate.configuration.delivery;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The settings of a subscription, from the configuration or the admin API.
 *
 * @param ratePerSecond attempts of the whole fleet, including retries
 * @param burst attempts that may start at once
 * @param concurrency requests in flight in the whole fleet
 * @param senders the most nodes that send for it
 * @param isOrdered whether events with the same key are delivered one after the other
 * @param timeout of one attempt
 * @param retryDelays the wait after each failed attempt; an event is dead when they are used up
 * @param maxAge an event that is not delivered at this age is dead, even if it was never attempted
 * @param secretFiles of a subscription in the configuration; each signs every request
 */
public record SubscriptionConfig(
        String name,
        String topic,
        Target target,
        EventFilterConfig filter,
        double ratePerSecond,
        int burst,
        int concurrency,
        int senders,
        boolean isOrdered,
        Duration timeout,
        List<Duration> retryDelays,
        Duration maxAge,
        PaceConfig pace,
        List<Path> secretFiles) {
    /** The receiver of a subscription's events. */
    public sealed interface Target {
        /** An untrusted {@code http} or {@code https} URL. */
        record Url(URI url) implements Target {}

        /** A pool of the configuration, and the path and query of the requests. */
        record Pool(String pool, String path) implements Target {}
    }
}
