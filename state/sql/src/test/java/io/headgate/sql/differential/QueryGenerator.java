package io.headgate.sql.differential;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates queries and changes over the small tables of {@link #SETUP}. Their results do not depend on the plan: no
 * expression can fail, and a limit or a window frame comes with an order that leaves only identical rows tied. An
 * instance generates one statement.
 */
final class QueryGenerator {
    /** Every relation has the columns id, n and m, which are integers, and s, which is a string. */
    static final List<String> SETUP = List.of(
            "CREATE TABLE a (id int PRIMARY KEY, n int, m int, s text)",
            "CREATE TABLE b (id bigint PRIMARY KEY, n int NOT NULL, m smallint, s varchar(10))",
            "CREATE TABLE c (id int, n bigint, m int, s text)",
            "CREATE TABLE d (id int, n int, m int, s text, PRIMARY KEY (n, id))",
            "CREATE TABLE e (id int PRIMARY KEY, n int, m int, s text)",
            "CREATE INDEX ON a (n)",
            "CREATE INDEX ON a (s, m DESC)",
            "CREATE INDEX ON b (n, m NULLS FIRST)",
            "CREATE INDEX ON b (m) WHERE n > 1",
            "CREATE INDEX ON d (m)",
            "CREATE INDEX ON d (lower(s))",
            "INSERT INTO a SELECT i, nullif(i % 5, 3), nullif(i * 7 % 4 - 1, 2), (ARRAY['a', 'b', '', 'Ab'])[i % 5]"
                    + " FROM generate_series(1, 9) i",
            "INSERT INTO b SELECT i * 2, i % 4, nullif(i % 6, 1), (ARRAY['b', 'ab', 'c'])[i % 4]"
                    + " FROM generate_series(0, 7) i",
            "INSERT INTO c VALUES (1, 1, 1, 'a'), (1, 1, 1, 'a'), (NULL, NULL, NULL, NULL),"
                    + " (3, -1, 2, 'b'), (4, 2, NULL, 'B')",
            "INSERT INTO d SELECT i / 3, i % 3, nullif(i % 11, 4), nullif(chr(97 + i % 4), 'd')"
                    + " FROM generate_series(0, 29) i",
            "ANALYZE a, b, d");

    private static final List<String> COLUMNS = List.of("id", "n", "m", "s");
    private static final String COLUMN_LIST = " (id, n, m, s)";

    /** Relations in one statement, beyond which it gets no further joins or subqueries. That bounds its rows. */
    private static final int MAX_RELATIONS = 4;

    private final Dice dice;
    private final List<String> tables = new ArrayList<>(List.of("a", "b", "c", "d", "a", "b", "e"));
    private int relations;

    QueryGenerator(Dice dice) {
        this.dice = dice;
    }

    String query() {
        if (!dice.oneIn(6)) {
            return query(List.of());
        }
        String definition = dice.oneIn(3)
                ? "RECURSIVE w" + COLUMN_LIST + " AS (SELECT 0, n::int, m::int, s::text FROM " + table() + " UNION "
                        + dice.pick("", "ALL ")
                        + "SELECT w.id + 1, c.m, w.n, w.s FROM w JOIN c ON c.n = w.n WHERE w.id < 2)"
                : "w" + COLUMN_LIST + " AS " + dice.pick("", "MATERIALIZED ", "NOT MATERIALIZED ") + "("
                        + query(List.of()) + ")";
        tables.addAll(Collections.nCopies(tables.size(), "w"));
        return "WITH " + definition + " " + query(List.of());
    }

    /** Returns a change, and queries that read its table through each index, in a block that is rolled back. */
    List<String> change() {
        String table = dice.pick("a", "c", "d");
        List<String> own = List.of("t");
        String statement = switch (dice.below(8)) {
            case 0 -> "DELETE FROM " + table + " t WHERE " + predicate(own, 2);
            case 1 ->
                "UPDATE " + table + " t SET m = " + integer(own, 2) + ", s = " + string(own, 1) + " WHERE "
                        + predicate(own, 2);
            case 2 ->
                "DELETE FROM " + table + " t USING b u WHERE " + equality("t", "u") + " AND "
                        + predicate(List.of("t", "u"), 1);
            case 3 -> "INSERT INTO c AS t " + query(List.of());
            case 4 ->
                "UPDATE " + table + " t SET m = u.m, s = u.s FROM b u WHERE t.n = u.id AND "
                        + predicate(List.of("t", "u"), 1);
            case 5 -> "UPDATE " + table + " t SET id = t.id + 100 WHERE " + predicate(own, 2);
            case 6 ->
                "WITH gone AS (DELETE FROM " + table + " u WHERE " + predicate(List.of("u"), 1)
                        + " RETURNING *) INSERT INTO c AS t SELECT * FROM gone g WHERE " + predicate(List.of("g"), 2);
            default ->
                "INSERT INTO a AS t SELECT * FROM b u WHERE " + predicate(List.of("u"), 1) + " ON CONFLICT (id) DO "
                        + (dice.oneIn(3)
                                ? "NOTHING"
                                : "UPDATE SET n = " + integer(List.of("t", "excluded"), 1) + " WHERE "
                                        + predicate(List.of("t", "excluded"), 1));
        };
        return List.of(
                "BEGIN",
                statement + dice.sometimes(2, () -> " RETURNING t.*"),
                "SELECT * FROM c UNION ALL SELECT * FROM a UNION ALL SELECT * FROM d",
                "SELECT * FROM a WHERE n = 1 UNION ALL SELECT * FROM a WHERE s = 'a'"
                        + " UNION ALL SELECT * FROM d WHERE m = 1",
                "ROLLBACK");
    }

    /** Takes the aliases of the enclosing queries that this one may refer to. */
    private String query(List<String> outer) {
        String body = select(outer);
        if (hasRoom() && dice.oneIn(7)) {
            body = "(" + body + ") " + dice.pick("UNION", "INTERSECT", "EXCEPT") + dice.pick(" ", " ALL ") + "("
                    + select(outer) + ")";
        } else if (body.startsWith("SELECT DISTINCT ON")) {
            return body;
        }
        if (!dice.oneIn(3)) {
            return body;
        }
        return body + " ORDER BY " + order(List.of("1", "2", "3", "4"))
                + dice.sometimes(2, () -> " LIMIT " + dice.below(6))
                + dice.sometimes(4, () -> " OFFSET " + dice.below(4));
    }

    private String select(List<String> outer) {
        var own = new ArrayList<String>();
        String from = " FROM " + from(outer, own);
        List<String> scope = concat(own, outer);
        String source = from + (dice.oneIn(4) ? "" : " WHERE " + predicate(scope, 2));
        String values = integer(scope, 1) + ", " + integer(scope, 1) + ", ";
        return switch (dice.below(9)) {
            case 0, 1 -> "SELECT " + dice.pick(own) + ".*" + source;
            case 2, 3 -> "SELECT " + values + integer(scope, 2) + ", " + string(scope, 1) + source;
            case 4 -> "SELECT DISTINCT " + values + column(own) + ", " + string(scope, 1) + source;
            case 5 ->
                "SELECT DISTINCT ON (1) " + column(own) + ", " + values + string(scope, 1) + source + " ORDER BY 1, "
                        + order(List.of("2", "3", "4"));
            case 6 -> "SELECT " + column(own) + ", " + windows(own) + ", " + string(scope, 0) + source;
            default -> grouped(own, source);
        };
    }

    private String grouped(List<String> own, String source) {
        String key = column(own);
        String name = dice.pick(own) + ".s";
        String aggregates = ", " + aggregate(own) + ", " + aggregate(own) + ", ";
        String select = switch (dice.below(5)) {
            case 0 -> "count(*)" + aggregates + "min(" + name + ")" + source;
            case 1, 2 -> key + aggregates + "max(" + name + ")" + source + " GROUP BY " + key;
            case 3 -> key + aggregates + name + source + " GROUP BY " + name + ", " + key;
            default ->
                key + aggregates + name + source + " GROUP BY " + dice.pick("ROLLUP", "CUBE", "GROUPING SETS") + " ("
                        + key + ", " + name + ")";
        };
        return "SELECT " + select
                + dice.sometimes(
                        3,
                        () -> " HAVING " + aggregate(own) + comparator()
                                + (dice.oneIn(3)
                                        ? "(SELECT count(*) FROM c h WHERE h.n < max(" + key + "))"
                                        : constant()));
    }

    private String aggregate(List<String> own) {
        if (dice.oneIn(4)) {
            return "count(*)";
        }
        return dice.pick("sum", "count", "min", "max") + "(" + dice.sometimes(5, () -> "DISTINCT ") + column(own) + ")"
                + dice.sometimes(6, () -> " FILTER (WHERE " + column(own) + comparator() + constant() + ")");
    }

    /** Returns two calls. Only the first tells identical rows apart, so their order cannot show. */
    private String windows(List<String> own) {
        String all = order(own.stream()
                .flatMap(alias -> COLUMNS.stream().map(name -> alias + "." + name))
                .toList());
        String byRow = dice.pick(
                "row_number()",
                "ntile(3)",
                "lag(%s)",
                "lead(%s, 2)",
                "first_value(%s)",
                "nth_value(%s, 2)",
                "sum(%s)",
                "min(%s)");
        String byPeers = dice.pick("rank()", "dense_rank()", "count(%s)", "sum(%s)", "max(%s)");
        String call = byRow.replace("%s", column(own));
        String window = over(own, all, "ROWS");
        if (call.contains("_value") && window.contains("BETWEEN 1 FOLLOWING")) {
            // Such a frame lacks the current row, so both exclude the same rows. With TIES, PostgreSQL 15 returns null
            // if the frame begins with a peer, although an aggregate over the same frame finds the later rows.
            window = window.replace("EXCLUDE TIES", "EXCLUDE GROUP");
        }
        return call + window + ", " + byPeers.replace("%s", column(own))
                + over(own, order(List.of(column(own))), dice.pick("RANGE", "GROUPS"));
    }

    private String over(List<String> own, String order, String mode) {
        return " OVER (" + dice.sometimes(2, () -> "PARTITION BY " + column(own) + " ") + "ORDER BY " + order
                + dice.sometimes(
                        2,
                        () -> " " + mode + " BETWEEN "
                                + dice.pick("UNBOUNDED PRECEDING", "2 PRECEDING", "CURRENT ROW", "1 FOLLOWING")
                                + " AND "
                                + dice.pick("UNBOUNDED FOLLOWING", "1 FOLLOWING", "CURRENT ROW", "1 PRECEDING")
                                + dice.sometimes(3, () -> " EXCLUDE " + dice.pick("CURRENT ROW", "GROUP", "TIES")))
                + ")";
    }

    private String order(List<String> keys) {
        var rotated = new ArrayList<>(keys);
        Collections.rotate(rotated, -dice.below(keys.size()));
        return rotated.stream()
                .map(key -> key + dice.pick("", "", " DESC", " NULLS FIRST", " DESC NULLS LAST"))
                .collect(Collectors.joining(", "));
    }

    /** Returns a join tree, and adds its aliases to {@code own}. */
    private String from(List<String> outer, List<String> own) {
        String tree = relation(outer, own);
        while (hasRoom() && dice.oneIn(2)) {
            List<String> left = List.copyOf(own);
            String type = dice.pick("INNER", "LEFT", "LEFT", "RIGHT", "FULL", "CROSS");
            boolean isLateral = !type.equals("RIGHT") && !type.equals("FULL") && dice.oneIn(4);
            var right = new ArrayList<String>();
            String operand = isLateral
                    ? "LATERAL " + derived(concat(left, outer), right)
                    : dice.oneIn(5) ? nestedJoin(outer, right) : relation(outer, right);
            own.addAll(right);
            tree += " " + type + " JOIN " + operand;
            if (!type.equals("CROSS")) {
                // PostgreSQL needs an equality for a full join.
                tree += " ON "
                        + (!type.equals("FULL") && dice.oneIn(4)
                                ? predicate(concat(own, outer), 1)
                                : equality(dice.pick(left), dice.pick(right))
                                        + dice.sometimes(3, () -> " AND " + predicate(own, 0)));
            }
        }
        return tree;
    }

    private String nestedJoin(List<String> outer, List<String> own) {
        return "(" + relation(outer, own) + dice.pick(" JOIN ", " LEFT JOIN ", " FULL JOIN ") + relation(outer, own)
                + " ON " + equality(own.getFirst(), own.getLast()) + ")";
    }

    private String relation(List<String> outer, List<String> own) {
        if (dice.oneIn(8)) {
            return computed(outer) + " " + alias(own) + COLUMN_LIST;
        }
        return hasRoom() && dice.oneIn(5) ? derived(outer, own) : table() + " " + alias(own);
    }

    /** Returns a relation that is not a plain table or query. */
    private String computed(List<String> outer) {
        String value = outer.isEmpty() ? constant() : column(outer);
        return switch (dice.below(5)) {
            case 0 -> "(VALUES (1, " + value + ", 2, 'a'), (2, NULL, " + constant() + ", NULL))";
            case 1 -> "(SELECT 1, " + value + ", " + constant() + ", 'b'::text)";
            case 2 -> "ROWS FROM (generate_series(1, 3), unnest(ARRAY[" + value + ", 2]), abs(-1), lower('A'))";
            case 3 -> "(SELECT generate_series(1, n), n, " + value + ", s FROM c)";
            default ->
                "(SELECT id, n, x.m, y.s FROM c x " + dice.pick("", "LEFT ", "RIGHT ", "FULL ")
                        + "JOIN a y USING (id, n))";
        };
    }

    private String derived(List<String> outer, List<String> own) {
        return "(" + query(outer) + ") " + alias(own) + COLUMN_LIST;
    }

    private String table() {
        return dice.pick(tables);
    }

    private String alias(List<String> own) {
        relations++;
        own.add("r" + relations);
        return own.getLast();
    }

    private boolean hasRoom() {
        return relations < MAX_RELATIONS;
    }

    private String equality(String left, String right) {
        return dice.oneIn(6) ? left + ".s = " + right + ".s" : column(List.of(left)) + " = " + column(List.of(right));
    }

    private String predicate(List<String> scope, int depth) {
        return switch (dice.below(depth == 0 ? 8 : hasRoom() ? 19 : 13)) {
            case 0, 1 -> column(scope) + comparator() + constant();
            case 2 -> equality(dice.pick(scope), dice.pick(scope));
            case 3 -> dice.pick(scope) + "." + dice.pick(COLUMNS) + dice.pick(" IS NULL", " IS NOT NULL");
            case 4 ->
                column(scope) + dice.pick(" IN (", " NOT IN (") + constant() + ", " + constant() + ", "
                        + integer(scope, 0) + ")";
            case 5 ->
                column(scope) + dice.pick(" BETWEEN ", " NOT BETWEEN ") + constant() + " AND "
                        + dice.pick("3", "2.5", "5000000000");
            case 6 ->
                string(scope, depth)
                        + (dice.oneIn(3)
                                ? " LIKE " + dice.pick("'a%'", "'%b'", "'_'")
                                : comparator() + string(scope, 0));
            case 7 ->
                "(" + column(scope) + ", " + column(scope) + ")" + comparator() + "(" + constant() + ", "
                        + integer(scope, 0) + ")";
            case 8, 9 -> "(" + predicate(scope, depth - 1) + " AND " + predicate(scope, depth - 1) + ")";
            case 10 -> "(" + predicate(scope, depth - 1) + " OR " + predicate(scope, depth - 1) + ")";
            case 11 ->
                "(" + predicate(scope, depth - 1) + ")"
                        + dice.pick(" = false", " IS NOT TRUE", " IS NULL", " IS NOT FALSE");
            case 12 ->
                integer(scope, depth)
                        + (dice.oneIn(3) ? dice.pick(" IS DISTINCT FROM ", " IS NOT DISTINCT FROM ") : comparator())
                        + integer(scope, depth - 1);
            case 13, 14 ->
                dice.pick("EXISTS (", "NOT EXISTS (") + (dice.oneIn(3) ? query(scope) : subquery(scope, this::column))
                        + ")";
            case 15 -> integer(scope, 0) + dice.pick(" IN (", " NOT IN (") + subquery(scope, this::column) + ")";
            case 16 ->
                "(" + column(scope) + ", " + column(scope) + ")" + dice.pick(" IN (", " NOT IN (")
                        + subquery(scope, own -> column(own) + ", " + integer(own, 0)) + ")";
            case 17 ->
                column(scope) + comparator() + dice.pick("ANY", "ALL") + " (ARRAY(" + subquery(scope, this::column)
                        + "))";
            default ->
                integer(scope, 0) + comparator() + dice.pick("ANY (", "ALL (") + subquery(scope, this::column) + ")";
        };
    }

    private String subquery(List<String> outer, Function<List<String>, String> target) {
        var own = new ArrayList<String>();
        String from = relation(outer, own);
        String correlation = dice.oneIn(3) ? "true" : equality(own.getFirst(), dice.pick(outer));
        return "SELECT " + target.apply(own) + " FROM " + from + " WHERE " + correlation
                + dice.sometimes(2, () -> " AND " + predicate(concat(own, outer), 1));
    }

    private String integer(List<String> scope, int depth) {
        return switch (dice.below(depth == 0 ? 4 : hasRoom() ? 11 : 9)) {
            case 0, 1, 2 -> column(scope);
            case 3 -> constant();
            case 4 -> "(" + integer(scope, depth - 1) + dice.pick(" + ", " - ") + integer(scope, depth - 1) + ")";
            case 5 -> "(" + integer(scope, depth - 1) + " % 3)";
            case 6 ->
                dice.pick("coalesce(", "nullif(", "greatest(") + integer(scope, depth - 1) + ", " + integer(scope, 0)
                        + ")";
            case 7 ->
                "CASE WHEN " + predicate(scope, depth - 1) + " THEN " + integer(scope, 0)
                        + dice.sometimes(2, () -> " ELSE " + integer(scope, 0)) + " END";
            case 8 -> "length(" + string(scope, depth - 1) + ")";
            case 9 -> "(" + subquery(scope, this::column) + " ORDER BY " + order(List.of("1")) + " LIMIT 1)";
            default -> "(" + subquery(scope, this::aggregate) + ")";
        };
    }

    private String string(List<String> scope, int depth) {
        return switch (dice.below(depth == 0 ? 3 : 6)) {
            case 0, 1 -> dice.pick(scope) + ".s";
            case 2 -> dice.pick("'a'", "'b'", "''", "'ab'") + "::text";
            case 3 -> "lower(" + dice.pick(scope) + ".s)";
            case 4 -> "(" + string(scope, 0) + " || " + string(scope, 0) + ")";
            default -> "coalesce(" + string(scope, 0) + ", 'z')";
        };
    }

    private String column(List<String> scope) {
        return dice.pick(scope) + "." + dice.pick("id", "n", "m");
    }

    private String constant() {
        return dice.pick("1", "0", "2", "3", "4", "8", "(-1)", "NULL::int");
    }

    private String comparator() {
        return dice.pick(" = ", " = ", " < ", " <= ", " > ", " >= ", " <> ");
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
