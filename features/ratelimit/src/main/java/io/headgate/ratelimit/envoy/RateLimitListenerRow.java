package io.headgate.ratelimit.envoy;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.telemetry.ColumnOutput.InScrape;
import io.headgate.telemetry.Relation;

/**
 * The status and metrics that operators see of one listener of the Envoy rate limit service.
 *
 * @param turnedAway connections rejected because of their address, a TLS failure or the connection limit
 * @param passed rate limit requests that were within all limits
 * @param refused malformed rate limit requests
 * @param unmatched descriptors that match no limit
 */
public record RateLimitListenerRow(
        String name,
        String bind,
        long open,
        long turnedAway,
        long passed,
        long overLimit,
        long refused,
        long unmatched) {
    private static final InScrape ANSWERS = counter("headgate_inquiries_total")
            .saying("Rate limit requests from Envoy, by result: within all limits (ok), over a limit (over-limit)"
                    + " or malformed (invalid).")
            .by("answer");

    public static final Relation<RateLimitListenerRow> RELATION = Relation.<RateLimitListenerRow>of("inquiries")
            .titled("ASKED BY ENVOYS")
            .labelled("listener", RateLimitListenerRow::name)
            .with(
                    text("name", "The name of the listener.", RateLimitListenerRow::name, shown("NAME")),
                    text("bind", "The address that it listens on.", RateLimitListenerRow::bind, shown("BIND")),
                    count(
                            "open",
                            "Open connections from Envoy.",
                            RateLimitListenerRow::open,
                            gauge("headgate_inquiries_connections"),
                            shown("OPEN")),
                    count(
                            "turnedAway",
                            "Connections closed because of an untrusted peer address, a failed TLS handshake or the"
                                    + " connection limit.",
                            RateLimitListenerRow::turnedAway,
                            counter("headgate_inquiries_connections_refused_total"),
                            shown("REFUSED")),
                    count(
                            "passed",
                            "Rate limit requests that were within all limits.",
                            RateLimitListenerRow::passed,
                            ANSWERS.as("ok"),
                            shown("OK")),
                    count(
                            "overLimit",
                            "Rate limit requests that were over a limit.",
                            RateLimitListenerRow::overLimit,
                            ANSWERS.as("over-limit"),
                            shown("OVER LIMIT")),
                    count(
                            "refused",
                            "Malformed rate limit requests.",
                            RateLimitListenerRow::refused,
                            ANSWERS.as("invalid")),
                    count(
                            "unmatched",
                            "Descriptors that matched no limit.",
                            RateLimitListenerRow::unmatched,
                            counter("headgate_inquiries_unmatched_descriptors_total"),
                            shown("UNMATCHED")));
}
