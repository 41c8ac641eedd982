package io.headgate.telemetry;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/** Renders rows of text as a table with aligned columns. Confined to one thread. */
public final class TextTable {
    private static final String GAP = "  ";

    /** Where a column's cells stand. */
    public enum Align {
        LEFT,
        RIGHT
    }

    /** A column's head and side. */
    public record Column(String name, Align align) {
        public static Column text(String name) {
            return new Column(name, Align.LEFT);
        }

        public static Column number(String name) {
            return new Column(name, Align.RIGHT);
        }
    }

    private final List<Column> columns;
    private final List<List<String>> rows = new ArrayList<>();

    /** A table without rows. */
    public TextTable(Column... columns) {
        this.columns = List.of(columns);
    }

    /** Rows with the columns that all rows have: of one relation, or of several that are shown under the same heads. */
    public static TextTable of(List<RowCells> rows) {
        return of(rows, shown -> shown.only() == null);
    }

    /** Those of the rows that are of one kind, with the columns that this kind has. */
    public static TextTable of(List<RowCells> rows, RowFilter kind) {
        return of(rows.stream().filter(kind::has).toList(), shown -> shown.only() == null || kind.equals(shown.only()));
    }

    private static TextTable of(List<RowCells> rows, Predicate<ColumnOutput.InText> isShown) {
        if (rows.isEmpty()) {
            return new TextTable();
        }
        Map<Relation<?>, List<TextColumn>> shown = new LinkedHashMap<>();
        rows.forEach(row -> shown.computeIfAbsent(row.relation(), relation -> TextColumn.of(relation, isShown)));
        List<List<Column>> heads = shown.values().stream()
                .map(cells -> cells.stream().map(TextColumn::head).toList())
                .distinct()
                .toList();
        if (heads.size() != 1) {
            throw new IllegalArgumentException("heads of one table: " + heads + " (expected: the same for all rows)");
        }
        var table = new TextTable(heads.getFirst().toArray(Column[]::new));
        for (RowCells row : rows) {
            table.row(shown.getOrDefault(row.relation(), List.of()).stream()
                    .map(cell -> cell.words().apply(row))
                    .toArray(String[]::new));
        }
        return table;
    }

    /** Appends a row; one cell per column, whatever is in it. */
    public void row(String... cells) {
        if (cells.length != columns.size()) {
            throw new IllegalArgumentException(cells.length + " cells (expected: " + columns.size() + ")");
        }
        rows.add(Arrays.stream(cells).map(DisplayText::text).toList());
    }

    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /** The columns' heads and all rows, a line each, without spaces at their ends. */
    public String render() {
        var text = new StringBuilder();
        List<String> heads = columns.stream().map(Column::name).toList();
        int[] widths = new int[columns.size()];
        for (int i = 0; i < widths.length; i++) {
            widths[i] = heads.get(i).length();
            for (List<String> row : rows) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        append(text, heads, widths);
        rows.forEach(row -> append(text, row, widths));
        return text.toString();
    }

    /** A number with that many digits behind the point, as cells have it. */
    public static String decimal(double value, int digits) {
        return String.format(Locale.ROOT, "%." + digits + "f", value);
    }

    private void append(StringBuilder text, List<String> cells, int[] widths) {
        var line = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            String padding = " ".repeat(widths[i] - cells.get(i).length());
            line.append(i == 0 ? "" : GAP);
            switch (columns.get(i).align()) {
                case LEFT -> line.append(cells.get(i)).append(padding);
                case RIGHT -> line.append(padding).append(cells.get(i));
            }
        }
        text.append(line.toString().stripTrailing()).append('\n');
    }
}
