package io.headgate.configuration.objects;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.Json;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.TestConfigurations;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.read.ConfigCache;
import io.headgate.configuration.read.ReferencedFiles;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.configuration.yaml.YamlNode.Member;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlNode.ScalarKind;
import io.headgate.configuration.yaml.YamlReader;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConfigObjectsTest {
    private static Mapping document(String text) {
        var problems = new ProblemCollector();
        YamlNode node = YamlReader.read("front.yaml", text, problems);
        assertThat(problems.sorted()).isEmpty();
        return (Mapping) Objects.requireNonNull(node);
    }

    /** Written as JSON, each by itself, read back and put together: what nodes do with what somebody applied. */
    private static Mapping throughTheStore(Mapping document) {
        SortedMap<ConfigObjectId, Member> objects = new TreeMap<>();
        ConfigObjects.split(document)
                .forEach((id, member) -> objects.put(
                        ConfigObjectId.parse(id.toString()),
                        ConfigObjects.member(id.toString(), ConfigObjects.text(member.value()))));
        return ConfigObjects.join(SourcePosition.wholeFile("shared"), objects);
    }

    @Test
    void everyKeyOfTheLanguageMeansTheSameAfterwards() {
        Mapping written = document(TestConfigurations.full());
        Mapping read = throughTheStore(written);
        assertThat(ConfigObjects.plain(read)).isEqualTo(ConfigObjects.plain(written));
        var files = new ReferencedFiles(TestConfigurations.FOLDER, TestConfigurations.NOW, _ -> {}, new ConfigCache());
        Configuration direct =
                TestConfigurations.valid(TestConfigurations.full()).configuration();
        assertThat(ConfigReader.read(read, files)).isInstanceOfSatisfying(ConfigResult.Valid.class, shared -> {
            assertThat(shared.configuration().summary()).isEqualTo(direct.summary());
            assertThat(shared.configuration().pools().stream().map(PoolConfig::name))
                    .containsExactlyInAnyOrderElementsOf(
                            direct.pools().stream().map(PoolConfig::name).toList());
        });
    }

    private static @Nullable Object value(TestCase tc, int depth) {
        return switch (tc.draw(integers(0, depth == 0 ? 4 : 6))) {
            case 0 -> null;
            case 1 -> tc.draw(integers(-2_000, 2_000));
            case 2 -> tc.draw(integers(0, 1)) == 1;
            case 3 -> tc.draw(sampledFrom(List.of(0.5, 1.25, -3.0)));
            case 4 ->
                tc.draw(sampledFrom(List.of(
                        "",
                        "5s",
                        "true",
                        "null",
                        "~",
                        "12",
                        "0x1f",
                        "1.5",
                        "a: b",
                        "- x",
                        "#",
                        "\"",
                        "\n",
                        " ",
                        "é",
                        "{",
                        "*",
                        "&a",
                        "\u0000",
                        "\ud83d\ude00",
                        "10.0.0.1:80")));
            case 5 -> {
                var list = new ArrayList<@Nullable Object>();
                for (int i = tc.draw(integers(0, 3)); i > 0; i--) {
                    list.add(value(tc, depth - 1));
                }
                yield list;
            }
            default -> map(tc, depth - 1);
        };
    }

    private static Map<String, @Nullable Object> map(TestCase tc, int depth) {
        var map = new LinkedHashMap<String, @Nullable Object>();
        for (int i = tc.draw(integers(0, 3)); i > 0; i--) {
            map.put(tc.draw(sampledFrom(List.of("a", "b", "*.example.com", "12", "yes", "pools"))), value(tc, depth));
        }
        return map;
    }

    @HegelTest
    void whateverAnObjectHoldsComesBack(TestCase tc) {
        String text = Json.line(map(tc, 3));
        YamlNode node = ConfigObjects.member("object", text).value();
        assertThat(ConfigObjects.text(node)).isEqualTo(text);
        assertThat(node)
                .as("as YAML, with all places")
                .isEqualTo(YamlReader.read("object", text, new ProblemCollector()));
    }

    /** Tools write "\\x92" for an apostrophe that they have misread. */
    @Test
    void charactersThatYamlWantsEscapedComeBack() {
        for (int character : new int[] {0, 0x1f, 0x7f, 0x80, 0x85, 0x92, 0x9f, 0xa0, 0x2028, 0xfeff, 0xfffe, 0x1f600}) {
            String value = "it" + Character.toString(character) + "s " + Character.toString(character);
            var written = new Scalar(SourcePosition.wholeFile("front.yaml"), ScalarKind.TEXT, value, -1);
            String text = ConfigObjects.text(written);
            assertThat(ConfigObjects.member("object", text).value())
                    .isInstanceOfSatisfying(
                            Scalar.class, read -> assertThat(read.text()).isEqualTo(value));
            assertThat(YamlReader.read("object", text, new ProblemCollector()))
                    .as("by a release that reads it as YAML: %x", character)
                    .isEqualTo(ConfigObjects.member("object", text).value());
        }
    }

    @HegelTest
    void aDifferenceIsShownExactlyWhereThereIsOne(TestCase tc) {
        Object before = map(tc, 3);
        Object after = tc.draw(integers(0, 3)) == 0 ? before : map(tc, 3);
        ConfigDiff diff = ConfigDiff.changed(new ConfigObjectId("pools", "api"), before, after);
        assertThat(diff.fields().isEmpty()).isEqualTo(before.equals(after));
        ConfigDiff back = ConfigDiff.changed(new ConfigObjectId("pools", "api"), after, before);
        assertThat(back.fields()).hasSameSizeAs(diff.fields());
    }

    @Test
    void aDifferenceNamesTheField() {
        Object before = ConfigObjects.plain(document("{ health: { interval: 2s }, endpoints: [a, b, c], weight: 1 }"));
        Object after = ConfigObjects.plain(document("{ health: { interval: 5s }, endpoints: [a, c], drain: true }"));
        assertThat(ConfigDiff.text(List.of(ConfigDiff.changed(new ConfigObjectId("pools", "api"), before, after))))
                .isEqualTo("""
                        ~ pools/api
                            health.interval: "2s" -> "5s"
                            endpoints[1]: - "b"
                            weight: - 1
                            drain: + true
                        """);
    }

    /** What was read before is not read again, and must come out no different for it. */
    @HegelTest
    void aReadingAfterAnotherGivesWhatAFirstOneWould(TestCase tc) {
        var kept = new ReferencedFiles(TestConfigurations.FOLDER, TestConfigurations.NOW, _ -> {}, new ConfigCache());
        SortedMap<ConfigObjectId, Member> all = ConfigObjects.split(document("""
                sites: { east: {}, west: {} }
                listeners:
                  web: { bind: "127.0.0.1:80" }
                  db: { bind: "127.0.0.1:81", protocol: tcp, pool: api }
                hosts:
                  a.example: { routes: [{ pool: api }] }
                  b.example: { routes: [{ pool: web }] }
                pools:
                  api: { policy: maglev, hash: path, endpoints: { east: ["127.0.0.1:1"], west: ["127.0.0.1:2"] } }
                  web: { persistence: { cookie: a }, slow-start: 5s, endpoints: { west: ["127.0.0.1:3"] } }
                """));
        for (int reading = 0; reading < 4; reading++) {
            SortedMap<ConfigObjectId, Member> some = new TreeMap<>();
            all.forEach((id, member) -> {
                if (tc.draw(integers(0, 4)) > 0) {
                    some.put(id, member);
                }
            });
            Mapping document = ConfigObjects.join(SourcePosition.wholeFile("shared"), some);
            var fresh =
                    new ReferencedFiles(TestConfigurations.FOLDER, TestConfigurations.NOW, _ -> {}, new ConfigCache());
            assertThat(ConfigReader.read(document, kept)).isEqualTo(ConfigReader.read(document, fresh));
        }
    }
}
