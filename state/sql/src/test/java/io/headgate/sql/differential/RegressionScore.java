package io.headgate.sql.differential;

import io.headgate.sql.differential.StatementComparison.Agreement;
import io.headgate.sql.differential.StatementOutcome.Success;
import java.io.IOException;
import java.util.HashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures the share of PostgreSQL's regression statements that Headgate answers.
 *
 * <p>A statement is eligible if it succeeds in PostgreSQL, and uses no {@code EXPLAIN}, inheritance, rule, geometry,
 * user-defined function or type, nor an object made with one. A separate database runs every statement without undoing
 * any, so a query whose table or rows Headgate has rejected counts as not answered. Confined to one thread.
 */
final class RegressionScore implements AutoCloseable {
    private static final String GEOMETRY = "(point|lseg|box|path|polygon|circle|line)\\b";
    private static final String DEFINITIONS = "function|procedure|aggregate|type|domain|operator|cast|rule|trigger";
    private static final Pattern EXCLUDED = Pattern.compile("^(explain|do)\\b|\\binherits?\\b"
            + "|^(create|alter|drop) (or replace )?(" + DEFINITIONS + ")\\b"
            + "|::" + GEOMETRY + "|\\b" + GEOMETRY + " ?['(]|^create .*table .*\\w " + GEOMETRY);
    private static final Pattern CREATED =
            Pattern.compile("create (?:\\w+ )*?(table|view|index|" + DEFINITIONS + ") (?:if not exists )?(\\w+)");

    /** The existing table that a rule, trigger or child table changes. */
    private static final Pattern AFFECTED =
            Pattern.compile("^create (?:or replace )?(?:rule .*? to|trigger .*? on) (\\w+)|\\binherits ?\\( ?(\\w+)");

    /** Words in the places of relations, functions and types, so that a column with the same name does not count. */
    private static final Pattern REFERENCE =
            Pattern.compile("(?:\\b(?:from|join|into|update|table|view|index|on|only|copy|truncate|analyze|vacuum"
                    + "|exists) |::)(?=(\\w+))" + "|\\b(\\w+) ?\\(|\\b(\\w{5,})\\b");

    private final PostgresDatabase unchanged = new PostgresDatabase();
    private final Set<String> excludedObjects = new HashSet<>();
    private int eligible;
    private int answered;

    RegressionScore() throws IOException {}

    void reconnect() throws IOException {
        unchanged.reconnect();
    }

    /** Counts a statement, and returns whether it is eligible. */
    boolean count(StatementComparison comparison) {
        ScriptStep step = comparison.step();
        StatementOutcome outcome = unchanged.session().run(step);
        if (!(outcome instanceof Success) || isExcluded(step)) {
            return false;
        }
        eligible++;
        // The two PostgreSQL databases differ only by what Headgate has rejected.
        var matcher = new OutcomeMatcher(step, _ -> new StatementOutcome.Failure("", ""));
        if (comparison.agreement() == Agreement.SAME && matcher.matches(outcome, comparison.postgres())) {
            answered++;
        }
        return true;
    }

    private boolean isExcluded(ScriptStep step) {
        String sql =
                step.sql().replaceAll("'[^']*'", "''").replaceAll("\\s+", " ").toLowerCase(Locale.ROOT);
        Matcher created = CREATED.matcher(sql);
        boolean creates = created.lookingAt();
        if (creates) {
            excludedObjects.remove(created.group(2));
        }
        boolean isExcluded =
                EXCLUDED.matcher(sql).find() || names(REFERENCE, sql).anyMatch(excludedObjects::contains);
        if (isExcluded && creates) {
            excludedObjects.add(created.group(2));
            names(AFFECTED, sql).forEach(excludedObjects::add);
        } else if (step.startsWith("drop")) {
            names(REFERENCE, sql).forEach(excludedObjects::remove);
        }
        return isExcluded;
    }

    private static Stream<String> names(Pattern pattern, String sql) {
        return pattern.matcher(sql)
                .results()
                .flatMap(match -> IntStream.rangeClosed(1, match.groupCount()).mapToObj(match::group))
                .filter(Objects::nonNull);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "answered: %d of %d eligible statements (%.1f%%)",
                answered,
                eligible,
                100.0 * answered / eligible);
    }

    @Override
    public void close() throws IOException {
        unchanged.close();
    }
}
