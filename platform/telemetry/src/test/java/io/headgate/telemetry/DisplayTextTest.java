package io.headgate.telemetry;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import org.junit.jupiter.api.Test;

class DisplayTextTest {
    /** Of each kind that does more than to be seen, and some that only look so. */
    private static final String CHARACTERS = "a\\\n\r\t\u001b\u007f\u009b\u2028\u202e\u2066é漢\u200d\ud83d\ude00";

    @HegelTest
    void textIsOneLineThatMovesNothingAndStaysAsItIs(TestCase tc) {
        var text = new StringBuilder();
        for (int drawn : tc.draw(lists(integers(0, CHARACTERS.length() - 1)))) {
            text.append(CHARACTERS.charAt(drawn));
        }
        String shown = DisplayText.text(text.toString());
        assertThat(shown).doesNotContainPattern("[\\p{Cc}\\u2028\\u202e\\u2066]");
        assertThat(DisplayText.text(shown)).isEqualTo(shown);
    }

    @Test
    void whatIsToBeSeenIsSeen() {
        assertThat(DisplayText.text("é漢 \ud83d\ude00 a\\b \"c\"")).isEqualTo("é漢 \ud83d\ude00 a\\b \"c\"");
        assertThat(DisplayText.text("first\nrevision 9\u001b[31m")).isEqualTo("first\\u000arevision 9\\u001b[31m");
    }
}
