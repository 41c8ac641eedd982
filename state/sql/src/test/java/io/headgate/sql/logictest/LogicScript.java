package io.headgate.sql.logictest;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.SqlResult;
import io.headgate.sql.session.SqlStatement;
import io.headgate.sql.session.TestDatabase;
import java.io.IOException;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a script of SQLite's sqllogictest: statements that succeed or fail, and queries with the rows that every
 * database should give. Where a script names engines, it is PostgreSQL. A statement that the engine says it does not
 * support is skipped, with all that needs it.
 */
final class LogicScript {
    /** Where SQLite, which the scripts come from, does something that PostgreSQL does not. */
    private static final Set<SqlState> REJECTED_BY_POSTGRES = Set.of(
            SqlState.DATATYPE_MISMATCH,
            SqlState.DUPLICATE_COLUMN,
            SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
            SqlState.DIVISION_BY_ZERO,
            SqlState.INVALID_TEXT_REPRESENTATION,
            SqlState.NUMERIC_VALUE_OUT_OF_RANGE);

    /** The same, for errors that are too common to be recognized by their SQLSTATE. */
    private static final Set<String> POSTGRES_MESSAGES =
            Set.of("operator does not exist: + text", "multiple assignments to same column \"x\"");

    /** PostgreSQL can write to simple views, and does not divide an average as an integer. */
    private static final Set<String> ANSWERED_OTHERWISE = Set.of(
            "DELETE FROM view1 WHERE x>0",
            "UPDATE view1 SET x=2",
            "SELECT ALL ( NULLIF ( + 53, + + COUNT ( * ) * + AVG ( DISTINCT + + 80 ) ) ) / + - 71 * + NULLIF ( - 78, - 27 )");

    private final TestDatabase.Client client;
    private final List<String> lines;
    private int at;
    private int hashThreshold = 8;
    private int passed;

    /** Whether a statement was skipped, so that tables may hold something else than they should. */
    private boolean isOff;

    /** By reason, how many. */
    private final Map<String, Integer> skipped = new TreeMap<>();

    private final List<String> failures = new ArrayList<>();

    private LogicScript(TestDatabase.Client client, List<String> lines) {
        this.client = client;
        this.lines = lines;
    }

    /** @param failures each with its line */
    record Outcome(int passed, Map<String, Integer> skipped, List<String> failures) {}

    static Outcome run(Path script) throws IOException {
        try (var database = new TestDatabase()) {
            return run(database.client(), Files.readAllLines(script));
        }
    }

    static Outcome run(TestDatabase.Client client, List<String> lines) {
        var test = new LogicScript(client, lines);
        test.run();
        return new Outcome(test.passed, test.skipped, test.failures);
    }

    private void run() {
        boolean isSkipped = false;
        while (at < lines.size()) {
            String line = lines.get(at).strip();
            String[] words = line.split("\\s+", -1);
            switch (words[0]) {
                case "", "#" -> at++;
                case "halt" -> {
                    if (!isSkipped) {
                        return;
                    }
                    isSkipped = false;
                    at++;
                }
                case "hash-threshold" -> {
                    hashThreshold = Integer.parseInt(words[1]);
                    at++;
                }
                case "skipif" -> {
                    isSkipped |= words[1].equals("postgresql");
                    at++;
                }
                case "onlyif" -> {
                    isSkipped |= !words[1].equals("postgresql");
                    at++;
                }
                case "statement", "query" -> {
                    int began = ++at;
                    List<String> record = record();
                    if (isSkipped) {
                        skip("for another engine");
                    } else if (words[0].equals("statement")) {
                        statement(began, String.join("\n", record), words[1].equals("ok"));
                    } else {
                        query(began, record, words[1], words.length > 2 ? words[2] : "nosort");
                    }
                    isSkipped = false;
                }
                default -> at++;
            }
        }
    }

    private List<String> record() {
        int from = at;
        while (at < lines.size() && !lines.get(at).isBlank()) {
            at++;
        }
        return lines.subList(from, at);
    }

    private void skip(String reason) {
        skipped.merge(reason, 1, Integer::sum);
    }

    private void statement(int line, String sql, boolean isOk) {
        try {
            client.run(sql);
            if (isOk) {
                passed++;
            } else if (ANSWERED_OTHERWISE.contains(sql)) {
                skip("PostgreSQL answers otherwise too");
            } else {
                failures.add(line + ": should fail: " + sql);
            }
        } catch (SqlException rejected) {
            if (!isOk) {
                passed++;
            } else {
                int before = failures.size();
                rejected(line, sql, rejected);
                isOff = failures.size() == before;
            }
        }
    }

    private void rejected(int line, String sql, SqlException rejected) {
        boolean isOfSqlite = rejected.state() == SqlState.SYNTAX_ERROR
                && (sql.contains("IN ()")
                        || sql.contains("INSERT OR REPLACE")
                        || sql.startsWith("REPLACE")
                        || sql.startsWith("REINDEX"));
        if (rejected.state() == SqlState.FEATURE_NOT_SUPPORTED) {
            skip(String.valueOf(rejected.getMessage()));
        } else if (isOfSqlite
                || REJECTED_BY_POSTGRES.contains(rejected.state())
                || POSTGRES_MESSAGES.contains(rejected.getMessage())) {
            skip("PostgreSQL rejects it too: " + rejected.state());
        } else {
            failures.add(line + ": " + rejected.state() + " " + rejected.getMessage() + ": " + sql);
        }
    }

    private void query(int line, List<String> record, String types, String order) {
        int divider = record.indexOf("----");
        String sql = String.join("\n", divider < 0 ? record : record.subList(0, divider));
        List<String> expected = divider < 0 ? List.of() : record.subList(divider + 1, record.size());
        try {
            List<String> values = values(sql, types, order);
            boolean isHashed = hashThreshold > 0 && values.size() > hashThreshold;
            List<String> given = isHashed || String.join("", expected).contains(" values hashing to ")
                    ? List.of(values.size() + " values hashing to " + hash(values))
                    : values;
            if (given.equals(expected)) {
                passed++;
            } else if (ANSWERED_OTHERWISE.contains(sql)) {
                skip("PostgreSQL answers otherwise too");
            } else if (isOff) {
                skip("after a statement that was skipped");
            } else {
                failures.add(
                        line + ": " + sql + " gives " + shortened(given) + " (expected: " + shortened(expected) + ")");
            }
        } catch (SqlException rejected) {
            rejected(line, sql, rejected);
        }
    }

    private static String shortened(List<String> values) {
        String text = values.toString();
        return text.length() > 200 ? text.substring(0, 200) + "..." : text;
    }

    private List<String> values(String sql, String types, String order) {
        SqlStatement statement = client.session().prepare(sql, List.of());
        var rows = new ArrayList<List<String>>();
        try (SqlResult result = statement.execute(List.of())) {
            while (result.next()) {
                var row = new ArrayList<String>();
                for (int i = 0; i < types.length(); i++) {
                    Object value = result.value(i);
                    boolean isPlain = value == null || value instanceof Boolean || value instanceof Number;
                    row.add(shown(isPlain ? value : client.text(result, i), types.charAt(i)));
                }
                rows.add(row);
            }
        }
        if (order.equals("rowsort")) {
            rows.sort((a, b) -> {
                for (int i = 0; i < a.size(); i++) {
                    int compared = a.get(i).compareTo(b.get(i));
                    if (compared != 0) {
                        return compared;
                    }
                }
                return 0;
            });
        }
        var values = new ArrayList<String>();
        rows.forEach(values::addAll);
        if (order.equals("valuesort")) {
            Collections.sort(values);
        }
        return values;
    }

    private static String shown(@Nullable Object value, char type) {
        Function<Object, String> number = it -> new java.math.BigDecimal(it.toString())
                .setScale(type == 'R' ? 3 : 0, type == 'R' ? RoundingMode.HALF_EVEN : RoundingMode.DOWN)
                .toPlainString();
        if (value == null) {
            return "NULL";
        }
        if (value instanceof Boolean truth) {
            return truth ? "1" : "0";
        }
        if (type != 'T' && value instanceof Number) {
            return number.apply(value);
        }
        String text = value.toString();
        if (type != 'T') {
            // SQLite takes such a text for 0, and prints it so.
            return text.matches("-?[0-9]+(\\.[0-9]+)?") ? number.apply(text) : number.apply(0);
        }
        return text.isEmpty() ? "(empty)" : text.replaceAll("[^ -~]", "@");
    }

    private static String hash(List<String> values) {
        try {
            MessageDigest md5 = MessageDigest.getInstance("MD5");
            values.forEach(value -> md5.update((value + "\n").getBytes(StandardCharsets.UTF_8)));
            return HexFormat.of().formatHex(md5.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has MD5", e);
        }
    }
}
