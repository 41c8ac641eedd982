package io.headgate.http;

import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RegexListTest {
    private static final List<String> OF_PATTERNS = List.of(
            "abcd",
            "ab",
            "cd",
            "CD",
            ".*",
            ".*",
            "(?i)",
            "\\b",
            "\\\\b",
            "(abcd)?",
            "(?:abcd|x)",
            "(bc)",
            "[dD]",
            "[dx]",
            "x*",
            "(?!abcd)",
            "|");
    private static final List<String> OF_TEXTS = List.of("abcd", "ab", "cd", "CD", "bc", "d", "x", " ", "\\b");

    @HegelTest(testCases = 500)
    void theIndexChangesNoResult(TestCase tc) {
        List<String> patterns =
                tc.draw(lists(lists(sampledFrom(OF_PATTERNS)).maxSize(4)).maxSize(4), "patterns").stream()
                        .map(pieces -> String.join("", pieces))
                        .toList();
        var list = new RegexList(patterns.stream().map(TextRegex::new).toList());

        for (String first : OF_TEXTS) {
            for (String second : OF_TEXTS) {
                for (String text : List.of(first, first + second, first + second + "cd")) {
                    int expected = IntStream.range(0, patterns.size())
                            .filter(i -> text.matches(patterns.get(i)))
                            .findFirst()
                            .orElse(RegexList.NONE);
                    assertThat(list.firstMatch(text)).as(text).isEqualTo(expected);
                }
            }
        }
    }

    @Test
    void fewOfManyPatternsRunOnAText() {
        var list = new RegexList(IntStream.range(1_000, 1_400)
                .mapToObj(i -> i % 2 == 0 ? "/archive/" + i + "/(.*)" : "(?i).*\\bbot" + i + "\\b.*")
                .map(TextRegex::new)
                .toList());

        assertThat(list.candidates("/archive/1234/a".getBytes(ISO_8859_1)).cardinality())
                .isBetween(1, 5);
        assertThat(list.candidates("Mozilla/5.0".getBytes(ISO_8859_1)).cardinality())
                .isZero();
        assertThat(list.firstMatch("a BOT1235/1.0")).isEqualTo(235);
    }

    @Test
    void aLookupThatWouldScanTooMuchGivesUp() {
        var list = new RegexList(Collections.nCopies(600, new TextRegex("x.*")));

        assertThat(list.firstMatch("a".repeat(1_000))).isEqualTo(RegexList.NONE);
        assertThat(list.firstMatch("a".repeat(8_192))).isEqualTo(RegexList.GAVE_UP);
    }
}
