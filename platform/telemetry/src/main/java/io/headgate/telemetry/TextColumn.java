package io.headgate.telemetry;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The heading of one status column in a text table, and the function that formats its cells. */
record TextColumn(TextTable.Column head, Function<RowCells, String> words) {
    /** Those of a relation's columns that are shown, in their order. */
    static <R> List<TextColumn> of(Relation<R> relation, Predicate<ColumnOutput.InText> isShown) {
        return relation.columns().stream()
                .flatMap(column -> column.inText().filter(isShown).map(shown -> of(column, shown)))
                .toList();
    }

    private static <R> TextColumn of(StatusColumn<R> column, ColumnOutput.InText shown) {
        String name = column.name();
        return switch (column.value()) {
            case ColumnValue.Text<R> _ -> left(shown, row -> row.text(name));
            case ColumnValue.Items<R, ?> _ -> left(shown, row -> String.join(" ", row.texts(name)));
            case ColumnValue.Flag<R> _ -> left(shown, row -> row.flag(name) ? "yes" : "no");
            case ColumnValue.Time<R> _ -> left(shown, row -> row.text(name));
            case ColumnValue.Counts<R> _ -> left(shown, row -> happened(row, name));
            case ColumnValue.Count<R>(var _, var unit) -> right(shown, unit, row -> count(unit, row.count(name)));
            case ColumnValue.OptionalCount<R>(var _, var unit) ->
                right(shown, unit, row -> row.has(name) ? count(unit, row.count(name)) : "");
            case ColumnValue.Decimal<R>(var _, var unit) -> right(shown, unit, row -> decimal(unit, row.decimal(name)));
            case ColumnValue.Words<R>(var of, var align) ->
                new TextColumn(new TextTable.Column(shown.heading(), align), of);
            case ColumnValue.Distribution<R> _,
                    ColumnValue.Fields<R> _,
                    ColumnValue.Part<R, ?> _,
                    ColumnValue.Rows<R, ?> _ ->
                throw new IllegalArgumentException(name + " (expected: what fits into a cell)");
        };
    }

    private static TextColumn left(ColumnOutput.InText shown, Function<RowCells, String> words) {
        return new TextColumn(TextTable.Column.text(shown.heading()), orElse(shown.ifEmpty(), words));
    }

    private static TextColumn right(ColumnOutput.InText shown, ColumnUnit unit, Function<RowCells, String> words) {
        return new TextColumn(TextTable.Column.number(unit.heading(shown.heading())), orElse(shown.ifEmpty(), words));
    }

    private static Function<RowCells, String> orElse(String ifEmpty, Function<RowCells, String> words) {
        return row -> {
            String its = words.apply(row);
            return its.isEmpty() ? ifEmpty : its;
        };
    }

    private static String count(ColumnUnit unit, long count) {
        return Long.toString(unit == ColumnUnit.BYTES ? count >> 10 : count);
    }

    /** A small value without a unit gets more digits, so that a rate of one a minute is not shown as 0.0. */
    private static String decimal(ColumnUnit unit, double value) {
        return value == 0 ? "" : TextTable.decimal(value, unit == ColumnUnit.NONE && Math.abs(value) < 0.1 ? 4 : 1);
    }

    /** Such as {@code idle 2, reset 1}. */
    private static String happened(RowCells row, String column) {
        return row.counts(column).entrySet().stream()
                .filter(each -> each.getValue() > 0)
                .map(each -> each.getKey() + " " + each.getValue())
                .collect(Collectors.joining(", "));
    }
}
