package io.headgate.bench.sql;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchSubject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A database under test, which can be started so that JDBC reaches it. */
sealed interface SqlSubject extends BenchSubject permits HeadgateSql, PostgresSubject, SqliteSubject {

    /** Starts it with an empty database, and waits until it answers. Every commit has to reach the disk. */
    RunningDatabase start(Path folder) throws IOException, InterruptedException;

    /** Those that the command line names; see {@link BenchSubject#select}. */
    static List<SqlSubject> select(BenchArguments arguments, Path root) {
        return BenchSubject.select(
                arguments,
                root,
                List.of(new PostgresSubject(), new SqliteSubject()),
                "headgate,postgresql,sqlite",
                HeadgateSql::new);
    }

    /** Returns the programs that the subjects need. */
    static Set<String> programs(List<SqlSubject> subjects) {
        var programs = new LinkedHashSet<String>();
        for (var subject : subjects) {
            switch (subject) {
                case PostgresSubject _ -> programs.add(PostgresSubject.PG_CONFIG);
                case HeadgateSql _, SqliteSubject _ -> {}
            }
        }
        return programs;
    }
}
