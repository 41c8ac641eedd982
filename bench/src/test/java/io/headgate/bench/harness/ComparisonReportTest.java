package io.headgate.bench.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.bench.load.LoadResult;
import io.headgate.bench.process.CpuTime;
import io.headgate.bench.proxy.HaproxyHttp;
import io.headgate.bench.proxy.HeadgateHttp;
import io.headgate.bench.proxy.NginxHttp;
import io.headgate.bench.proxy.ProxyScenario;
import io.headgate.bench.proxy.ProxySubject;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ComparisonReportTest {
    private static final ProxyScenario ROW = ProxyScenario.LAYER_7.getFirst();
    private static final ProxySubject HEADGATE =
            new HeadgateHttp(new HeadgateBuild("headgate", Path.of("/nowhere"), ""));
    private static final ProxySubject HAPROXY = new HaproxyHttp();
    private static final ProxySubject NGINX = new NginxHttp();

    @Test
    void ratiosAreRoundByRoundToTheBestPeerByMedianAndVoidRoundsAreNoFigures() {
        var report = report(
                measurement(HEADGATE, 1, 10),
                measurement(HEADGATE, 2, 12),
                measurement(HEADGATE, 3, 11),
                measurement(HAPROXY, 1, 20),
                measurement(HAPROXY, 2, 22),
                measurement(HAPROXY, 3, 2, "1 errors"),
                measurement(NGINX, 1, 30),
                measurement(NGINX, 2, 31),
                measurement(NGINX, 3, 32));
        assertThat(report.table().rows())
                .extracting(line -> line.get(1) + " " + line.get(2) + " " + line.get(3) + " " + line.getLast())
                .containsExactly(
                        "headgate 11.0 0.52 [0.50..0.55] 0", "haproxy 21.0 1 1", "nginx 31.0 1.45 [1.41..1.50] 0");
        assertThat(report.problems()).containsExactly("http1-128, haproxy, round 3 is void: 1 errors");
    }

    @Test
    void theSlowestAnswersAreHeldAgainstThePeerThatIsBestAtThem() {
        var report = report(measurement(HEADGATE, 1, 10), measurement(HAPROXY, 1, 20), measurement(NGINX, 1, 40));
        assertThat(report.table().rows())
                .extracting(line -> line.get(1) + " " + line.get(8) + " " + line.get(9))
                .containsExactly("headgate 100 4.00 [4.00..4.00]", "haproxy 50 2.00 [2.00..2.00]", "nginx 25 1");
    }

    @Test
    void aSubjectWithoutAFigureHasDashes() {
        var report = report(measurement(HEADGATE, 1, 10), measurement(HAPROXY, 1, 20, "5 errors"));
        assertThat(report.table().rows().get(1))
                .startsWith("http1-128", "haproxy", "-")
                .endsWith("1");
        assertThat(report.table().rows().getFirst().get(3)).isEqualTo("-");
    }

    @Test
    void anEvenNumberOfFiguresHasTheMeanOfTheMiddleTwoAsMedian() {
        assertThat(MinMedianMax.of(4, 1, 3, 2)).isEqualTo(new MinMedianMax(1, 2.5, 4));
    }

    @Test
    void textStandsLeftAndFiguresStandRight() {
        var table = new ResultTable(1, List.of("name", "µs"), List.of(List.of("a", "1.0"), List.of("nginx", "10.0")));
        assertThat(table.plain()).isEqualTo("""
                name     µs
                a       1.0
                nginx  10.0
                """);
        assertThat(table.markdown()).isEqualTo("""
                | name  |   µs |
                | ---   |  --: |
                | a     |  1.0 |
                | nginx | 10.0 |
                """);
    }

    @Test
    void aColumnIsAsWideAsItsRuleAtLeast() {
        assertThat(new ResultTable(1, List.of("to"), List.of()).markdown()).isEqualTo("| to  |\n| --- |\n");
    }

    private static ComparisonReport report(RoundMeasurement... measurements) {
        return new ComparisonReport(
                "request", List.of(ROW.title()), List.of(HEADGATE, HAPROXY, NGINX), List.of(measurements));
    }

    private static RoundMeasurement measurement(ProxySubject subject, int round, long micros, String... problems) {
        var load = new LoadResult(1_000, problems.length, 100, 5, 1_000.0 / micros);
        return new RoundMeasurement(
                ROW.title(),
                subject.name(),
                round,
                load,
                new CpuTime(micros * 1_000_000, 1, 2, 3),
                1,
                List.of(problems));
    }
}
