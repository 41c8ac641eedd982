package io.headgate.server.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.etcd.EtcdStore;
import io.headgate.server.testing.ServedEtcd;
import io.headgate.sql.session.CopyFromClient;
import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.session.SqlResult;
import io.headgate.sql.session.SqlSession;
import io.headgate.sql.session.SqlUser;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SQL on a real etcd, whose transactions hold 128 operations. */
@Tag("system-sql")
@Tag("exhaustive")
final class SqlOnEtcdTest {
    @Test
    void loadsAndIndexesOfEverySizeAreWrittenInSteps(@TempDir Path directory) throws IOException {
        try (ServedEtcd etcd = ServedEtcd.in(directory);
                EtcdStore store = EtcdStore.connect(
                        List.of(URI.create("http://" + etcd.endpoint())), /* tls= */ null, Duration.ofSeconds(30));
                var engine = new SqlEngine(store, List::of);
                SqlSession session = engine.open(new SqlUser("ada", /* mayWrite= */ true, /* mayReadAll= */ true))) {
            for (int rows : List.of(10, 63, 130, 400)) {
                String table = "t" + rows;
                run(session, "create table " + table + " (id int primary key, v int)");
                try (CopyFromClient copy = session.prepare("copy " + table + " from stdin", List.of())
                        .copyIn()) {
                    for (int id = 0; id < rows; id++) {
                        copy.write(StandardCharsets.UTF_8.encode(id + "\t" + -id + "\n"));
                    }
                    copy.finish();
                }
                run(session, "create unique index on " + table + " (v)");

                assertThat(run(session, "select count(v) from " + table + " where v between -1000 and 0"))
                        .isEqualTo((long) rows);
            }
        }
    }

    private static @Nullable Object run(SqlSession session, String sql) {
        try (SqlResult result = session.prepare(sql, List.of()).execute(List.of())) {
            return result.next() ? result.value(0) : null;
        }
    }
}
