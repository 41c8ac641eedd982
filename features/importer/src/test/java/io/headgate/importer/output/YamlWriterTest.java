package io.headgate.importer.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlReader;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceLine;
import io.headgate.importer.source.UnsetVariables;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class YamlWriterTest {
    @Test
    void aTagCountsTowardsTheWidthAndBothFormsHaveTheSameLines() {
        var unset = new UnsetVariables();
        String name = "A".repeat(90);
        OutputMap document = OutputMap.of(
                "a",
                OutputMap.of("b", "$" + unset.standIn(name, UnsetVariables.Form.TEXT))
                        .put("c", "d".repeat(30)));

        YamlWriter.Document written = YamlWriter.document(document, new SourceComments(Path.of("main")), unset);

        assertThat(written.text()).startsWith("a:\n  b: !env \"$$${" + name + "}\"\n");
        assertThat(written.withStandIns()).doesNotContain("!env").hasLineCount(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "plain",
                "true",
                "off",
                "null",
                "~",
                "12",
                "1e3",
                "30s",
                "*",
                "a: b",
                "a #b",
                "[a]",
                "'",
                "\"\\'",
                " a ",
                "a\nadmin: {}",
                "a\rb\u0085c\u2028d",
                "\u001b[2J",
                "\u00e9\ud83d\ude00",
                "&a",
                "!a",
                "- a"
            })
    void anyTextStaysTextInKeysValuesAndComments(String text) {
        OutputMap inner = OutputMap.of("k" + text, text).comment(text);
        String yaml = YamlWriter.document(OutputMap.of("list", List.of(inner)), new SourceComments(Path.of("test")));

        var problems = new ProblemCollector();
        var root = new YamlValue(Objects.requireNonNull(YamlReader.read("test", yaml, problems), yaml), "", problems);
        assertThat(root.named()).hasSize(1);
        YamlValue.Named entry =
                root.named().getFirst().value().items().getFirst().named().getFirst();
        assertThat(entry.name()).isEqualTo("k" + text);
        assertThat(entry.value().isWord(text)).as(yaml).isTrue();
        assertThat(yaml).matches("[ -~\n]*");
    }

    @Test
    void aSourceIsShortenedToFitItsLineAndMovesAboveAFullOne() {
        var ledger = new Ledger();
        var host = new OutputMap();
        for (int length : List.of(1, 85, 100)) {
            Ledger.Entry source =
                    ledger.enter(new SourceLine(Path.of("etc", "a.conf").toString(), length), "location /a");
            host.add("routes", OutputMap.of("pool", "p".repeat(length)).source(source));
        }

        String yaml = YamlWriter.document(host, new SourceComments(Path.of("etc", "main.conf")));

        assertThat(yaml.replaceAll("p{2,}", "p")).isEqualTo("""
                routes:
                  - { pool: p }  # a.conf:1: location /a
                  - { pool: p }  # a.conf:85
                  # a.conf:100: location /a
                  - { pool: p }
                """);
    }

    @Test
    void aRepeatedRouteIsWrittenOnceAndALongListFillsItsLines() {
        List<String> names = IntStream.range(10, 40).mapToObj(i -> "name-" + i).toList();
        OutputMap route = OutputMap.of("listeners", names);
        var document = new OutputMap();
        document.map("hosts").map("a").add("routes", route);
        document.map("hosts").map("b").add("routes", route).add("routes", OutputMap.of("drop", true));

        String yaml = YamlWriter.document(document, new SourceComments(Path.of("test")));

        assertThat(yaml).containsOnlyOnce("name-39").contains("b: { routes: [*route, { drop: true }] }");
        assertThat(yaml.lines()).hasSizeLessThan(10).allMatch(line -> line.length() <= 120);
        assertThat(YamlReader.read("test", yaml, new ProblemCollector())).isNotNull();
    }

    @Test
    void literalTextIsNeverATemplate() {
        ValueTemplate literal = ValueTemplate.literal("${host}");

        assertThat(OutputMap.of("a", literal).put("b", literal.plus(ValueTemplate.variable("path"))))
                .hasToString("{ a: \"${host}\", b: { template: \"$${host}${path}\" } }");
    }

    @Test
    void aMappingThatWasOnlyLookedUpIsLeftOut() {
        OutputMap pool = OutputMap.of("tls", new OutputMap());
        pool.map("health").map("headers");

        assertThat(pool).hasToString("{ tls: {} }");
    }

    @Test
    void namesAreValidAndDistinct() {
        var names = new UniqueNames();

        assertThat(List.of(names.claim("/api/"), names.claim("api-2"), names.claim("@api"), names.claim("*")))
                .containsExactly("api", "api-2", "api-3", "default");
    }
}
