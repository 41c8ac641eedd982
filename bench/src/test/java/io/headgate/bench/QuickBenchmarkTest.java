package io.headgate.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.bench.CpuBudget.Cost;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.process.CpuTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

final class QuickBenchmarkTest {
    private static final CpuBudget BAR = new CpuBudget("l7", "http1-128", List.of("nginx", "haproxy"), 8, 1.05);

    private static List<Cost> costs(String subject, double... micros) {
        var costs = new ArrayList<Cost>();
        DoubleStream.of(micros).forEach(each -> costs.add(new Cost(subject, costs.size() + 1, each)));
        return costs;
    }

    private static CpuBudget.Finding judge(List<Cost> headgate) {
        var all = new ArrayList<>(headgate);
        all.addAll(costs("nginx", 20, 20, 40, 20));
        all.addAll(costs("haproxy", 30, 30, 30, 30));
        return BAR.judge(all).orElseThrow();
    }

    @Test
    void aRowIsBehindWhenThreeOfFourRoundsAreAboveTheBar() {
        assertThat(judge(costs("headgate", 21.1, 21.1, 42.1, 19)).isBehind()).isTrue();
        assertThat(judge(costs("headgate", 21.1, 21.1, 41.9, 19)).isBehind()).isFalse();
    }

    @Test
    void itIsComparedWithThePeerThatCostsLeastRoundByRound() {
        var finding = judge(costs("headgate", 10, 20, 20, 30));
        assertThat(finding.peer()).isEqualTo("nginx");
        assertThat(finding.ratios()).containsExactly(0.5, 1.0, 0.5, 1.5);
    }

    @Test
    void roundsWithoutAPeerSayNothing() {
        assertThat(BAR.judge(costs("headgate", 20, 20))).isEmpty();
    }

    @Test
    void figuresAreReadAsTheyAreWritten() {
        var load = new LoadResult(1_000, /* errors= */ 0, 100, 5, 9);
        var cpu = new CpuTime(20_000_000, 1, 2, 3);
        var figure = new RoundMeasurement("http1-128", "nginx", 3, load, cpu, 1, List.of());
        var voided = new RoundMeasurement("http1-128", "nginx", 4, load, cpu, 1, List.of("3 answers, of 4"));
        var costs = QuickBenchmark.read(List.of(RoundMeasurement.CSV_HEADER, figure.csv(), voided.csv()));
        assertThat(costs).hasSize(1);
        var cost = costs.getFirst();
        assertThat(cost.subject()).isEqualTo("nginx");
        assertThat(cost.round()).isEqualTo(3);
        assertThat(cost.micros()).isEqualTo(figure.cpuMicros());
    }
}
