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
 * @param turnedAway connections of those who may not ask, or that were too many
 * @param passed questions about requests that were within all limits
 * @param refused questions that could not be understood
 * @param unmatched descriptors that no limit is for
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
            .saying("Questions of Envoys about requests that were within all limits (ok) or over one (over-limit), and"
                    + " those that could not be understood (invalid).")
            .by("answer");

    public static final Relation<RateLimitListenerRow> RELATION = Relation.<RateLimitListenerRow>of("inquiries")
            .labelled("listener", RateLimitListenerRow::name)
            .with(
                    text("name", "The name of the listener.", RateLimitListenerRow::name, shown("NAME")),
                    text("bind", "Where it listens.", RateLimitListenerRow::bind, shown("BIND")),
                    count(
                            "open",
                            "Connections of Envoys open now.",
                            RateLimitListenerRow::open,
                            gauge("headgate_inquiries_connections"),
                            shown("OPEN")),
                    count(
                            "turnedAway",
                            "Connections closed because they came from elsewhere than trusted proxies, did not agree on"
                                    + " TLS, or were too many.",
                            RateLimitListenerRow::turnedAway,
                            counter("headgate_inquiries_connections_refused_total"),
                            shown("REFUSED")),
                    count(
                            "passed",
                            "Questions about requests that were within all limits.",
                            RateLimitListenerRow::passed,
                            ANSWERS.as("ok"),
                            shown("OK")),
                    count(
                            "overLimit",
                            "Questions about requests that were over a limit.",
                            RateLimitListenerRow::overLimit,
                            ANSWERS.as("over-limit"),
                            shown("OVER LIMIT")),
                    count(
                            "refused",
                            "Questions that could not be understood.",
                            RateLimitListenerRow::refused,
                            ANSWERS.as("invalid")),
                    count(
                            "unmatched",
                            "Descriptors that no limit is for.",
                            RateLimitListenerRow::unmatched,
                            counter("headgate_inquiries_unmatched_descriptors_total"),
                            shown("UNMATCHED")));
}
