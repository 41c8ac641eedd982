package io.headgate.tracing.node;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.counts;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.items;
import static io.headgate.telemetry.StatusColumn.optionalText;

import io.headgate.telemetry.Relation;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The status of a node's export of spans.
 *
 * @param collector null if the environment disables tracing
 */
public record TracingRow(
        @Nullable String collector,
        long exportedSpans,
        Map<String, Long> droppedSpans,
        long queuedSpans,
        long failedRequests,
        @Nullable String problem,
        List<String> warnings) {
    public static final Relation<TracingRow> RELATION = Relation.<TracingRow>of("tracing")
            .titled("TRACING")
            .with(
                    optionalText(
                            "collector",
                            "URL of the collector; null if the environment disables tracing.",
                            TracingRow::collector,
                            shown("COLLECTOR")),
                    count(
                            "exportedSpans",
                            "Spans that the collector has accepted.",
                            TracingRow::exportedSpans,
                            shown("EXPORTED"),
                            counter("headgate_tracing_exported_spans_total")),
                    count("dropped", "Spans that were dropped, for any cause.", TracingRow::dropped, shown("DROPPED")),
                    counts(
                            "droppedSpans",
                            "Spans that were dropped, by cause: queue-full, rejected or undelivered.",
                            TracingRow::droppedSpans,
                            counter("headgate_tracing_dropped_spans_total").by("cause")),
                    count(
                            "queuedSpans",
                            "Spans that wait for an export request.",
                            TracingRow::queuedSpans,
                            shown("QUEUED"),
                            gauge("headgate_tracing_queued_spans")),
                    count(
                            "failedRequests",
                            "Export requests that have failed, including those that were retried.",
                            TracingRow::failedRequests,
                            counter("headgate_tracing_failed_requests_total")),
                    flag(
                            "isFailing",
                            "Whether the export has a problem.",
                            row -> row.problem() != null,
                            gauge("headgate_tracing_failing")
                                    .saying("1 while the export of spans has a problem, otherwise 0.")),
                    optionalText(
                            "problem", "Why spans do not reach the collector.", TracingRow::problem, shown("PROBLEM")),
                    items(
                            "warnings",
                            "OTEL_* variables that are ignored, or that disable tracing.",
                            String.class,
                            TracingRow::warnings));

    private long dropped() {
        return droppedSpans.values().stream().mapToLong(Long::longValue).sum();
    }
}
