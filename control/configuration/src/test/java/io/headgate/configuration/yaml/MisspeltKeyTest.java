package io.headgate.configuration.yaml;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.TestConfigurations;
import io.headgate.configuration.read.KeyPositions;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

@Tag("slow")
final class MisspeltKeyTest {

    private static final YAMLMapper YAML = new YAMLMapper();

    /** Their members are named by the author, so there is no right spelling. */
    private static final Set<String> FREE = Set.of(
            "tokens",
            "sites",
            "listeners",
            "hosts",
            "pools",
            "issuers",
            "topics",
            "data-stores",
            "subscriptions",
            "authenticators",
            "claims",
            "plans",
            "copy-headers",
            "authorization-parameters",
            "split",
            "query",
            "headers",
            "set",
            "add",
            "endpoints",
            "sni",
            "domains",
            "maps",
            "entries",
            "countries",
            "continents",
            "networks",
            "overrides",
            "pins",
            "resource",
            "attributes",
            "zones",
            "records",
            "transfers",
            "types",
            "ttl",
            "variables",
            "parameters",
            "weights");

    private final JsonNode full = YAML.readTree(TestConfigurations.full());
    private final List<KeyPositions.Place> places = KeyPositions.of(full).stream()
            .filter(MisspeltKeyTest::isOfTheLanguage)
            .toList();
    private final Set<String> keys =
            places.stream().map(KeyPositions.Place::key).collect(Collectors.toSet());

    @HegelTest(testCases = 500)
    void aKeyWithOneLetterWrongIsReportedAtItsPlaceWithTheRightOne(TestCase tc) {
        KeyPositions.Place place = tc.draw(sampledFrom(places), "place");
        String wrong = misspelt(tc, place.key());
        // A misspelling that is itself another key, in any case, may be meant as that key.
        tc.assume(!wrong.isEmpty()
                && !keys.contains(wrong)
                && keys.stream().noneMatch(key -> key.equalsIgnoreCase(wrong) && !key.equals(place.key())));
        assertReported(place, wrong);
    }

    /** The property samples the keys, so it can miss a new one for many runs. */
    @Test
    void everyKeyIsSuggestedForItsNameWithAnExtraLetter() {
        assertThat(places).allSatisfy(place -> assertReported(place, place.key() + "q"));
    }

    private void assertReported(KeyPositions.Place place, String wrong) {
        JsonNode changed = full.deepCopy();
        ObjectNode parent = KeyPositions.find(changed, place);
        parent.set(wrong, parent.remove(place.key()));
        String text = changed.toString();

        assertThat(TestConfigurations.problems(text)).anySatisfy(problem -> {
            assertThat(problem.kind()).isEqualTo(ConfigProblem.Kind.UNKNOWN_KEY);
            assertThat(problem.key()).isEqualTo(new KeyPositions.Place("", place.path(), wrong).toString());
            assertThat(problem.suggestions()).contains(place.key());
            int at = problem.at().column() - 1;
            assertThat(text.substring(at, at + wrong.length() + 2)).isEqualTo('"' + wrong + '"');
        });
    }

    private static boolean isOfTheLanguage(KeyPositions.Place place) {
        String path = place.path();
        String last = path.substring(path.lastIndexOf('.') + 1);
        boolean bothDirections = last.equals("headers")
                && Set.of("request", "response", "success").contains(place.key());
        if (path.startsWith("admin.console.oidc.roles.")) {
            return false; // the names of claims
        }
        // Elsewhere limits have keys of the language.
        return bothDirections || !(FREE.contains(last) || path.equals("limits") || path.equals("scaling"));
    }

    /** One letter more, less, other, or swapped with its neighbour. */
    private static String misspelt(TestCase tc, String key) {
        int at = tc.draw(integers(0, key.length() - 1), "at");
        char letter = (char) ('a' + tc.draw(integers(0, 25), "letter"));
        return switch (tc.draw(integers(0, 3), "how")) {
            case 0 -> key.substring(0, at) + letter + key.substring(at);
            case 1 -> key.substring(0, at) + key.substring(at + 1);
            case 2 -> key.substring(0, at) + letter + key.substring(at + 1);
            default ->
                at == 0
                        ? letter + key
                        : key.substring(0, at - 1) + key.charAt(at) + key.charAt(at - 1) + key.substring(at + 1);
        };
    }
}
