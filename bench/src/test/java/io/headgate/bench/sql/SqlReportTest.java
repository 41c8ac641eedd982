package io.headgate.bench.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.harness.PeerReport;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.process.CpuTime;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SqlReportTest {
    private static final SqlSubject HEADGATE =
            new HeadgateSql(new HeadgateBuild("headgate", Path.of("/opt/headgate"), ""));
    private static final SqlSubject POSTGRESQL = new PostgresSubject();
    private static final SqlSubject SQLITE = new SqliteSubject();

    @Test
    void headgateIsComparedWithEachPeerByTheMediansOfRoundsThatAreFigures() {
        var report = new PeerReport(
                List.of("count"),
                List.of(HEADGATE, POSTGRESQL, SQLITE),
                List.of(
                        measurement(HEADGATE, 30, 100),
                        measurement(HEADGATE, 10, 300),
                        measurement(POSTGRESQL, 40, 50),
                        measurement(POSTGRESQL, 1, 1, "a wrong answer"),
                        measurement(SQLITE, 1, 1, "a wrong answer")));
        assertThat(report.ratios().rows())
                .containsExactly(List.of("count", "headgate", "postgresql", "0.50", "4.00", "0.50", "0.50"));
        assertThat(report.table().rows())
                .containsExactly(
                        List.of(
                                "count",
                                "headgate",
                                "20.0 [10.0..30.0]",
                                "200.0 [100.0..300.0]",
                                "40",
                                "60 [30..90]",
                                "2",
                                "0"),
                        List.of(
                                "count",
                                "postgresql",
                                "40.0 [40.0..40.0]",
                                "50.0 [50.0..50.0]",
                                "80",
                                "120 [120..120]",
                                "2",
                                "1"),
                        List.of("count", "sqlite", "-", "-", "-", "-", "-", "1"));
    }

    /** Latencies are two and three times the CPU time. */
    private static RoundMeasurement measurement(
            SqlSubject subject, long cpuMicros, double perSecond, String... problems) {
        var load = new LoadResult(100, problems.length, perSecond, 2 * cpuMicros, 3 * cpuMicros);
        long cpuNanos = 100 * cpuMicros * 1_000;
        return new RoundMeasurement(
                "count",
                subject.name(),
                /* round= */ 1,
                load,
                new CpuTime(cpuNanos, cpuNanos, 0, cpuNanos),
                /* residentBytes= */ 2 << 20,
                List.of(problems));
    }
}
