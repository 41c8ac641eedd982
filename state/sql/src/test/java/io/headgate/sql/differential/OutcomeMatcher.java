package io.headgate.sql.differential;

import io.headgate.sql.differential.StatementOutcome.Failure;
import io.headgate.sql.differential.StatementOutcome.Success;
import io.headgate.sql.syntax.SqlLexer;
import io.headgate.sql.syntax.SqlToken;
import io.headgate.sql.type.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Decides whether Headgate's outcome is one that PostgreSQL could have given for a statement. */
final class OutcomeMatcher {
    private static final Pattern VOLATILE =
            Pattern.compile("(?i)\\b(random|gen_random_uuid|now|timeofday|version|pg_backend_pid"
                    + "|(clock|statement|transaction)_timestamp)\\s*\\("
                    + "|\\b(current_time|current_timestamp|localtime|localtimestamp)\\b|'now'");

    /** The aggregates whose last digits depend on the order of the rows if they add floats. */
    private static final Pattern SUMMING =
            Pattern.compile("(?i)\\b(sum|avg|corr|variance|(stddev|var_|covar_|regr_)\\w*)\\s*\\(");

    private static final Set<String> AFTER_ORDER = Set.of("limit", "offset", "fetch", "for");

    private final ScriptStep step;
    private final Function<ScriptStep, StatementOutcome> probe;

    /** Takes a function that runs a variant of the statement on PostgreSQL, without changing anything. */
    OutcomeMatcher(ScriptStep step, Function<ScriptStep, StatementOutcome> probe) {
        this.step = step;
        this.probe = probe;
    }

    boolean matches(StatementOutcome expected, StatementOutcome actual) {
        return switch (expected) {
            case Failure failure -> actual.failedWith(failure.state());
            case Success success ->
                actual instanceof Success other
                        && success.columns().equals(other.columns())
                        && success.tag().equals(other.tag())
                        && (success.rows().equals(other.rows())
                                || step.startsWith("explain")
                                || rowsMatch(success, other));
        };
    }

    private boolean rowsMatch(Success expected, Success actual) {
        List<String> rows = comparable(actual);
        if (rows.size() != expected.rows().size()) {
            return false;
        }
        boolean hasSameRows = sameMultiset(comparable(expected), rows);
        List<SqlToken> clauses = topLevelTokens();
        int order = IntStream.range(0, clauses.size())
                .filter(i -> clauses.get(i).is("order"))
                .findFirst()
                .orElse(-1);
        if (order < 0) {
            return hasSameRows
                    || (!step.startsWith("fetch")
                            && clauses.stream()
                                    .anyMatch(token -> token.is("limit") || token.is("offset") || token.is("fetch")));
        }
        int end = clauses.stream()
                .skip(order)
                .filter(token -> token.kind() == SqlToken.Kind.END
                        || AFTER_ORDER.stream().anyMatch(token::is))
                .findFirst()
                .orElseThrow()
                .start();
        if (breakingTies(end, expected, "ASC") instanceof Success ascending
                && breakingTies(end, expected, "DESC") instanceof Success descending) {
            List<List<String>> ties = ties(comparable(ascending), comparable(descending));
            List<String> expectedRows = comparable(expected);
            return IntStream.rangeClosed(0, ties.size() - rows.size())
                    .anyMatch(offset -> fits(rows, ties, offset) && fits(expectedRows, ties, offset));
        }
        return hasSameRows;
    }

    private List<SqlToken> topLevelTokens() {
        var tokens = new ArrayList<SqlToken>();
        int depth = 0;
        for (SqlToken token : SqlLexer.tokens(step.sql())) {
            depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
            if (depth == 0) {
                tokens.add(token);
            }
        }
        return tokens;
    }

    /** Runs the query up to the end of its {@code ORDER BY}, with all of its columns as further keys. */
    private StatementOutcome breakingTies(int end, Success expected, String direction) {
        String keys = IntStream.rangeClosed(1, expected.columns().size())
                .mapToObj(column -> ", " + column + " " + direction)
                .collect(Collectors.joining());
        return probe.apply(new ScriptStep(step.sql().substring(0, end) + keys));
    }

    /**
     * Returns, for each position, the rows that are tied there. Takes the rows with ties broken in opposite directions:
     * wherever both have had the same rows so far, a group of ties ends. If {@code DISTINCT ON} chooses among ties,
     * they never do again, and the remaining positions get an empty list, which allows any row.
     */
    private static List<List<String>> ties(List<String> ascending, List<String> descending) {
        var ties = new ArrayList<List<String>>();
        var balance = new HashMap<String, Integer>();
        for (int i = 0; i < Math.min(ascending.size(), descending.size()); i++) {
            tally(balance, ascending.get(i), descending.get(i));
            if (balance.isEmpty()) {
                List<String> group = ascending.subList(ties.size(), i + 1);
                ties.addAll(Collections.nCopies(group.size(), group));
            }
        }
        ties.addAll(Collections.nCopies(ascending.size() - ties.size(), List.of()));
        return ties;
    }

    /** Returns whether rows can follow so many skipped ones, each taking its own row from the ties at its position. */
    private static boolean fits(List<String> rows, List<List<String>> ties, int offset) {
        var unused = new IdentityHashMap<List<String>, List<String>>();
        for (int i = 0; i < rows.size(); i++) {
            List<String> group = ties.get(offset + i);
            if (!group.isEmpty()
                    && !unused.computeIfAbsent(group, _ -> new ArrayList<>(group))
                            .remove(rows.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static void tally(Map<String, Integer> balance, String added, String removed) {
        balance.merge(added, 1, Integer::sum);
        balance.merge(removed, -1, Integer::sum);
        balance.remove(added, 0);
        balance.remove(removed, 0);
    }

    private static boolean sameMultiset(List<String> left, List<String> right) {
        return left.stream().sorted().toList().equals(right.stream().sorted().toList());
    }

    /** Returns each row as one string. Of a statement with a volatile function, only the booleans are compared. */
    private List<String> comparable(Success result) {
        boolean isVolatile = VOLATILE.matcher(step.sql()).find();
        boolean isSumming = SUMMING.matcher(step.sql()).find();
        var rows = new ArrayList<String>();
        for (List<@Nullable String> row : result.rows()) {
            var text = new StringBuilder();
            for (int i = 0; i < row.size(); i++) {
                String value = row.get(i);
                int type = i < result.columns().size() ? result.columns().get(i).typeOid() : Types.TEXT.oid();
                if (value != null && (!isVolatile || type == Types.BOOL.oid())) {
                    text.append('=').append(isSumming ? approximate(value, type) : value);
                }
                text.append('\0');
            }
            rows.add(text.toString());
        }
        return rows;
    }

    private static String approximate(String value, int type) {
        if (type != Types.FLOAT4.oid() && type != Types.FLOAT8.oid()) {
            return value;
        }
        return String.format(Locale.ROOT, type == Types.FLOAT4.oid() ? "%.4e" : "%.10e", Double.parseDouble(value));
    }
}
