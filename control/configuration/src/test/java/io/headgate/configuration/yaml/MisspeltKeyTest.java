package io.headgate.configuration.yaml;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.TestConfigurations;
import io.headgate.configuration.read.KeyPositions;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    private static final int KEYS_AT_ONCE = 40;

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

    /**
     * The property samples the keys, so it can miss a new one for many runs. Reading the file once for each key takes
     * minutes, so many are misspelt together. One whose problem another hides is tried alone.
     */
    @Test
    void everyKeyIsSuggestedForItsNameWithAnExtraLetter() {
        List<KeyPositions.Place> remaining = new ArrayList<>(places);
        while (!remaining.isEmpty()) {
            Map<KeyPositions.Place, String> wrong = new LinkedHashMap<>();
            Set<String> parents = new HashSet<>();
            JsonNode changed = full.deepCopy();
            for (KeyPositions.Place place : remaining) {
                if (wrong.size() < KEYS_AT_ONCE
                        && parents.stream().noneMatch(parent -> areNested(parent, place.path()))) {
                    parents.add(place.path());
                    wrong.put(place, place.key() + "q");
                    rename(changed, place, place.key() + "q");
                }
            }
            String text = changed.toString();
            List<ConfigProblem> problems = TestConfigurations.problems(text);
            wrong.forEach((place, name) -> {
                if (problems.stream().noneMatch(problem -> reports(problem, text, place, name))) {
                    assertReported(place, name);
                }
            });
            remaining.removeAll(wrong.keySet());
        }
    }

    private static boolean areNested(String path, String other) {
        return path.startsWith(other) || other.startsWith(path);
    }

    private static void rename(JsonNode document, KeyPositions.Place place, String wrong) {
        ObjectNode parent = KeyPositions.find(document, place);
        parent.set(wrong, parent.remove(place.key()));
    }

    private void assertReported(KeyPositions.Place place, String wrong) {
        JsonNode changed = full.deepCopy();
        rename(changed, place, wrong);
        String text = changed.toString();

        assertThat(TestConfigurations.problems(text))
                .as("%s as %s", place, wrong)
                .anyMatch(problem -> reports(problem, text, place, wrong));
    }

    private static boolean reports(ConfigProblem problem, String text, KeyPositions.Place place, String wrong) {
        return problem.kind() == ConfigProblem.Kind.UNKNOWN_KEY
                && problem.key().equals(new KeyPositions.Place("", place.path(), wrong).toString())
                && problem.suggestions().contains(place.key())
                && text.startsWith('"' + wrong + '"', problem.at().column() - 1);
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
