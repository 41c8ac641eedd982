package io.headgate.cli.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.cli.coordination.TableDesign.Table;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the verdicts on generated claims files with those of {@link ReplicaSimulator}. */
@Tag("slow")
final class DefinedObjectOracleTest {
    @HegelTest(testCases = 300)
    void theSearchAgreesWithASimulationOfReplicas(TestCase tc) {
        assertAgreement(TableDesign.draw(tc), 3);
    }

    @Tag("exhaustive")
    @HegelTest(testCases = 100)
    void alsoForFourOperations(TestCase tc) {
        assertAgreement(TableDesign.draw(tc), 4);
    }

    /** Generated designs rarely have a state that is valid, but that only concurrency reaches. */
    @Test
    void anOperationThatKnowsEverythingCanFailOnAMergedState() {
        List<Table> operations = List.of(onlyAt(0, List.of(1, 2, 3, 3)), onlyAt(2, List.of(0, 1, 3, 3)));

        assertThat(assertAgreement(new TableDesign(operations, 3, "commutative", "causal", false, 2), 3))
                .isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"commutative", "timestamp", "arrival"})
    void oneBadOrderOfTwoEffectsIsEnough(String merge) {
        List<Table> operations = List.of(onlyAt(0, List.of(1, 1, 3, 3)), onlyAt(0, List.of(2, 1, 2, 3)));

        for (List<Table> listed : List.of(operations, operations.reversed())) {
            assertThat(assertAgreement(new TableDesign(listed, 3, merge, "causal", false, 2), 3))
                    .isEqualTo(2);
        }
    }

    /** Only the first process can fail, and only if two effects of the others arrive in one particular order. */
    @Test
    void anOriginMayHaveReceivedEffectsInAnyOrder() {
        String yaml = """
                objects:
                  o:
                    merge: arrival
                    state: { seen: [], failed: false }
                    operations:
                      write: { guard: "process != 'p' && seen == []", effect: { seen: "seen + [process]" } }
                      fail: { guard: "process == 'p' && seen == ORDER", effect: { failed: true } }
                    invariants: { works: "!failed" }
                claims: { c: { piece: o } }
                """;
        for (String order : List.of("['q', 'r']", "['r', 'q']")) {
            assertThat(Claims.check(Claims.read(yaml.replace("ORDER", order)).getFirst())
                            .witness())
                    .hasSize(3);
        }
    }

    private static Table onlyAt(int value, List<Integer> effect) {
        List<Boolean> guard = IntStream.range(0, TableDesign.VALUES)
                .mapToObj(each -> each == value)
                .toList();
        return new Table(guard, false, Collections.nCopies(TableDesign.VALUES, effect), List.of(0, 0, 0, 0));
    }

    /** Returns the length of the witness; 0 for none. */
    private static int assertAgreement(TableDesign design, int length) {
        String yaml = design.yaml(length);
        CoordinationClaim claim = Claims.read(yaml).getFirst();
        Set<Integer> starts = ReplicaSimulator.serialValues(design);
        if (starts.contains(design.forbidden())) {
            assertThatThrownBy(() -> Claims.check(claim), "%s", yaml).hasMessageContaining("one at a time");
            return 0;
        }
        int fromInitial = shortestFailure(design, List.of(0), length);
        int expected = fromInitial > 0 ? fromInitial : shortestFailure(design, starts, length);

        ClaimFinding finding = Claims.check(claim);

        assertThat(finding.witness()).as("%s", yaml).hasSize(expected);
        assertThat(finding.explanation().isEmpty()).isEqualTo(expected == 0);
        return expected;
    }

    /** Returns 0 if nothing fails. */
    private static int shortestFailure(TableDesign design, Collection<Integer> starts, int most) {
        return IntStream.rangeClosed(1, most)
                .filter(length ->
                        starts.stream().anyMatch(start -> new ReplicaSimulator(design, start).failsWithin(length)))
                .findFirst()
                .orElse(0);
    }
}
