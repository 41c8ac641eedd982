package io.headgate.cache.policy;

import static io.headgate.cache.policy.PolicyFixtures.request;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.Generator;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.RequestHeaderLookup;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VaryValuesTest {
    private static String key(String headers, HeaderEdits edits, String... names) {
        var key = new ByteSink(1);
        VaryValues.append(key, List.of(names), request("GET", headers), edits);
        return key.asLatin1();
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " ~ ", textBlock = """
            accept-encoding ~ Accept-Encoding: gzip, br      ~ accept-encoding: BR,gzip        ~ true
            accept-encoding ~ Accept-Encoding: gzip, br      ~ Accept-Encoding: gzip           ~ false
            accept-encoding ~ Accept-Encoding: gzip          ~ Accept-Encoding: gzip;q=0       ~ false
            accept-encoding ~ Accept-Encoding: gzip          ~ Accept-Encoding: g zip          ~ false
            accept-encoding ~ Accept-Encoding: gzip          ~ Accept-Encoding: gzip, dcb      ~ false
            accept-encoding ~ Accept-Encoding:               ~ Other: a                        ~ false
            accept-language ~ Accept-Language: en, de; q=0.5 ~ Accept-Language: EN ,de;q=0.5   ~ true
            accept-language ~ Accept-Language: en, de        ~ Accept-Language: de, en         ~ false
            x-theme         ~ X-Theme: a | X-Theme: b        ~ x-theme: a, b                   ~ true
            x-theme         ~ X-Theme: a                     ~ X-Theme: A                      ~ false
            x-theme         ~ X-Theme: a | Connection: X-Theme ~ Other: a                      ~ true
            x-theme         ~ X_Theme: a                     ~ Other: a                        ~ false
            x-theme         ~ X_Theme: a                     ~ X-Theme: a                      ~ false
            """)
    void onlyEquivalentValuesShareAVariant(String name, String one, String other, boolean same) {
        assertThat(key(one, HeaderEdits.NONE, name).equals(key(other, HeaderEdits.NONE, name)))
                .isEqualTo(same);
    }

    @Test
    void theValuesAreThoseThatTheEndpointGets() {
        HeaderEdits edits =
                HeaderEdits.droppingCookies(List.of("own")).set("A", "set").add("B", "added");
        assertThat(key("A: 1 | B: 2 | Cookie: x=1; own-id=2;y=3", edits, "a", "b", "cookie"))
                .isEqualTo(key("A: set | B: 2, added | Cookie: x=1; y=3", HeaderEdits.NONE, "a", "b", "cookie"));
        assertThat(key("Cookie: own-id=2", edits, "cookie")).isEqualTo(key("", HeaderEdits.NONE, "cookie"));
    }

    @Test
    void theSameValueInAnotherHeaderIsAnotherVariant() {
        assertThat(key("A: 1", HeaderEdits.NONE, "a")).isNotEqualTo(key("B: 1", HeaderEdits.NONE, "b"));
    }

    @HegelTest
    void keysAreEqualExactlyIfAllValuesAre(TestCase tc) {
        Generator<String> headers = lists(sampledFrom("A:", "A: 1", "A: :", "A: 1, 1", "B:", "B: 1", "B: :", "C: 1"))
                .maxSize(3)
                .map(lines -> String.join(" | ", lines));
        String one = tc.draw(headers);
        String other = tc.draw(headers);
        boolean same = Stream.of("a", "b")
                .allMatch(name -> Objects.equals(
                        RequestHeaderLookup.value(request("GET", one), name),
                        RequestHeaderLookup.value(request("GET", other), name)));
        assertThat(key(one, HeaderEdits.NONE, "a", "b").equals(key(other, HeaderEdits.NONE, "a", "b")))
                .isEqualTo(same);
    }
}
