package io.headgate.bench.sql;

import java.util.List;
import java.util.stream.Stream;

/** The load of one row of the SQL benchmark's report. */
sealed interface SqlWorkload permits SqlScenario, PgbenchScenario {

    /** Returns its name in tables and on the command line. */
    String title();

    /** Returns every row. The backfill is last, because PostgreSQL's vacuum after it would count for the next row. */
    static List<SqlWorkload> all() {
        return Stream.of(SqlScenario.ALL, PgbenchScenario.ALL, List.of(SqlScenario.BACKFILL))
                .<SqlWorkload>flatMap(List::stream)
                .toList();
    }
}
