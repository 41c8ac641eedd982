package io.headgate.testkit.pages;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OutputComparisonTest {
    private static final List<String> WORDS = List.of("up", "down", "revision 7", "", "a  b", "edge-1");

    private static List<String> drawLines(TestCase tc) {
        return tc.draw(lists(sampledFrom(WORDS)).maxSize(6), "lines");
    }

    private static int difference(List<String> shown, List<String> said) {
        return new OutputComparison(/* about= */ false).difference(shown, said);
    }

    @HegelTest
    void whatIsSaidIsLikeItselfWithAnyRunOfLinesLeftOut(TestCase tc) {
        List<String> said = drawLines(tc);
        int from = tc.draw(integers().min(0).max(said.size()), "from");
        int to = tc.draw(integers().min(from).max(said.size()), "to");
        List<String> shown = new ArrayList<>(said.subList(0, from));
        shown.add("...");
        shown.addAll(said.subList(to, said.size()));

        assertThat(difference(said, said)).isEqualTo(-1);
        assertThat(difference(shown, said)).isEqualTo(-1);
    }

    @HegelTest
    void anotherWordIsFoundAtItsLine(TestCase tc) {
        List<String> said = drawLines(tc);
        tc.assume(!said.isEmpty());
        int at = tc.draw(integers().min(0).max(said.size() - 1), "at");
        List<String> shown = new ArrayList<>(said);
        shown.set(at, "sideways");

        assertThat(difference(shown, said)).isEqualTo(at);
        assertThat(difference(said.subList(0, at), said)).isEqualTo(at);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            applied at 2026-12-20T20:43:03.84Z    | applied at 2027-01-01T00:00:00Z | true
            edge-1   7   root@vm                  | edge-1  7  you@laptop           | true
            cluster 1ef613456d847b5c, 5410 MiB    | cluster 2aaaaaaaaaaaaaaa, 1 MiB | true
            expected: policy, hash, ...)          | expected: policy, hash, tls)    | true
            revision 7                            | revision 8                      | false
            edge-1 is lost                        | edge-2 is lost                  | false
            5410 MiB                              | 5410 ms                         | false
            """)
    void timesIdsAndSizesMayDiffer(String shown, String said, boolean isAlike) {
        assertThat(difference(List.of(shown), List.of(said)) < 0).isEqualTo(isAlike);
    }

    @Test
    void everyNumberMayWhereThePageSaysSo() {
        assertThat(new OutputComparison(/* about= */ true)
                        .difference(List.of("east 25.5%, 7 up"), List.of("east 30%, 8 up")))
                .isEqualTo(-1);
        assertThat(new OutputComparison(/* about= */ true).difference(List.of("7 up"), List.of("8 down")))
                .isZero();
    }

    @Test
    void whatALogSaysAtTheSameTimeMayComeInAnyOrder() {
        String up = "2026-12-20T20:43:03Z health: up";
        String ready = "2026-12-20T20:43:04Z ready";
        assertThat(difference(List.of(up, ready), List.of(ready, up))).isEqualTo(-1);
        assertThat(difference(List.of(up, ready), List.of(ready))).isZero();
        assertThat(difference(List.of("a", "b"), List.of("b", "a"))).isZero();
    }
}
