package io.headgate.sql.value.regex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.SqlLocale;
import io.headgate.sql.value.TestValueContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the cost and the limits of regular expressions. The differential tests cover their results. */
class SqlRegexTest {
    private static final int LENGTH = 5_000;

    /** Cancels after a number of checks. The matcher checks at least once for each character that it reads. */
    private static final class Budget extends TestValueContext {
        private int checks;

        Budget(int checks) {
            this.checks = checks;
        }

        @Override
        public void checkCancelled() {
            if (--checks < 0) {
                throw new SqlException(SqlState.QUERY_CANCELED, "cancelled");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"(a|a*b)*", "((a*)*)*c|(a)", "(a+?)*", "(a*)(a*)(a*)$", "((?=a*$)(?<!b.*)a)*", "(a|aa|a*b){0,3}"
            })
    void matchingWithoutBackReferencesReadsTheTextAFewTimes(String pattern) {
        SqlRegexMatcher matcher = compile(pattern).matcher("a".repeat(LENGTH), new Budget(20 * LENGTH));
        assertThat(matcher.find(0)).isTrue();
        assertThat(matcher.group(matcher.groupCount())).isNotNull();
    }

    @Test
    void backtrackingCanBeCancelled() {
        SqlRegexMatcher matcher = compile("(a*)(a*)(a*)\\1\\2\\3b").matcher("a".repeat(301) + "b", new Budget(100_000));
        assertFails(SqlState.QUERY_CANCELED, matcher::hasMatch);
    }

    @Test
    void nestingIsLimited() {
        int depth = SqlLimits.MAX_DEPTH;
        SqlRegexMatcher matcher =
                compile("(".repeat(depth) + "a" + "|b)".repeat(depth)).matcher("a", new Budget(100_000));
        assertThat(matcher.find(0)).isTrue();
        assertThat(matcher.group(depth)).isEqualTo("a");
        assertFails(SqlState.STATEMENT_TOO_COMPLEX, () -> compile("(".repeat(depth + 1)));
    }

    @Test
    void theAutomatonAndItsMarksAreLimited() {
        assertFails(SqlState.PROGRAM_LIMIT_EXCEEDED, () -> compile("(((){255}){255}){255}"));
        SqlRegex constraints = compile("(?=a)".repeat(1_000));
        assertFails(SqlState.PROGRAM_LIMIT_EXCEEDED, () -> constraints.matcher("a".repeat(1 << 20), new Budget(0)));
    }

    @Test
    void theCacheKeepsAnExpressionUntilItIsFull() {
        var cache = new SqlRegexCache();
        SqlRegex first = cache.get("a", RegexOptions.DEFAULT, SqlLocale.C);
        assertThat(cache.get("a", RegexOptions.DEFAULT, SqlLocale.C)).isSameAs(first);
        assertThat(cache.get("a", RegexOptions.IGNORE_CASE, SqlLocale.C)).isNotSameAs(first);
        for (int i = 0; i < 3; i++) {
            cache.get("(?#" + "-".repeat(200_000) + ")" + i, RegexOptions.DEFAULT, SqlLocale.C);
        }
        assertThat(cache.get("a", RegexOptions.DEFAULT, SqlLocale.C)).isNotSameAs(first);
    }

    private static SqlRegex compile(String pattern) {
        return SqlRegex.compile(pattern, RegexOptions.DEFAULT, SqlLocale.C);
    }

    private static void assertFails(SqlState state, Runnable action) {
        assertThatThrownBy(action::run)
                .isInstanceOfSatisfying(
                        SqlException.class, error -> assertThat(error.state()).isEqualTo(state));
    }
}
