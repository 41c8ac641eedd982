package io.headgate.proxy.template;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.template.LookupMap.Match;
import io.headgate.proxy.template.Template.Kind;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LookupMapTest {
    private static LookupMap.Builder builder(Match match, boolean ignoresCase) {
        return new LookupMap.Builder("m", Template.parse("${header.a}", Kind.TEXT), match, ignoresCase);
    }

    private static Template using(LookupMap map, String text) {
        return Template.parse(text, Kind.TEXT, _ -> map);
    }

    private static @Nullable String lookUp(LookupMap map, String key) {
        return using(map, "${map.m}").expand(new Expansion(_ -> key));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            EXACT   | false | a ab $a                                   | ab              | ab
            EXACT   | false | a ab $a                                   | $a              | $a
            EXACT   | false | a ab                                      | AB              | ''
            EXACT   | true  | a aB                                      | Ab              | aB
            PREFIX  | false | /a /abc /abcde /b                         | /abcd           | /abc
            PREFIX  | false | /a /abc                                   | /               | ''
            HOST    | false | a.b.test *.b.test .test a.*               | A.B.test.       | a.b.test
            HOST    | false | a.b.test *.b.test .test a.*               | a.c.b.test      | *.b.test
            HOST    | false | a.b.test *.b.test .test a.*               | b.test          | .test
            HOST    | false | a.b.test *.b.test .test a.*               | test            | .test
            HOST    | false | *.b.test a.* a.b.*                        | a.b.example     | a.b.*
            HOST    | false | *.b.test a.*                              | ab.test         | ''
            NETWORK | false | 0.0.0.0/0 10.0.0.0/8 10.0.0.128/25        | 10.0.0.129      | 10.0.0.128/25
            NETWORK | false | 0.0.0.0/0 10.0.0.0/8 10.0.0.128/25        | ::ffff:10.0.0.1 | 10.0.0.0/8
            NETWORK | false | 0.0.0.0/0 2001:db8::/33 2001:db8::1       | 2001:db8::1     | 2001:db8::1
            NETWORK | false | 0.0.0.0/0 2001:db8::/33                   | 2001:db8:8000:: | ''
            NETWORK | false | 0.0.0.0/0                                 | 10              | ''
            """)
    void theBestEntryWins(Match match, boolean ignoresCase, String entries, String key, String expected) {
        LookupMap.Builder map = builder(match, ignoresCase);
        for (String entry : entries.split(" ", -1)) {
            assertThat(map.entry(entry, new Template(entry))).isTrue();
        }

        assertThat(lookUp(map.build(), key)).isEqualTo(expected);
    }

    @Test
    void aLargeTableKeepsEveryEntry() {
        LookupMap.Builder builder = builder(Match.EXACT, /* ignoresCase= */ false);
        for (int i = 0; i < 20_000; i++) {
            builder.entry("/old/" + i, new Template("/new/" + i));
        }
        LookupMap map = builder.build();

        for (int i = 0; i < 20_000; i += 37) {
            assertThat(lookUp(map, "/old/" + i)).isEqualTo("/new/" + i);
        }
        assertThat(lookUp(map, "/old/20000")).isEmpty();
    }

    @Test
    void aChainInWhichEachMapUsesTheNextTwiceDoesNotGrowExponentially() {
        var reads = new AtomicInteger();
        for (String leaf : List.of("", "x", "${header.b}")) {
            LookupMap map = builder(Match.EXACT, /* ignoresCase= */ false)
                    .otherwise(Template.parse(leaf, Kind.TEXT))
                    .build();
            while (map.depth() < LookupMap.MAX_DEPTH) {
                map = builder(Match.EXACT, /* ignoresCase= */ false)
                        .otherwise(using(map, "${map.m}${map.m}"))
                        .build();
            }
            reads.set(0);

            String value = using(map, "${map.m}").expand(new Expansion(_ -> {
                reads.incrementAndGet();
                return "";
            }));

            assertThat(value).isEqualTo(leaf.isEmpty() ? "" : null);
            assertThat(reads.get()).isLessThanOrEqualTo(LookupMap.MAX_DEPTH + 1);
        }
    }

    @Test
    void aMapDiffersIfOneThatItUsesDoes() {
        List<LookupMap> outer = Stream.of("a", "a", "b")
                .map(value -> builder(Match.EXACT, /* ignoresCase= */ false)
                        .otherwise(new Template(value))
                        .build())
                .map(inner -> builder(Match.EXACT, /* ignoresCase= */ false)
                        .otherwise(using(inner, "${map.m}"))
                        .build())
                .toList();

        assertThat(outer.get(0)).isEqualTo(outer.get(1)).isNotEqualTo(outer.get(2));
    }
}
