package io.headgate.sql.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.sql.differential.StatementOutcome.Success;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The comparison accepts the results that PostgreSQL could have returned, and no others. */
@Tag("system-sql")
class OutcomeMatcherTest {
    private static final String QUERY =
            "SELECT name FROM (VALUES (1, 'a'), (2, 'b'), (2, 'c'), (3, 'd')) v (rank, name) ";

    @ParameterizedTest
    @CsvSource({
        "'', dcba, true",
        "'', abcc, false",
        "ORDER BY rank, acbd, true",
        "ORDER BY rank, bacd, false",
        "ORDER BY rank, abdc, false",
        "ORDER BY rank LIMIT 2, ac, true",
        "ORDER BY rank LIMIT 2, ad, false",
        "ORDER BY rank LIMIT 2, bc, false",
        "ORDER BY rank OFFSET 2, bd, true",
        "ORDER BY rank OFFSET 2, bc, false",
        "LIMIT 2, dc, true",
        "LIMIT 2, abc, false"
    })
    void onlyTiedRowsMayChangePlaces(String clauses, String names, boolean isAccepted) throws IOException {
        try (var postgres = new PostgresSocket("postgres")) {
            Success expected = postgres.require(QUERY + clauses);
            var rows = new ArrayList<List<@Nullable String>>();
            names.chars().forEach(name -> rows.add(List.of(Character.toString(name))));
            var actual = new Success(expected.columns(), rows, expected.tag());
            assertThat(new OutcomeMatcher(new ScriptStep(QUERY + clauses), postgres::run).matches(expected, actual))
                    .isEqualTo(isAccepted);
        }
    }
}
