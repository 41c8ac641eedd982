package io.headgate.systables;

import io.headgate.base.Json;
import io.headgate.sql.spi.SqlType;
import io.headgate.sql.spi.SystemTable.Request;
import io.headgate.telemetry.ColumnValue;
import io.headgate.telemetry.Relation;
import io.headgate.telemetry.StatusColumn;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives SQL system tables from a status relation, so that they have the same columns as {@code /status} without a
 * second definition.
 *
 * <ul>
 *   <li>A figure is a column of the same name, in lower case with underscores. So are the figures of an object inside
 *       the row, with its name in front.
 *   <li>Rows inside a row are a table of their own, with the keys of what they are in: endpoints say their pool.
 *   <li>Counts by words are a table, too: the keys, the word, and how often.
 * </ul>
 */
public final class RelationTables {
    private final List<SystemTableDefinition> tables = new ArrayList<>();

    /** A row, and the keys of what it is in. */
    private record Held<R>(SequencedMap<String, String> keys, R row) {}

    /** Produces rows when a table is queried. */
    @FunctionalInterface
    private interface Rows<R> {
        Stream<Held<R>> of(Request request);

        /** What is inside these rows. */
        default <P> Rows<P> inside(Function<Held<R>, Stream<Held<P>>> its) {
            return request -> of(request).flatMap(its);
        }
    }

    /** A column, and how a row gives it. */
    private record Cell<R>(SystemColumn column, Function<R, ? extends @Nullable Object> of) {}

    private RelationTables() {}

    /**
     * The table of a relation, and those of all relations inside it.
     *
     * @param name of the first one
     * @param comment what it is about
     * @param rows are looked at for each question
     */
    public static <R> List<SystemTableDefinition> of(
            String name, String comment, Relation<R> relation, Function<Request, List<R>> rows) {
        return streaming(name, comment, relation, request -> rows.apply(request).stream());
    }

    /** Like {@link #of}, for rows that need not fit in memory. */
    public static <R> List<SystemTableDefinition> streaming(
            String name, String comment, Relation<R> relation, Function<Request, Stream<R>> rows) {
        var made = new RelationTables();
        made.add(
                name,
                comment,
                relation,
                List.of(),
                request -> rows.apply(request).map(row -> new Held<>(new LinkedHashMap<>(), row)));
        return List.copyOf(made.tables);
    }

    /** @param keys that rows bring along, by their names */
    private <R> void add(String name, String comment, Relation<R> relation, List<String> keys, Rows<R> rows) {
        List<Cell<R>> cells = cells("", relation);
        List<String> own = cells.stream().map(cell -> cell.column.name()).toList();
        List<String> brought = keys.stream()
                .filter(key -> !own.contains(SystemColumn.named(key)))
                .toList();
        List<SystemColumn> columns = new ArrayList<>(keyColumns(brought));
        cells.forEach(cell -> columns.add(cell.column));
        tables.add(SystemTableDefinition.whole(
                name,
                comment,
                columns,
                request -> () -> rows.of(request)
                        .map(held -> {
                            List<@Nullable Object> line = new ArrayList<>(columns.size());
                            brought.forEach(key -> line.add(held.keys.get(key)));
                            cells.forEach(cell -> line.add(cell.of.apply(held.row)));
                            return line;
                        })
                        .iterator()));
        List<String> further = new ArrayList<>(keys);
        for (Relation.Label<R> label : relation.labels()) {
            if (!further.contains(label.name())) {
                further.add(label.name());
            }
        }
        addInside(
                name,
                /* isFirst= */ keys.isEmpty() && relation.labels().isEmpty(),
                relation,
                further,
                labelled(rows, relation));
    }

    private static <R> Rows<R> labelled(Rows<R> rows, Relation<R> relation) {
        return request -> rows.of(request).map(held -> {
            SequencedMap<String, String> keys = new LinkedHashMap<>(held.keys);
            relation.labels().forEach(label -> keys.put(label.name(), label.of().apply(held.row)));
            return new Held<>(keys, held.row);
        });
    }

    /** @param isFirst whether the names of lists in it say enough by themselves */
    private <R> void addInside(String name, boolean isFirst, Relation<R> relation, List<String> keys, Rows<R> rows) {
        for (StatusColumn<R> column : relation.inJson()) {
            switch (column.value()) {
                case ColumnValue.Rows<R, ?> its -> addRows(isFirst, column, its, keys, rows);
                case ColumnValue.Part<R, ?> part -> addPart(name, column, part, keys, rows);
                case ColumnValue.Counts<R>(var of, var _) ->
                    addCounts(name + "_" + SystemColumn.snake(column.name()), column.help(), keys, rows, of);
                default -> {}
            }
        }
    }

    private <R, P> void addRows(
            boolean isFirst, StatusColumn<R> column, ColumnValue.Rows<R, P> its, List<String> keys, Rows<R> rows) {
        String name = isFirst
                ? SystemColumn.snake(column.name())
                : plural(SystemColumn.snake(its.relation().name()));
        add(
                name,
                column.help(),
                its.relation(),
                keys,
                rows.inside(held -> its.of().apply(held.row).stream().map(row -> new Held<>(held.keys, row))));
    }

    private <R, P> void addPart(
            String name, StatusColumn<R> column, ColumnValue.Part<R, P> part, List<String> keys, Rows<R> rows) {
        addInside(
                name + "_" + SystemColumn.snake(column.name()),
                /* isFirst= */ false,
                part.relation(),
                keys,
                rows.inside(held -> {
                    P its = part.of().apply(held.row);
                    return its == null ? Stream.empty() : Stream.of(new Held<>(held.keys, its));
                }));
    }

    private <R> void addCounts(
            String name, String comment, List<String> keys, Rows<R> rows, Function<R, java.util.Map<String, Long>> of) {
        List<SystemColumn> columns = new ArrayList<>(keyColumns(keys));
        columns.add(new SystemColumn("what", SqlType.TEXT, "Name of the counted item."));
        columns.add(new SystemColumn("count", SqlType.BIGINT, "Number of occurrences."));
        tables.add(SystemTableDefinition.whole(
                name,
                comment,
                columns,
                request -> () -> rows.of(request)
                        .flatMap(held -> of.apply(held.row).entrySet().stream().map(each -> {
                            List<@Nullable Object> line = new ArrayList<>(columns.size());
                            keys.forEach(key -> line.add(held.keys.get(key)));
                            line.add(each.getKey());
                            line.add(each.getValue());
                            return line;
                        }))
                        .iterator()));
    }

    private static String plural(String noun) {
        return noun.endsWith("s") ? noun + "es" : noun + "s";
    }

    private static List<SystemColumn> keyColumns(List<String> keys) {
        return keys.stream()
                .map(key -> new SystemColumn(
                        SystemColumn.named(key), SqlType.TEXT, "The " + key + " that the row belongs to."))
                .toList();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Cells.

    private static <R> List<Cell<R>> cells(String before, Relation<R> relation) {
        List<Cell<R>> cells = new ArrayList<>();
        for (StatusColumn<R> column : relation.inJson()) {
            String name = before + SystemColumn.snake(column.name());
            if (column.value() instanceof ColumnValue.Part<R, ?> part) {
                cells.addAll(cellsInside(name + "_", column.help(), part));
            } else {
                Cell<R> cell = cell(SystemColumn.named(name), column);
                if (cell != null) {
                    cells.add(cell);
                }
            }
        }
        return cells;
    }

    /** @param help of the object inside the row, without which its figures may say little */
    private static <R, P> List<Cell<R>> cellsInside(String before, String help, ColumnValue.Part<R, P> part) {
        List<Cell<R>> cells = new ArrayList<>();
        for (Cell<P> cell : cells(before, part.relation())) {
            SystemColumn inside = cell.column;
            cells.add(new Cell<>(new SystemColumn(inside.name(), inside.type(), help + " " + inside.help()), row -> {
                P its = part.of().apply(row);
                return its == null ? null : cell.of.apply(its);
            }));
        }
        return cells;
    }

    /** Null for what is a table of its own. */
    private static <R> @Nullable Cell<R> cell(String name, StatusColumn<R> column) {
        return switch (column.value()) {
            case ColumnValue.Text<R>(var of, var _, var _) -> cell(name, SqlType.TEXT, column, of);
            case ColumnValue.Flag<R>(var of) -> cell(name, SqlType.BOOLEAN, column, of::test);
            case ColumnValue.Count<R>(var of, var _) -> cell(name, SqlType.BIGINT, column, of::applyAsLong);
            case ColumnValue.OptionalCount<R>(var of, var _) -> cell(name, SqlType.BIGINT, column, of);
            case ColumnValue.Decimal<R>(var of, var _) -> cell(name, SqlType.DOUBLE, column, of::applyAsDouble);
            case ColumnValue.Time<R>(var of) -> cell(name, SqlType.TIMESTAMPTZ, column, row -> moment(of.apply(row)));
            case ColumnValue.Items<R, ?>(var item, var of, var _) ->
                isPlain(item)
                        ? cell(name, SqlType.TEXT_ARRAY, column, row -> texts(of.apply(row)))
                        : cell(name, SqlType.JSON, column, row -> json(of.apply(row)));
            case ColumnValue.Fields<R>(var of) -> cell(name, SqlType.JSON, column, row -> json(of.apply(row)));
            case ColumnValue.Part<R, ?> _, ColumnValue.Rows<R, ?> _, ColumnValue.Counts<R> _ -> null;
            case ColumnValue.Distribution<R> _, ColumnValue.Words<R> _ ->
                throw new IllegalArgumentException(column.name() + " (expected: a column that JSON has)");
        };
    }

    private static <R> Cell<R> cell(
            String name, SqlType type, StatusColumn<R> column, Function<R, ? extends @Nullable Object> of) {
        return new Cell<>(new SystemColumn(name, type, column.help()), of);
    }

    private static boolean isPlain(Class<?> item) {
        return item == String.class || Number.class.isAssignableFrom(item);
    }

    static @Nullable Object moment(@Nullable Instant time) {
        return time == null ? null : time.truncatedTo(ChronoUnit.MICROS).atOffset(ZoneOffset.UTC);
    }

    private static @Nullable Object texts(@Nullable Collection<?> items) {
        return items == null ? null : items.stream().map(String::valueOf).toList();
    }

    private static @Nullable Object json(@Nullable Object value) {
        return value == null ? null : Json.line(value);
    }
}
