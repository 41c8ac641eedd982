package io.headgate.systables;

import io.headgate.base.Json;
import io.headgate.sql.spi.SqlType;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes system table rows between nodes as JSON lines: one line of column names, then one line per row.
 * Columns are matched by name, so nodes of different releases interoperate; a column that the peer lacks is null.
 */
final class TableRowCodec {
    /** Nothing follows: without it the answer was cut short. */
    static final String END = "{}";

    private static final String PROBLEM = "{\"problem\":";

    private TableRowCodec() {}

    private record Problem(String problem) {}

    /** Instead of {@link #END}: there is more, and it cannot be told. */
    static String problem(String why) {
        return Json.line(new Problem(why));
    }

    /** What {@link #problem} says; null if the line is something else. */
    static @Nullable String problemIn(String line) {
        return line.startsWith(PROBLEM)
                ? Json.read(line.getBytes(StandardCharsets.UTF_8), Problem.class)
                        .problem()
                : null;
    }

    /** @param table the table's name; only this header line begins with a brace */
    record Head(String table, List<String> columns) {
        static boolean isHead(String line) {
            return line.startsWith("{");
        }

        static Head read(String line) {
            return Json.read(line.getBytes(StandardCharsets.UTF_8), Head.class);
        }
    }

    static void write(SystemTableDefinition table, Iterable<List<@Nullable Object>> rows, Writer out)
            throws IOException {
        out.write(Json.line(new Head(
                table.name(), table.told().stream().map(SystemColumn::name).toList())));
        out.write('\n');
        for (List<@Nullable Object> row : rows) {
            List<@Nullable Object> cells = new ArrayList<>(row.size());
            row.forEach(cell -> cells.add(sent(cell)));
            out.write(Json.line(cells));
            out.write('\n');
        }
    }

    /** A value as JSON has it. */
    static @Nullable Object sent(@Nullable Object cell) {
        return cell instanceof OffsetDateTime time ? time.toString() : cell;
    }

    /** What a node has sent of one table. */
    record Sent(List<String> columns, List<String> rows) {
        /** Its rows, with these columns. */
        Iterable<List<@Nullable Object>> as(List<SystemColumn> wanted) {
            int[] places = wanted.stream()
                    .mapToInt(column -> columns.indexOf(column.name()))
                    .toArray();
            return () -> rows.stream()
                    .map(line -> {
                        List<?> sent = Json.read(line.getBytes(StandardCharsets.UTF_8), List.class);
                        List<@Nullable Object> row = new ArrayList<>(places.length);
                        for (int i = 0; i < places.length; i++) {
                            row.add(
                                    places[i] < 0 || places[i] >= sent.size()
                                            ? null
                                            : value(
                                                    sent.get(places[i]),
                                                    wanted.get(i).type()));
                        }
                        return row;
                    })
                    .iterator();
        }
    }

    /** Null for what is of another type: the other node means something else by that name. */
    static @Nullable Object value(@Nullable Object sent, SqlType type) {
        return switch (type) {
            case BIGINT -> sent instanceof Number number ? (Object) number.longValue() : null;
            // Infinities come as texts.
            case DOUBLE ->
                sent instanceof Number number
                        ? (Object) number.doubleValue()
                        : sent instanceof String text ? (Object) decimal(text) : null;
            case BOOLEAN -> sent instanceof Boolean ? sent : null;
            case TIMESTAMPTZ -> sent instanceof String text ? time(text) : null;
            case TEXT_ARRAY ->
                sent instanceof List<?> items
                        ? items.stream().map(String::valueOf).toList()
                        : null;
            case TEXT, JSON -> sent instanceof String ? sent : null;
            default -> throw new IllegalArgumentException(type + " (expected: a type that tables of ours have)");
        };
    }

    private static @Nullable Double decimal(String text) {
        return Map.of("NaN", Double.NaN, "Infinity", Double.POSITIVE_INFINITY, "-Infinity", Double.NEGATIVE_INFINITY)
                .get(text);
    }

    private static @Nullable OffsetDateTime time(String text) {
        try {
            return OffsetDateTime.parse(text);
        } catch (DateTimeParseException _) {
            return null;
        }
    }
}
