package io.headgate.bench.harness;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A text table of benchmark results. The first {@code labels} columns are left-aligned text; the others are
 * right-aligned numbers.
 */
public record ResultTable(int labels, List<String> header, List<List<String>> rows) {
    public ResultTable {
        header = List.copyOf(header);
        rows = rows.stream().map(List::copyOf).toList();
        for (var row : rows) {
            if (row.size() != header.size()) {
                throw new IllegalArgumentException("row: " + row + " (expected: " + header.size() + " cells)");
            }
        }
    }

    String plain() {
        return padded(lines()).stream()
                .map(line -> String.join("  ", line).stripTrailing() + "\n")
                .collect(Collectors.joining());
    }

    String markdown() {
        var rule = IntStream.range(0, header.size())
                .mapToObj(column -> column < labels ? "---" : "--:")
                .toList();
        var lines = new ArrayList<>(lines());
        lines.add(1, rule);
        return padded(lines).stream()
                .map(line -> "| " + String.join(" | ", line) + " |\n")
                .collect(Collectors.joining());
    }

    private List<List<String>> lines() {
        var lines = new ArrayList<List<String>>();
        lines.add(header);
        lines.addAll(rows);
        return lines;
    }

    private List<List<String>> padded(List<List<String>> lines) {
        return lines.stream()
                .map(line -> IntStream.range(0, line.size())
                        .mapToObj(column -> pad(line.get(column), width(lines, column), column < labels))
                        .toList())
                .toList();
    }

    private static int width(List<List<String>> lines, int column) {
        return lines.stream().mapToInt(line -> line.get(column).length()).max().orElse(0);
    }

    private static String pad(String cell, int width, boolean left) {
        var blanks = " ".repeat(width - cell.length());
        return left ? cell + blanks : blanks + cell;
    }
}
