package io.headgate.telemetry;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The name, type, help text and label names of a Prometheus metric.
 *
 * @param name as it stands in a scrape, with the suffix that its type asks for
 * @param help one sentence or two, on one line
 * @param labels their names, in the order in which their values are given
 */
public record MetricDescriptor(String name, Type type, String help, List<String> labels) {
    private static final String COUNTER_SUFFIX = "_total";
    private static final String INFO_SUFFIX = "_info";

    /** What a metric is, as Prometheus has it. */
    public enum Type {
        COUNTER(COUNTER_SUFFIX),
        GAUGE(""),
        HISTOGRAM(""),
        SUMMARY(""),
        INFO(INFO_SUFFIX);

        private final String suffix;

        Type(String suffix) {
            this.suffix = suffix;
        }

        /** As written in documents and scrapes. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Refuses a name without the suffix of its type: scrapers that read OpenMetrics would not find the values. */
    public MetricDescriptor {
        if (!name.endsWith(type.suffix)) {
            throw new IllegalArgumentException(
                    name + " (expected: " + type.suffix + " at the end of a " + type.word() + ")");
        }
        labels = List.copyOf(labels);
    }

    /** The name without the suffix of its type, as OpenMetrics wants it before the values. */
    String baseName() {
        return name.substring(0, name.length() - type.suffix.length());
    }

    /** The metric's row in the table of docs/reference/metrics.md: name, type, labels, meaning. */
    public String documentRow() {
        return "| `" + name + "` | " + type.word() + " | "
                + labels.stream().map(label -> "`" + label + "`").collect(Collectors.joining(", ")) + " | " + help
                + " |\n";
    }
}
