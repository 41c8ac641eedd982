package io.headgate.telemetry;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The schema of one kind of status row: a name and columns, from which JSON, text tables and metrics are derived. Rows
 * are live objects that are read only on demand. Immutable and thread-safe.
 *
 * @param <R> the objects that are rows
 */
public final class Relation<R> {
    private final String name;
    private final @Nullable String title;
    private final List<Label<R>> labels;
    private final Predicate<R> isScraped;
    private final List<StatusColumn<R>> columns;
    private final SequencedMap<String, StatusColumn<R>> byName = new LinkedHashMap<>();
    private final List<StatusColumn<R>> inJson;
    private final List<MetricSamples<R>> samples;
    private final boolean isMeasured;

    /** What tells one row from another: samples of its metrics have it, and so do the rows inside it. */
    public record Label<R>(String name, Function<R, String> of) {}

    private Relation(
            String name,
            @Nullable String title,
            List<Label<R>> labels,
            Predicate<R> isScraped,
            List<StatusColumn<R>> columns) {
        this.name = name;
        this.title = title;
        this.labels = List.copyOf(labels);
        this.isScraped = isScraped;
        this.columns = List.copyOf(columns);
        for (StatusColumn<R> column : columns) {
            if (byName.put(column.name(), column) != null) {
                throw new IllegalArgumentException(name + " has " + column.name() + " twice");
            }
        }
        inJson = this.columns.stream().filter(StatusColumn::isInJson).toList();
        samples = MetricSamples.of(this);
        isMeasured = !samples.isEmpty() || containsMeasuredRelation(this.columns);
    }

    private static <R> boolean containsMeasuredRelation(List<StatusColumn<R>> columns) {
        for (StatusColumn<R> column : columns) {
            if ((column.value() instanceof ColumnValue.Part<R, ?> part && part.relation().isMeasured)
                    || (column.value() instanceof ColumnValue.Rows<R, ?> rows && rows.relation().isMeasured)) {
                return true;
            }
        }
        return false;
    }

    /**
     * A relation without columns, to which {@link #with} adds them.
     *
     * @param name of one row, in the singular: generated clients name their type after it
     */
    public static <R> Relation<R> of(String name) {
        return new Relation<>(name, /* title= */ null, List.of(), _ -> true, List.of());
    }

    /** The same, with one more label on all samples of its metrics. */
    public Relation<R> labelled(String label, Function<R, String> of) {
        var all = new ArrayList<>(labels);
        all.add(new Label<>(label, of));
        return new Relation<>(name, title, all, isScraped, columns);
    }

    /** Returns the same relation with a heading, under which {@code headgate status} prints it as a table. */
    public Relation<R> titled(String heading) {
        return new Relation<>(name, heading, labels, isScraped, columns);
    }

    /** Returns the heading of its table in {@code headgate status}; empty if it has no table of its own. */
    public Optional<String> title() {
        return Optional.ofNullable(title);
    }

    /** The same, but scrapes have samples of these rows only. */
    public Relation<R> scraping(Predicate<R> rows) {
        return new Relation<>(name, title, labels, rows, columns);
    }

    /** The same, with more columns, in the order in which JSON and the table for people have them. */
    @SafeVarargs
    public final Relation<R> with(StatusColumn<R>... more) {
        var all = new ArrayList<>(columns);
        for (StatusColumn<R> column : more) {
            all.add(column);
        }
        return new Relation<>(name, title, labels, isScraped, all);
    }

    /** Returns the same relation with a list of further columns. */
    public Relation<R> withAll(List<StatusColumn<R>> more) {
        var all = new ArrayList<>(columns);
        all.addAll(more);
        return new Relation<>(name, title, labels, isScraped, all);
    }

    /** A row as maps and lists, for any JSON writer. */
    public Map<String, @Nullable Object> json(R row) {
        return new JsonRow<>(this, row);
    }

    public String name() {
        return name;
    }

    /** The columns that JSON has, in its order. */
    public List<StatusColumn<R>> inJson() {
        return inJson;
    }

    StatusColumn<R> column(String wanted) {
        StatusColumn<R> column = byName.get(wanted);
        if (column == null) {
            throw new IllegalArgumentException(
                    name + " has no column " + wanted + " (expected: one of " + byName.keySet() + ")");
        }
        return column;
    }

    /** The relation whose rows stand in a column. */
    Relation<?> inside(String column) {
        return switch (column(column).value()) {
            case ColumnValue.Part<R, ?>(var relation, var _) -> relation;
            case ColumnValue.Rows<R, ?>(var relation, var _) -> relation;
            default -> throw new IllegalArgumentException(name + "." + column + " has no rows");
        };
    }

    /** All metrics, those of relations inside this one included, in the order of the columns. */
    public List<MetricDescriptor> metrics() {
        var metrics = new LinkedHashSet<MetricDescriptor>();
        for (StatusColumn<R> column : columns) {
            column.inScrape().forEach(shown -> metrics.add(shown.metric(column.help(), labelNames())));
            switch (column.value()) {
                case ColumnValue.Part<R, ?>(var relation, var _) -> metrics.addAll(relation.metrics());
                case ColumnValue.Rows<R, ?>(var relation, var _) -> metrics.addAll(relation.metrics());
                default -> {}
            }
        }
        return List.copyOf(metrics);
    }

    /**
     * Tells the numbers that these rows, and those inside them, have for scrapes. Of a distribution only the count and
     * the sum are told, as Prometheus names them.
     */
    public void tell(List<R> rows, SampleListener listener) {
        MetricSamples.give(this, rows, new MetricSamples.Sink() {
            @Override
            public void value(MetricDescriptor metric, double value, MetricLabels labels) {
                listener.sample(metric.name(), metric.labels(), labels.values(), value);
            }

            @Override
            public void distribution(MetricDescriptor metric, Histogram histogram, MetricLabels labels) {
                List<String> values = labels.values();
                listener.sample(metric.name() + "_count", metric.labels(), values, (double) histogram.count());
                listener.sample(metric.name() + "_sum", metric.labels(), values, histogram.sum());
            }

            @Override
            public boolean takesText() {
                return false;
            }
        });
    }

    List<StatusColumn<R>> columns() {
        return columns;
    }

    public List<Label<R>> labels() {
        return labels;
    }

    List<String> labelNames() {
        return labels.stream().map(Label::name).toList();
    }

    /** Whether this relation, or one inside it, has a metric. */
    boolean isMeasured() {
        return isMeasured;
    }

    Predicate<R> isScraped() {
        return isScraped;
    }

    List<MetricSamples<R>> samples() {
        return samples;
    }
}
