package io.headgate.proxy.message;

import static io.headgate.property.Generators.longs;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpDateParserTest {
    @HegelTest
    void readsEveryFormattedDate(TestCase tc) {
        long seconds = tc.draw(longs(0, 253_402_300_799L));
        assertThat(HttpDateParser.parse(HttpDate.format(seconds))).hasValue(seconds);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"SUN, 06 nov 1994 08:49:37 gmt", "Sunday, 06-Nov-94 08:49:37 GMT", "Sun Nov  6 08:49:37 1994"})
    void readsAllFormatsInAnyCase(String date) {
        assertThat(HttpDateParser.parse(date)).hasValue(784_111_777);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0",
                "Sun, 06 Nov 1994 08:49:37 UTC",
                "Sun, 31 Nov 1994 08:49:37 GMT",
                "Sun, 06 Nov 1994 24:49:37 GMT",
                "Sun, 06 ovD 1994 08:49:37 GMT",
                "Sun, 06 Nov 94 08:49:37 GMT",
                "Day, 06 Nov 1994 08:49:37 GMT"
            })
    void rejectsOtherText(String text) {
        assertThat(HttpDateParser.parse(text)).isEmpty();
    }
}
