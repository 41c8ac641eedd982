package io.headgate.node.status;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.optionalText;
import static io.headgate.telemetry.StatusColumn.text;

import io.headgate.telemetry.Relation;
import org.jspecify.annotations.Nullable;

/** The status of one file or syslog server that access logs are written to. */
public record AccessLogDestinationRow(
        String destination,
        long lines,
        long droppedLines,
        @Nullable String problem) {
    public static final Relation<AccessLogDestinationRow> RELATION = Relation.<AccessLogDestinationRow>of(
                    "accessLogDestination")
            .titled("ACCESS LOGS")
            .labelled("destination", AccessLogDestinationRow::destination)
            .with(
                    text(
                            "destination",
                            "The file, - for standard output, or syslog: and an address.",
                            AccessLogDestinationRow::destination,
                            shown("DESTINATION")),
                    count(
                            "lines",
                            "Access log lines that were written to the destination.",
                            AccessLogDestinationRow::lines,
                            shown("LINES"),
                            counter("headgate_access_log_destination_lines_total")),
                    count(
                            "droppedLines",
                            "Access log lines that were dropped because the destination was too slow or failed.",
                            AccessLogDestinationRow::droppedLines,
                            shown("DROPPED"),
                            counter("headgate_access_log_destination_dropped_lines_total")),
                    optionalText(
                            "problem",
                            "The latest failure; null if there is none, or if writes succeed again.",
                            AccessLogDestinationRow::problem,
                            shown("PROBLEM")));
}
