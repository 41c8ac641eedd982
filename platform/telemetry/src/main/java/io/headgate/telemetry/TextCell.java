package io.headgate.telemetry;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** How a table for people shows a column: its head, and the words for a row. */
record TextCell(TextTable.Column head, Function<Cells, String> words) {
    /** Those of a relation's columns that are shown, in their order. */
    static <R> List<TextCell> of(Relation<R> relation, Predicate<Appearance.InText> isShown) {
        return relation.columns().stream()
                .flatMap(column -> column.inText().filter(isShown).map(shown -> of(column, shown)))
                .toList();
    }

    private static <R> TextCell of(Column<R> column, Appearance.InText shown) {
        String name = column.name();
        return switch (column.value()) {
            case Value.Text<R> _ -> left(shown, row -> row.text(name));
            case Value.Items<R, ?> _ -> left(shown, row -> String.join(" ", row.texts(name)));
            case Value.Flag<R> _ -> left(shown, row -> row.flag(name) ? "yes" : "no");
            case Value.Time<R> _ -> left(shown, row -> row.text(name));
            case Value.Counts<R> _ -> left(shown, row -> happened(row, name));
            case Value.Count<R>(var _, var unit) -> right(shown, unit, row -> count(unit, row.count(name)));
            case Value.OptionalCount<R>(var _, var unit) ->
                right(shown, unit, row -> row.has(name) ? count(unit, row.count(name)) : "");
            case Value.Decimal<R>(var _, var unit) ->
                right(shown, unit, row -> row.decimal(name) == 0 ? "" : TextTable.decimal(row.decimal(name), 1));
            case Value.Words<R>(var of, var align) -> new TextCell(new TextTable.Column(shown.heading(), align), of);
            case Value.Distribution<R> _, Value.Fields<R> _, Value.Part<R, ?> _, Value.Rows<R, ?> _ ->
                throw new IllegalArgumentException(name + " (expected: what fits into a cell)");
        };
    }

    private static TextCell left(Appearance.InText shown, Function<Cells, String> words) {
        return new TextCell(TextTable.Column.text(shown.heading()), orElse(shown.ifEmpty(), words));
    }

    private static TextCell right(Appearance.InText shown, Unit unit, Function<Cells, String> words) {
        return new TextCell(TextTable.Column.number(unit.heading(shown.heading())), orElse(shown.ifEmpty(), words));
    }

    private static Function<Cells, String> orElse(String ifEmpty, Function<Cells, String> words) {
        return row -> {
            String its = words.apply(row);
            return its.isEmpty() ? ifEmpty : its;
        };
    }

    private static String count(Unit unit, long count) {
        return Long.toString(unit == Unit.BYTES ? count >> 10 : count);
    }

    /** Such as {@code idle 2, reset 1}. */
    private static String happened(Cells row, String column) {
        return row.counts(column).entrySet().stream()
                .filter(each -> each.getValue() > 0)
                .map(each -> each.getKey() + " " + each.getValue())
                .collect(Collectors.joining(", "));
    }
}
