package io.headgate.sql.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.value.SqlLocale;
import java.io.IOException;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the matches and groups of generated regular expressions with PostgreSQL's. */
@Tag("system-sql")
class GeneratedPatternTest {
    /** PostgreSQL takes seconds to compile some longer patterns, or rejects them as too complex. */
    private static final int MAX_PATTERN_LENGTH = 40;

    @ParameterizedTest
    @EnumSource
    void aFewPatternsMatchAsInPostgres(SqlLocale locale) throws IOException {
        compare(locale, /* seed= */ 1, /* count= */ 500);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("exhaustive")
    void manyPatternsMatchAsInPostgres(SqlLocale locale) throws IOException {
        compare(locale, /* seed= */ 2, /* count= */ 10_000);
    }

    private static void compare(SqlLocale locale, long seed, int count) throws IOException {
        var generator = new PatternGenerator(new Random(seed));
        try (var pair = new EnginePair(locale)) {
            assertThat(IntStream.range(0, count)
                            .mapToObj(i -> i % 2 == 0 ? generator.structured() : generator.lexical())
                            .map(example -> locale == SqlLocale.C ? example : generator.withUnicode(example))
                            .filter(example -> example.pattern().length() <= MAX_PATTERN_LENGTH)
                            .map(example -> pair.compare(query(example)))
                            .filter(comparison -> comparison.agreement() != StatementComparison.Agreement.SAME)
                            .limit(10))
                    .isEmpty();
        }
    }

    private static ScriptStep query(PatternGenerator.Example example) {
        String arguments = "'%s', '%s', '%s'".formatted(example.text(), example.pattern(), example.flags());
        return new ScriptStep("""
                select regexp_like(t, p, f), regexp_replace(t, p, '<\\&>', f || 'g'),
                    array(select regexp_matches(t, p, f || 'g')::text)
                from (values (%s)) v (t, p, f)""".formatted(arguments));
    }
}
