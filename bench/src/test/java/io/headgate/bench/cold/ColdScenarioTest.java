package io.headgate.bench.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.bench.load.LoadResult;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ColdScenarioTest {
    private static LoadResult load(double perSecond, double p99Millis, long errors) {
        return new LoadResult((long) perSecond, errors, perSecond, /* p50Micros= */ 1, p99Millis * 1e3);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # row          | cold rate | cold p99 | errors | warm p99 | met
            start-http1    | 450       | 500      | 0      | 5        | true
            start-h2       | 449       | 5        | 0      | 5        | false
            handover-h2    | 700       | 5        | 0      | 5        | true
            handover-http1 | 699       | 5        | 0      | 5        | false
            handover-http1 | 1000      | 5        | 1      | 5        | false
            handover-40%   | 1000      | 50       | 0      | 5        | true
            handover-40%   | 1000      | 51       | 0      | 5        | false
            handover-40%   | 1000      | 100      | 0      | 20       | true
            handover-40%   | 1000      | 5        | 1      | 5        | false
            """)
    void aRowIsJudgedByItsTarget(String title, int rate, int p99, int errors, int warmP99, boolean isMet) {
        ColdScenario row = ColdScenario.ALL.stream()
                .filter(each -> each.title().equals(title))
                .findFirst()
                .orElseThrow();

        assertThat(row.isMetBy(new ColdResult(load(rate, p99, errors), load(1_000, warmP99, 0), 0)))
                .isEqualTo(isMet);
    }

    @Test
    void theWorstSecondCarriesTheErrorsOfAll() {
        assertThat(ColdRound.worst(List.of(load(10, 5, 1), load(20, 90, 0), load(30, 7, 2))))
                .isEqualTo(load(20, 90, 3));
    }
}
