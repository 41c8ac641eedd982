package io.headgate.cache.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.http.ResponseHead;
import io.headgate.proxy.message.ByteSink;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CacheTargetsTest {
    @ParameterizedTest
    @CsvSource({
        "utm_* id, /a?utm_source=x&b=1&id&ids=2&utm, /a?b=1&ids=2&utm",
        "utm_* id, /a?id=1, /a",
        "utm_* id, /id?b=id&&c, /id?b=id&&c",
        "utm_* id, /a?id=1;callback=x, /a?id=1;callback=x",
        "utm_* id, /a?, /a?",
        "*, /a?b=1;c, /a",
        "'', /a?id=1, /a?id=1"
    })
    void ignoredParametersAreLeftOut(String patterns, String target, String expected) {
        var out = new ByteSink(1);
        byte[] bytes = ByteSink.ascii("?" + target + "&z");
        new IgnoredQuery(EndpointLines.split(patterns, " ")).appendTarget(out, bytes, 1, bytes.length - 2);
        assertThat(out.asLatin1()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "/x?y#z, /x?y",
        "x, /a/x",
        "../../x/., /x/",
        "?y, /a/b?y",
        "'', /a/b?q=/",
        "https://SHOP.example, /",
        "//shop.example:80/x, /x",
        "http://other.example/x, ''",
        "http://shop.example:1@other.example/x, ''",
        "ftp://shop.example/x, ''",
        "mailto:x, ''"
    })
    void onlyTargetsOnTheSameHostAreInvalidated(String location, String expected) {
        for (String name : List.of("Location: ", "Content-Location: ")) {
            ResponseHead response = PolicyFixtures.response(201, name + location);
            assertThat(String.join(" ", Invalidations.targets(response, "shop.example:8080", "/a/b?q=/")))
                    .isEqualTo(expected);
        }
    }
}
