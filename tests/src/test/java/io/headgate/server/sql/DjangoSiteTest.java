package io.headgate.server.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.torture.SqlCluster;
import io.headgate.testkit.Counterparts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the migrations and the concurrent scenarios of the site in {@code applications/django} on two nodes. */
@Tag("exhaustive")
@Tag("system-sql")
class DjangoSiteTest {
    private static final String PYTHON = "/usr/bin/python3";
    private static final String PACKAGES = "/usr/lib/python3/dist-packages/";

    @TempDir
    Path directory;

    @Test
    void migrationsAndConcurrentWorkNeedNoRetries() throws Exception {
        Counterparts.require(PYTHON, PACKAGES + "django", PACKAGES + "psycopg2");
        try (var cluster = new SqlCluster(directory, /* members= */ 1, /* others= */ 1, "read-committed")) {
            cluster.start();
            List<String> command = List.of(
                    PYTHON,
                    "-B",
                    "applications/django/scenarios.py",
                    String.valueOf(cluster.port(0)),
                    String.valueOf(cluster.port(1)));

            assertThat(ClientProcess.run(directory, cluster.port(1), command))
                    .contains("Ran 9 tests")
                    .endsWith("OK\n");
        }
    }
}
