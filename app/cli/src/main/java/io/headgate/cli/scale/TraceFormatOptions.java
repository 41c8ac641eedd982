package io.headgate.cli.scale;

import io.headgate.autoscale.trace.TraceHints;
import io.headgate.autoscale.trace.TraceReader;
import io.headgate.cli.CommandError;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that override the detected format of a trace. */
final class TraceFormatOptions {
    /** The decimal separator. */
    enum Decimal {
        POINT('.'),
        COMMA(',');

        private final char mark;

        Decimal(char mark) {
            this.mark = mark;
        }
    }

    @Option(
            names = "--time-column",
            paramLabel = "COLUMN",
            description = "Heading or number of the time column. Repeat it for a date and a time of day.")
    private List<String> timeColumns = new ArrayList<>();

    @Option(
            names = "--value-column",
            paramLabel = "COLUMN",
            description = "Heading or number of a column with load; repeatable (default: all with numbers).")
    private List<String> valueColumns = new ArrayList<>();

    @Option(
            names = "--service-column",
            paramLabel = "COLUMN",
            description = "Heading or number of a column that names the services, a label in JSON, or none; repeatable"
                    + " (default: all with text).")
    private List<String> serviceColumns = new ArrayList<>();

    @Option(
            names = "--decimal",
            paramLabel = "MARK",
            description = "Decimal separator: point or comma. Needed only if the numbers are ambiguous.")
    private @Nullable Decimal decimal;

    @Option(
            names = "--date-order",
            paramLabel = "ORDER",
            description = "Order of day, month and year: dmy, mdy or ymd. Needed only if the dates are ambiguous.")
    private TraceHints.@Nullable DateOrder dateOrder;

    @Option(
            names = "--time-format",
            paramLabel = "FORMAT",
            description = "Meaning of times such as 2026011514: unix or compact. Needed only if they are ambiguous.")
    private TraceHints.@Nullable TimeFormat timeFormat;

    @Option(
            names = "--time-zone",
            paramLabel = "ZONE",
            description = "Zone of times that have none, such as Europe/Berlin or +02:00 (default: UTC).")
    private @Nullable String zone;

    @Option(
            names = "--duplicates",
            paramLabel = "RULE",
            description = "Combine rows with the same service and time: sum or max (default: sum, with a warning).")
    private TraceHints.@Nullable Duplicates duplicates;

    /** Returns a reader that prints to standard error how it has interpreted each file. */
    TraceReader reader(CommandSpec spec) {
        try {
            var hints = new TraceHints(
                    decimal == null ? null : decimal.mark,
                    dateOrder,
                    timeFormat,
                    zone == null ? null : ZoneId.of(zone),
                    timeColumns,
                    valueColumns,
                    serviceColumns,
                    duplicates);
            return new TraceReader(hints, line -> CommandError.say(spec, line));
        } catch (DateTimeException e) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--time-zone: " + zone + " (expected: a zone such as Europe/Berlin or UTC, or an offset: +02:00)",
                    e);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }
}
