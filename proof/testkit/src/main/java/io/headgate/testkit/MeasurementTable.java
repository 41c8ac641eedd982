package io.headgate.testkit;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A Markdown table with a column for each run of a test and a row for each metric. Confined to one thread. */
public final class MeasurementTable {
    private final List<String> headings = new ArrayList<>();
    private final Map<String, List<String>> rows = new LinkedHashMap<>();

    /** Begins the column that receives the following cells. */
    public void column(Object heading) {
        headings.add(heading.toString());
        rows.values().forEach(cells -> cells.add(""));
    }

    /** Sets a cell of the current column. Rows appear in the order of their first cells. */
    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency.
    public void add(String row, String format, Object... values) {
        rows.computeIfAbsent(row, _ -> new ArrayList<>(Collections.nCopies(headings.size(), "")))
                .set(headings.size() - 1, String.format(Locale.ROOT, format, values));
    }

    /** Prints the table to standard output, with the title above the names of the rows. */
    public void print(String title) {
        var text = new StringBuilder(line(title, headings));
        text.append("|---|").repeat("--:|", headings.size()).append('\n');
        rows.forEach((row, cells) -> text.append(line(row, cells)));
        System.out.println(text);
    }

    private static String line(String name, List<String> cells) {
        return "| " + name + " | " + String.join(" | ", cells) + " |\n";
    }
}
