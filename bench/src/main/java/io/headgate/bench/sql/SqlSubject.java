package io.headgate.bench.sql;

import io.headgate.bench.harness.Arguments;
import io.headgate.bench.harness.Contender;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A database under measurement: how it is started, so that JDBC reaches it. */
sealed interface SqlSubject extends Contender permits HeadgateSql, PostgresSql, SqliteSql {

    /** Starts it with an empty database, and waits until it answers. Every commit has to reach the disk. */
    SqlServer start(Path folder) throws IOException, InterruptedException;

    /** Those that the command line names; see {@link Contender#select}. */
    static List<SqlSubject> select(Arguments arguments, Path root) {
        return Contender.select(
                arguments,
                root,
                List.of(new PostgresSql(), new SqliteSql()),
                "headgate,postgresql,sqlite",
                HeadgateSql::new);
    }

    /** Returns the programs that the subjects need. */
    static Set<String> programs(List<SqlSubject> subjects) {
        var programs = new LinkedHashSet<String>();
        for (var subject : subjects) {
            switch (subject) {
                case PostgresSql _ -> programs.add("pg_ctlcluster");
                case HeadgateSql _, SqliteSql _ -> {}
            }
        }
        return programs;
    }
}
