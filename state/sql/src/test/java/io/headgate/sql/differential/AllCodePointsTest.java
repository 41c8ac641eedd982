package io.headgate.sql.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.value.SqlLocale;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compares the classes and cases of every code point in the locale C.UTF-8 with PostgreSQL's. */
@Tag("exhaustive")
class AllCodePointsTest {
    private static final int BLOCK = 0x8000;

    private static final List<String> PROPERTIES = Stream.concat(
                    Stream.of(
                            "lower(c)",
                            "upper(c)",
                            "initcap(c || 'A' || c)",
                            "c ilike upper(c) escape ''",
                            "c ~ '\\y'",
                            "c ~ '\\W'",
                            "c ~ '\\S'",
                            "c ~* '[[:lower:]]'",
                            "c ~* '[^ß-ӿ]'",
                            "c || upper(c) ~* '(.)\\1'",
                            "case when lower(c) <> upper(c)"
                                    + " then regexp_replace(c || lower(c) || upper(c), c, '-', 'gi') end"),
                    Stream.of("alnum alpha ascii blank cntrl digit graph lower print punct space upper word xdigit"
                                    .split(" ", -1))
                            .map(name -> "c ~ '[[:" + name + ":]]'"))
            .toList();

    @Test
    @Timeout(900)
    void everyCodePointHasThePropertiesThatItHasInPostgres() throws IOException {
        try (var pair = new EnginePair(SqlLocale.C_UTF8)) {
            Assumptions.assumeTrue(
                    pair.succeedsInPostgres("select 1 / (U&'\\+01FAE0\\+01F6DC' ~ '[[:print:]][^[:print:]]')::int"),
                    "the C library has another version of Unicode than 14");
            for (int first = 0; first <= Character.MAX_CODE_POINT; first += BLOCK) {
                for (String property : PROPERTIES) {
                    StatementComparison comparison = pair.compare(
                            new ScriptStep("""
                            select md5(string_agg((%s)::text, ',' order by n))
                            from (select n, chr(n) c from generate_series(%d, %d) n
                                where n not between 55296 and 57343) points
                            """.formatted(property, Math.max(first, 1), first + BLOCK - 1)));
                    assertThat(comparison.headgate()).isInstanceOf(StatementOutcome.Success.class);
                    assertThat(comparison.agreement())
                            .as("%s", comparison)
                            .isEqualTo(StatementComparison.Agreement.SAME);
                }
            }
        }
    }
}
