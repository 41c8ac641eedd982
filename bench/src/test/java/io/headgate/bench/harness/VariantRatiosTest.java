package io.headgate.bench.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.bench.harness.VariantRatios.Run;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class VariantRatiosTest {
    private static final BenchArguments ARGUMENTS =
            BenchArguments.parse(Set.of("variant"), "--variant", "before=/old", "--variant", "again=/old");

    @Test
    void aVariantIsComparedWithThisCheckoutInTheSameRound() {
        var ratios = ratios(
                run("headgate", 1, 10),
                run("nginx", 1, 99),
                run("before", 1, 20),
                run("headgate", 2, 100),
                run("before", 2, 50),
                run("again", 2, 100),
                run("before", 3, 7));
        assertThat(ratios.table(ARGUMENTS).orElseThrow())
                .isEqualTo(new ResultTable(
                        /* labels= */ 2,
                        List.of("to headgate", "subject", "CPU"),
                        List.of(
                                List.of("put-1", "before", "1.25 [0.50..2.00]"),
                                List.of("put-1", "again", "1.00 [1.00..1.00]"))));
    }

    @Test
    void withoutAVariantOrWithoutThisCheckoutThereIsNoTable() {
        assertThat(ratios(run("headgate", 1, 10), run("before", 1, 10)).table(BenchArguments.parse(Set.of())))
                .isEmpty();
        assertThat(ratios(run("nginx", 1, 10), run("before", 1, 10)).table(ARGUMENTS))
                .isEmpty();
    }

    private static VariantRatios ratios(Run... runs) {
        return new VariantRatios(List.of("CPU"), List.of(runs));
    }

    private static Run run(String subject, int round, double micros) {
        return new Run("put-1", subject, round, List.of(micros));
    }
}
