package io.headgate.ratelimit;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.counts;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.millis;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.telemetry.Relation;

/** The status and metrics that operators see of one concurrency limit. */
public final class ConcurrencyLimitRow {
    private static final double NANOS_PER_MILLI = 1e6;

    public static final Relation<ConcurrencyLimitRow> RELATION = Relation.<ConcurrencyLimitRow>of("concurrencyLimit")
            .labelled("limit", ConcurrencyLimitRow::name)
            .with(
                    text("name", "The name of the limit.", ConcurrencyLimitRow::name, shown("LIMIT")),
                    count(
                            "concurrency",
                            "How many requests may be under way at a time now.",
                            row -> row.running.limit().limit(),
                            gauge("headgate_concurrency_limit"),
                            shown("AT A TIME")),
                    flag(
                            "adaptive",
                            "Whether the limit follows the latency of the endpoints.",
                            row -> row.running.config().isAdaptive()),
                    flag(
                            "shadow",
                            "Whether requests are counted and nobody is refused.",
                            row -> row.running.config().isShadow()),
                    count(
                            "live",
                            "Requests that are under way.",
                            row -> row.running.limit().live(),
                            gauge("headgate_concurrency_live"),
                            shown("LIVE")),
                    count(
                            "waiting",
                            "Requests that wait for their turn.",
                            row -> row.running.limit().waiting(),
                            gauge("headgate_concurrency_waiting"),
                            shown("WAITING")),
                    count(
                            "admitted",
                            "Requests that were let through.",
                            row -> row.running.admitted(),
                            counter("headgate_concurrency_admitted_total"),
                            shown("ADMITTED")),
                    count(
                            "refused",
                            "Requests for which there was no room; of a shadow, those that it would refuse.",
                            row -> row.running.refused(),
                            shown("REFUSED")),
                    count(
                            "delayed",
                            "Requests that had to wait for their turn.",
                            row -> row.running.delayed(),
                            counter("headgate_concurrency_delayed_total"),
                            shown("DELAYED")),
                    counts(
                            "refusedByPriority",
                            "Requests for which there was no room, by their priority.",
                            row -> row.running.refusedByPriority(),
                            counter("headgate_concurrency_refused_total").by("priority")),
                    millis(
                            "bestLatencyMillis",
                            "What endpoints take when nothing queues there; 0 if nobody knows, as under a fixed limit.",
                            row -> row.running.limit().bestNanos() / NANOS_PER_MILLI),
                    flag(
                            "resting",
                            "Whether endpoints ask for fewer requests by Retry-After, and get them.",
                            row -> row.running.limit().rests(row.nowNanos),
                            gauge("headgate_concurrency_resting")));

    private final RunningConcurrencyLimit running;
    private final long nowNanos;

    ConcurrencyLimitRow(RunningConcurrencyLimit running, long nowNanos) {
        this.running = running;
        this.nowNanos = nowNanos;
    }

    private String name() {
        return running.config().name();
    }
}
