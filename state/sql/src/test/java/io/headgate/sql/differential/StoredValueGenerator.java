package io.headgate.sql.differential;

import static io.headgate.sql.differential.EdgeCases.sqlName;

import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates queries over a table of edge cases for each type. They check that index keys, filters on encoded rows and
 * hash tables agree with the comparison operators, also between two different types. Immutable.
 */
final class StoredValueGenerator {
    /** Types that are compared with each other. No implicit cast among them fails for an edge case. */
    private static final List<List<DataType>> FAMILIES = Stream.of(
                    "int4 int2 int8 numeric float8 float4",
                    "text varchar bpchar name",
                    "date timestamp timestamptz",
                    "time timetz",
                    "interval",
                    "bool",
                    "bytea",
                    "uuid",
                    "jsonb",
                    "_int4",
                    "_text")
            .map(names -> Stream.of(names.split(" "))
                    .map(name -> Types.byName(name).orElseThrow())
                    .toList())
            .toList();

    private final EdgeCases edgeCases = new EdgeCases();

    /** Creates the tables. Each has every value twice, in three differently indexed columns. */
    List<String> setup() {
        var statements = new ArrayList<String>();
        for (DataType type : FAMILIES.stream().flatMap(List::stream).toList()) {
            List<String> values = edgeCases.of(type);
            String rows = IntStream.range(0, values.size())
                    .mapToObj(i -> ", (" + (i + 1) + ", " + values.get(i) + ")")
                    .collect(Collectors.joining());
            statements.add("CREATE TABLE %s (id int PRIMARY KEY, plain %s, up %<s, down %<s)"
                    .formatted(table(type), sqlName(type)));
            statements.add("CREATE INDEX ON %s (up)".formatted(table(type)));
            statements.add("CREATE INDEX ON %s (down DESC, id)".formatted(table(type)));
            String source = "(VALUES (0, NULL)%s) v (i, x), generate_series(1, 2) n".formatted(rows);
            statements.add("INSERT INTO %s SELECT 2 * i + n, x, x, x FROM %s".formatted(table(type), source));
        }
        return statements;
    }

    private static String table(DataType type) {
        return "stored_" + type.name();
    }

    String query(Dice dice) {
        List<DataType> family = FAMILIES.get(dice.oneIn(2) ? dice.below(FAMILIES.size()) : dice.below(3));
        String table = table(dice.pick(family));
        String other = table(dice.pick(family));
        String column = dice.pick("plain", "up", "down");
        String otherColumn = dice.pick("plain", "up", "down");
        Supplier<String> value = () -> edgeCases.pick(dice.pick(family), dice);
        Supplier<String> comparator = () -> dice.pick(" = ", " < ", " <= ", " > ", " >= ", " <> ");
        String condition = switch (dice.below(5)) {
            case 0, 1 -> column + comparator.get() + value.get();
            case 2 -> value.get() + comparator.get() + column + " AND " + column + comparator.get() + value.get();
            case 3 -> column + " = " + value.get() + " OR " + column + " = " + value.get();
            default -> column + dice.pick(" IS NULL", " IS NOT NULL");
        };
        String source = " FROM " + table + " t WHERE " + condition;
        return switch (dice.below(7)) {
            case 0, 1 -> "SELECT id, " + column + source;
            case 2 ->
                "SELECT id" + source + " ORDER BY " + column
                        + dice.pick("", " DESC", " NULLS FIRST", " DESC NULLS LAST") + " LIMIT " + (1 + dice.below(9));
            case 3 -> "SELECT min(id), count(*), count(DISTINCT plain)" + source + " GROUP BY " + column;
            case 4 ->
                "SELECT t.id, u.id FROM (SELECT *" + source + ") t " + dice.pick("", "LEFT ") + "JOIN " + other
                        + " u ON t." + column + " = u." + otherColumn;
            case 5 ->
                "SELECT id FROM " + table + " WHERE " + column + dice.pick(" IN", " NOT IN") + " (SELECT " + otherColumn
                        + " FROM " + other + " WHERE id % 3 = 0 AND plain IS NOT NULL)";
            default ->
                "SELECT t.id, u.id FROM " + table + " t JOIN " + other + " u ON t." + column + comparator.get() + "u."
                        + otherColumn + " WHERE u.id = " + (1 + dice.below(30));
        };
    }
}
