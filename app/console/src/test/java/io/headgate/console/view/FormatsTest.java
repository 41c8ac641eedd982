package io.headgate.console.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormatsTest {
    @ParameterizedTest
    @CsvSource({"0,0", "0.0004567,0.000457", "0.25,0.25", "999.4,999", "999.6,1k", "12540,12.5k", "2e6,2M", "NaN,–"})
    void aNumberHasThreeSignificantDigits(double value, String expected) {
        assertThat(Formats.compact(value)).isEqualTo(expected);
    }

    @Test
    void unitsAndSeparators() {
        assertThat(Formats.count(-123_456)).isEqualTo("-123,456");
        assertThat(Formats.bytes(1_000)).isEqualTo("0.977 KiB");
        assertThat(Formats.bytes(2L << 30)).isEqualTo("2 GiB");
        assertThat(Formats.percent(0, 0)).isEqualTo(Formats.UNKNOWN);
    }

    @Test
    void untrustedTextIsOneBoundedLineThatCannotReorderItsNeighbours() {
        assertThat(Formats.line("a\n" + (char) 0x202e + "b😀 and more", 5)).isEqualTo("a\\u000a\\u202eb…");
    }

    @Test
    void percentilesAreApproximate() {
        assertThat(Formats.roughMillis(2_487)).isEqualTo("~2.5 s");
        assertThat(Formats.roughMillis(0.31)).isEqualTo("~0.3 ms");
        assertThat(Formats.roughMillis(Double.NaN)).isEqualTo(Formats.UNKNOWN);
    }

    @Test
    void aNextAttemptIsNeverInThePast() {
        assertThat(Cell.due(Instant.EPOCH, Instant.EPOCH.plusSeconds(50)))
                .isEqualTo(Cell.of("due").withNote("for 50 s"));
    }
}
