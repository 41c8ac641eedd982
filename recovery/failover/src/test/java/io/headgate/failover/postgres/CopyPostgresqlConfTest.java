package io.headgate.failover.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.failover.CopyPlacement;
import io.headgate.failover.postgres.PostgresConnection.Row;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CopyPostgresqlConfTest {
    @Test
    void whatActsByItselfIsLeftOutHoweverItIsWritten() {
        List<Row> site = List.of(
                new Row(Map.of(
                        "name", "shared_preload_libraries",
                        "setting", "pg_stat_statements, \"$libdir/pg_cron.so\", pg_net",
                        "category", "Client Connection Defaults / Shared Library Preloading")),
                new Row(Map.of("name", "archive_library", "setting", "x", "category", "Write-Ahead Log / Archiving")),
                new Row(Map.of("name", "stats_temp_directory", "setting", "/run/x", "category", "Statistics")),
                new Row(Map.of("name", "track_commit_timestamp", "setting", "on", "category", "Replication")),
                new Row(Map.of("name", "work_mem", "setting", "8MB", "category", "Resource Usage / Memory")));
        CopyPostgresqlConf settings =
                CopyPostgresqlConf.of(site, CopyPlacement.onLoopback(Path.of("/srv")), 5433, "/srv/copy");
        assertThat(settings.text())
                .contains(
                        "shared_preload_libraries = 'pg_stat_statements'\n",
                        "work_mem = '8MB'\n",
                        "track_commit_timestamp")
                .doesNotContain("pg_cron", "pg_net", "archive_library", "stats_temp_directory");
    }
}
