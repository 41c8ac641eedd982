package io.headgate.telemetry;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One metric and the columns of a relation that supply its samples. A scrape lists all samples of one metric before
 * those of the next, so the rows are traversed once per metric. No object is allocated per sample.
 */
record MetricSamples<R>(Relation<R> relation, MetricDescriptor metric, List<Source<R>> sources) {
    private static final double MILLIS_PER_SECOND = 1e3;

    /**
     * A column as one of the sources of a metric.
     *
     * @param writer looked up once: a choice by the column's type for each sample would cost as much as the sample
     */
    record Source<R>(
            Writer<R> writer, List<String> labels, @Nullable RowFilter only) {}

    /** Writes what a column has for a row: one sample, none, or several. */
    @FunctionalInterface
    private interface Writer<R> {
        /** @param labels all values are there but for the words by which a column counts */
        void write(Sink sink, R row, MetricLabels labels);
    }

    /** Where samples go. */
    interface Sink {
        /** One number. */
        void value(MetricDescriptor metric, double value, MetricLabels labels);

        void distribution(MetricDescriptor metric, Histogram histogram, MetricLabels labels);

        /** Whether the text of labels is enough, which is written once for all metrics of a row. */
        boolean takesText();
    }

    /** Gives the samples of these rows, and of the rows inside them: all of one metric before those of the next. */
    static <R> void give(Relation<R> relation, List<R> all, Sink sink) {
        if (all.isEmpty()) {
            return; // Most relations belong to features that a node does not use.
        }
        List<R> rows = all.stream().filter(relation.isScraped()).toList();
        var texts = new @Nullable String[relation.samples().isEmpty() ? 0 : rows.size()];
        relation.samples().forEach(each -> each.write(sink, rows, texts));
        for (StatusColumn<R> column : relation.columns()) {
            switch (column.value()) {
                case ColumnValue.Part<R, ?> part -> givePart(part, rows, sink);
                case ColumnValue.Rows<R, ?> inside -> giveRows(inside, rows, sink);
                default -> {}
            }
        }
    }

    private static <R, P> void givePart(ColumnValue.Part<R, P> part, List<R> rows, Sink sink) {
        if (part.relation().isMeasured()) {
            List<P> inside = new ArrayList<>();
            for (R row : rows) {
                P its = part.of().apply(row);
                if (its != null) {
                    inside.add(its);
                }
            }
            give(part.relation(), inside, sink);
        }
    }

    private static <R, P> void giveRows(ColumnValue.Rows<R, P> part, List<R> rows, Sink sink) {
        if (part.relation().isMeasured()) {
            List<P> inside = new ArrayList<>();
            rows.forEach(row -> inside.addAll(part.of().apply(row)));
            give(part.relation(), inside, sink);
        }
    }

    /** Those of a relation's own columns, in their order. */
    static <R> List<MetricSamples<R>> of(Relation<R> relation) {
        var samples = new LinkedHashMap<String, MetricSamples<R>>();
        for (StatusColumn<R> column : relation.columns()) {
            column.inScrape().forEach(appearance -> {
                MetricDescriptor metric = appearance.metric(column.help(), relation.labelNames());
                MetricSamples<R> its = samples.computeIfAbsent(
                        metric.name(), _ -> new MetricSamples<>(relation, metric, new ArrayList<>()));
                if (!its.metric.equals(metric)) {
                    throw new IllegalArgumentException(metric + " (expected: as elsewhere, " + its.metric + ")");
                }
                check(column, appearance);
                its.sources.add(new Source<>(writer(column, its.metric), appearance.values(), appearance.only()));
            });
        }
        return List.copyOf(samples.values());
    }

    /** Each label of a metric's own has a value; the last one's may be the words by which a column counts. */
    private static <R> void check(StatusColumn<R> column, ColumnOutput.InScrape appearance) {
        int values = appearance.values().size() + (column.value() instanceof ColumnValue.Counts<R> ? 1 : 0);
        if (values != appearance.labels().size()) {
            throw new IllegalArgumentException(appearance.name() + ": " + values + " values in " + column.name()
                    + " (expected: one for each of " + appearance.labels() + ")");
        }
    }

    /**
     * Writes all samples. Counts are exact up to 2^53, as both formats have them.
     *
     * @param texts of each row's labels, or null: filled by the first metric that has no other labels than the relation
     */
    private void write(Sink sink, List<R> rows, @Nullable String[] texts) {
        var labels = new MetricLabels(metric.labels());
        boolean isShared =
                sink.takesText() && metric.labels().size() == relation.labels().size();
        for (int i = 0; i < texts.length; i++) {
            R row = rows.get(i);
            String text = isShared ? texts[i] : null;
            if (text != null) {
                labels.setText(text);
            } else {
                for (int j = 0; j < relation.labels().size(); j++) {
                    labels.set(j, relation.labels().get(j).of().apply(row));
                }
                texts[i] = isShared ? labels.text() : texts[i];
            }
            write(sink, row, labels);
        }
    }

    private void write(Sink sink, R row, MetricLabels labels) {
        for (Source<R> source : sources) {
            if (has(source.only, row)) {
                for (int i = 0; i < source.labels.size(); i++) {
                    labels.set(relation.labels().size() + i, source.labels.get(i));
                }
                source.writer.write(sink, row, labels);
            }
        }
    }

    private boolean has(@Nullable RowFilter only, R row) {
        return only == null
                || (relation.column(only.column()).value() instanceof ColumnValue.Text<R>(var of, var _, var _)
                        && only.words().contains(of.apply(row)));
    }

    private static <R> Writer<R> writer(StatusColumn<R> column, MetricDescriptor metric) {
        return switch (column.value()) {
            case ColumnValue.Flag<R>(var of) -> (sink, row, labels) -> sink.value(metric, of.test(row) ? 1 : 0, labels);
            case ColumnValue.Count<R>(var of, var _) ->
                (sink, row, labels) -> sink.value(metric, (double) of.applyAsLong(row), labels);
            case ColumnValue.OptionalCount<R>(var of, var _) ->
                (sink, row, labels) -> {
                    Long count = of.apply(row);
                    if (count != null) {
                        sink.value(metric, count, labels);
                    }
                };
            case ColumnValue.Decimal<R>(var of, var unit) ->
                (sink, row, labels) -> sink.value(metric, unit.scraped(of.applyAsDouble(row)), labels);
            case ColumnValue.Time<R>(var of) ->
                (sink, row, labels) -> {
                    Instant time = of.apply(row);
                    if (time != null) {
                        sink.value(metric, time.toEpochMilli() / MILLIS_PER_SECOND, labels);
                    }
                };
            case ColumnValue.Counts<R>(var of, var _) ->
                (sink, row, labels) -> of.apply(row).forEach((word, count) -> {
                    labels.setLast(word);
                    sink.value(metric, count, labels);
                });
            case ColumnValue.Distribution<R>(var of) ->
                (sink, row, labels) -> sink.distribution(metric, of.apply(row), labels);
            case ColumnValue.Text<R> _,
                    ColumnValue.Part<R, ?> _,
                    ColumnValue.Rows<R, ?> _,
                    ColumnValue.Items<R, ?> _,
                    ColumnValue.Fields<R> _,
                    ColumnValue.Words<R> _ ->
                throw new IllegalArgumentException(column.name() + " (expected: numbers, for " + metric.name() + ")");
        };
    }
}
