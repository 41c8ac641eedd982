package io.headgate.server.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.torture.SqlCluster;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs two Quartz schedulers on two nodes. They coordinate only through row locks in Quartz's own schema. */
@Tag("exhaustive")
@Tag("system-sql")
class QuartzClusterTest {
    private static final String PROGRAM = "applications/quartz/ClusteredScheduler.java";

    /** The runs that each scheduler adds of each kind of job. */
    private static final int RUNS = 25;

    @TempDir
    Path directory;

    @Test
    void eachTriggerFiresOnceAndAnExclusiveJobNeverOverlaps() throws Exception {
        Counterparts.require("quartz");
        try (var cluster = new SqlCluster(directory, /* members= */ 1, /* others= */ 1, "read-committed")) {
            cluster.start();
            String _ = ClientProcess.run(
                    directory, cluster.port(1), List.of("quartz", PROGRAM, "migrate", cluster.url(1)));
            try (ClientProcess first = scheduler(cluster, 0);
                    ClientProcess second = scheduler(cluster, 1)) {
                first.awaitOutput("started");
                second.awaitOutput("started");
                first.sendLine();
                second.sendLine();
                first.awaitOutput("scheduled");
                second.awaitOutput("scheduled");
                Await.until(
                        ClientProcess.TIMEOUT,
                        () -> "all triggers have completed",
                        () -> cluster.execute(0, "select 1 from qrtz_triggers limit 1")
                                .isEmpty());

                // Quartz retries after a database error, but logs it.
                assertThat(first.finish() + second.finish()).doesNotContain("ERROR", "Exception");
            }

            assertThat(cluster.execute(0, "select trigger_name from firings where job = 'parallel'"))
                    .hasSize(2 * RUNS)
                    .doesNotHaveDuplicates();
            for (String job : List.of("exclusive-scheduler0", "exclusive-scheduler1")) {
                assertThat(cluster.execute(0, "select count from firings where job = '" + job + "' order by 1"))
                        .isEqualTo(IntStream.rangeClosed(1, RUNS)
                                .mapToObj(String::valueOf)
                                .toList());
            }
            assertThat(cluster.execute(0, "select distinct scheduler from firings"))
                    .hasSize(2);
            assertThat(cluster.execute(0, "select * from qrtz_fired_triggers")).isEmpty();
        }
    }

    private ClientProcess scheduler(SqlCluster cluster, int node) throws IOException {
        return new ClientProcess(
                directory,
                cluster.port(node),
                List.of("quartz", PROGRAM, "run", cluster.url(node), "scheduler" + node, String.valueOf(RUNS)));
    }
}
