package io.headgate.telemetry;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An output in which a status column appears, such as a text table or a Prometheus metric. By default a column appears
 * only in JSON. Immutable.
 */
public sealed interface ColumnOutput {
    /** In the table for people, under this heading; the unit is added to it. */
    static InText shown(String heading) {
        return new InText(heading, "-", /* only= */ null);
    }

    /** In scrapes, as a value that rises and falls. The column's help is the metric's. */
    static InScrape gauge(String metric) {
        return metric(MetricDescriptor.Type.GAUGE, metric);
    }

    /** In scrapes, as a value that rises only. The column's help is the metric's. */
    static InScrape counter(String metric) {
        return metric(MetricDescriptor.Type.COUNTER, metric);
    }

    /** In scrapes, as a metric of another type. */
    static InScrape metric(MetricDescriptor.Type type, String metric) {
        return new InScrape(type, metric, /* help= */ null, List.of(), List.of(), /* only= */ null);
    }

    /** Not in JSON. */
    static NotInJson notInJson() {
        return new NotInJson();
    }

    /**
     * In the table for people.
     *
     * @param ifEmpty what stands there instead of nothing
     * @param only rows of this kind have it; null: all have
     */
    record InText(String heading, String ifEmpty, @Nullable RowFilter only) implements ColumnOutput {
        /** With other words than {@code -} where there is nothing to show. */
        public InText ifEmpty(String words) {
            return new InText(heading, words, only);
        }

        /** Only in tables of rows of this kind. */
        public InText of(RowFilter kind) {
            return new InText(heading, ifEmpty, kind);
        }
    }

    /**
     * In scrapes.
     *
     * @param help null: the column's
     * @param labels names of those that the metric has besides the relation's
     * @param values of these labels; the last one may be missing if the column counts by words, which take its place
     * @param only rows of this kind have it; null: all have
     */
    record InScrape(
            MetricDescriptor.Type type,
            String name,
            @Nullable String help,
            List<String> labels,
            List<String> values,
            @Nullable RowFilter only)
            implements ColumnOutput {
        public InScrape {
            labels = List.copyOf(labels);
            values = List.copyOf(values);
        }

        /** With a help of its own: the metric says more than the column. */
        public InScrape saying(String its) {
            return new InScrape(type, name, its, labels, values, only);
        }

        /** With labels besides the relation's. Counts by words need one: the word is its value. */
        public InScrape by(String... names) {
            return new InScrape(type, name, help, List.of(names), values, only);
        }

        /** With these values of its own labels: so several columns can share one metric. */
        public InScrape as(String... its) {
            return new InScrape(type, name, help, labels, List.of(its), only);
        }

        /** Only for rows of this kind. */
        public InScrape of(RowFilter kind) {
            return new InScrape(type, name, help, labels, values, kind);
        }

        MetricDescriptor metric(String columnsHelp, List<String> relationsLabels) {
            var all = new ArrayList<>(relationsLabels);
            all.addAll(labels);
            return new MetricDescriptor(name, type, help == null ? columnsHelp : help, all);
        }
    }

    /** Kept out of JSON: what is made of other columns, or is of use to scrapes only. */
    record NotInJson() implements ColumnOutput {}
}
