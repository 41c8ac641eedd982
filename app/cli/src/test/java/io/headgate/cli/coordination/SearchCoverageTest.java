package io.headgate.cli.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a race beyond the nearest states or the default bounds is found, or else leaves a doubt. */
@Tag("slow")
final class SearchCoverageTest {
    private static final String BUY_ITEM =
            "buy: { parameters: { k: [pen, piano] }, guard: 's[k] > 0', effect: { s: 's.put(k, s[k] - 1)' } }";
    private static final String NO_DEBT = "s.values().all(v, v >= 0)";
    private static final String BOOK = "book: { guard: size(s) < SEATS, effect: { s: 's.union([id])' } }";
    private static final String KEEP_THREE = "buy: { guard: n > 3, effect: { n: n - 1 } }";
    private static final String DRAIN = "drain: { guard: n >= 10, effect: { n: n - 1 } }";

    private static ClaimFinding check(String state, String operations, String invariant, String keys) {
        return Claims.check(
                Claims.read("""
                objects:
                  o:
                    state: { %s }
                    operations: { %s }
                    invariants: { ok: "%s" }
                claims:
                  c: { piece: o, %s }
                """.formatted(state, operations, invariant, keys)).getFirst());
    }

    private static void assertDoubt(ClaimFinding finding, String text) {
        assertThat(finding.summary()).startsWith("inconclusive");
        assertThat(String.join("\n", finding.notes())).contains(text);
    }

    @Test
    void aValueAtItsLimitDoesNotHideTheLimitOfAnother() {
        assertThat(check("s: { pen: 5000, piano: 0 }", BUY_ITEM, NO_DEBT, "").summary())
                .endsWith("2 operations show it, after 4999 in sequence");
        assertDoubt(
                check("s: { pen: 5000000, piano: 0 }", BUY_ITEM, NO_DEBT, ""),
                "never changed its outcome for buy(k = 'pen')");
    }

    @Test
    void aFarLimitThatIsSafeIsConclusive() {
        assertThat(check("s: { pen: 5000, piano: 0 }", BUY_ITEM, NO_DEBT, "ordered: [buy]")
                        .summary())
                .startsWith("nothing found");
    }

    @Test
    void aLimitThatALongRunPassesWithoutStoppingIsNotCovered() {
        assertDoubt(
                check(
                        "n: 0, m: 0",
                        "add: { let: { last: n == 5000 }, effect: { n: n + 1, m: 'last ? m + 1 : m' } }",
                        "m <= 1",
                        "states: 5"),
                "was always false");
    }

    @Test
    void aLimitThatOnlyACycleOfCallsReachesIsFound() {
        String operations = """
                ask: { guard: asked == sold, effect: { asked: asked + 1 } }, \
                buy: { guard: asked > sold && sold < 2000, effect: { sold: sold + 1 } }""";

        assertThat(check("asked: 0, sold: 0", operations, "sold <= 2000", "").summary())
                .endsWith("2 operations show it, after 3999 in sequence");
    }

    @Test
    void aCollectionIsFilledUpToALimitThatTheAdviceNames() {
        assertThat(check("s: []", BOOK.replace("SEATS", "50"), "size(s) <= 50", "")
                        .summary())
                .endsWith("after 49 in sequence");
        ClaimFinding large = check("s: []", BOOK.replace("SEATS", "500"), "size(s) <= 500", "states: 5");
        assertDoubt(large, "collections grow by at most 32 elements, or 128");
        assertThat(large.notes()).noneMatch(note -> note.contains("raise states"));
    }

    @Test
    void aLimitCanBeWrittenWithMin() {
        String operations = """
                add: { effect: { n: "min(n + 1, CAP)" } }, \
                sub: { guard: "n > 0 && process == 'p'", effect: { n: n - 1 } }""";

        assertThat(check("n: 0", operations.replace("CAP", "5000"), "n >= 0", "")
                        .summary())
                .contains("the replicas diverge");
        assertDoubt(
                check("n: 0", operations.replace("CAP", "5000000"), "n >= 0", "states: 5"),
                "the comparison min never changed");
    }

    @Test
    void explicitBoundsAreSearchedFromEveryState() {
        assertThat(check("n: 100", KEEP_THREE, "n >= 0", "operations: 6, processes: 3")
                        .witness())
                .hasSize(6);
    }

    @Test
    @Tag("exhaustive")
    void aSafetyMarginIsFollowedBeyondTheDefaultBounds() {
        assertThat(check("n: 5000", KEEP_THREE, "n >= 0", "").witness()).hasSize(5);
        assertThat(check("n: 10", DRAIN, "n >= 7", "").witness()).hasSize(4);
    }

    @Test
    void aSafetyMarginThatStillShrinksIsADoubt() {
        assertDoubt(check("n: 10", DRAIN, "n >= 7", "processes: 3"), "Raise operations or processes");
        assertDoubt(check("n: 10", DRAIN, "n >= 0", ""), "stayed 9 away from its limit in serial runs");
    }

    @Test
    void aSafetyMarginThatStoppedShrinkingIsAWarning() {
        String twoSites = DRAIN.replace("n >= 10", "\"n >= 10 && process in ['p', 'q']\"");
        ClaimFinding finding = check("n: 10", twoSites, "n >= 7", "");

        assertThat(finding.summary()).startsWith("nothing found");
        assertThat(finding.notes()).anyMatch(note -> note.endsWith("Longer histories came no closer."));
    }

    @Test
    void aSearchWithoutConcurrencyIsADoubt() {
        String onlyAtP = "buy: { guard: \"n > 0 && process == 'p'\", effect: { n: n - 1 } }";

        assertDoubt(check("n: 1", onlyAtP, "n >= 0", ""), "no two operations ever ran concurrently");
        assertThat(check("n: 1", onlyAtP, "n >= 0", "with: leader").summary())
                .isEqualTo("nothing found that needs coordination, up to 4 operations of 3 processes (1 history)");
    }

    @Test
    void aProcessThatTheBoundsLeaveOutIsADoubt() {
        String buy = "buy: { guard: \"n > 0 && process in ['p', 's']\", effect: { n: n - 1 } }";

        assertDoubt(check("n: 1", buy, "n >= 0", ""), "names the process s, but only the first 3 ran");
    }

    @Test
    void aTestThatCanNeverBeTrueIsReported() {
        String add = "add: { parameters: { k: [1] }, effect: { s: 's.union([k])' } }";

        assertThatExceptionOfType(ClaimException.class)
                .isThrownBy(() -> check("s: []", add, "!('1' in s)", ""))
                .withMessageContaining("compares string with int");
        assertThat(check("s: [], m: {}", add, "!has(m.bbo)", "").notes())
                .anyMatch(note -> note.contains("has was never true"));
    }

    @Test
    @Tag("exhaustive")
    void theVerdictStatesTheLengthThatTheBudgetAllowed() {
        String put = """
                put: { parameters: { x: [1, 2, 3, 4, 5, 6, 7], y: [1, 2, 3, 4, 5, 6, 7, 8, 9] }, \
                effect: { m: "m.put(x, max(m.get(x, 0), y))" } }""";

        assertThat(check("m: {}", put, "size(m) <= 7", "").summary())
                .startsWith("nothing found that needs coordination, up to 2 operations");
    }
}
