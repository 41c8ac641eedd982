package io.headgate.configuration;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.Dialects;
import io.headgate.configuration.filter.FilterTypes;
import io.headgate.configuration.filter.spi.RouteFilterType;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.read.KeyPositions;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.ConfigProblem.Severity;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.property.Hegel;
import io.headgate.property.Settings;
import io.headgate.property.TestCase;
import io.headgate.testkit.TestLevel;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Checks that the published schema, the reader and the documentation describe the same language. The reader does not
 * use the schema, so an independent validator (over an independent YAML binding) is the oracle.
 */
@Tag("slow")
final class SchemaTest {

    private static final JsonMapper JSON = new JsonMapper();
    private static final YAMLMapper YAML = new YAMLMapper();
    private static final JsonNode SOURCE = source();
    private static final Schema SCHEMA = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
            .getSchema(SOURCE);

    private static final Map<String, JsonNode> OBJECTS = objects();

    /** Problems of form: the schema has to see every one of them. The others need more than a schema knows. */
    private static final Set<Kind> FORM = EnumSet.of(Kind.UNKNOWN_KEY, Kind.NOT_SUPPORTED, Kind.MISSING_KEY, Kind.TYPE);

    private static JsonNode source() {
        try (InputStream in = Objects.requireNonNull(
                ConfigReader.class.getResourceAsStream("/io/headgate/configuration/front.schema.json"),
                "front.schema.json")) {
            return JSON.readTree(in);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void theSchemaIsAValidSchema() {
        var meta = SchemaRegistry.withDialect(Dialects.getDraft202012())
                .getSchema(SchemaLocation.of(Dialects.getDraft202012().getId()));

        assertThat(meta.validate(SOURCE)).isEmpty();
    }

    @Test
    void aDurationIsForTheSchemaWhatItIsForTheReader() {
        assertThat(SOURCE.at("/$defs/duration/anyOf/0/pattern").asString())
                .isEqualTo("^" + DurationBounds.PATTERN + "$");
    }

    @Test
    void everyKindOfObjectsHasItsPieceOfTheSchema() {
        for (ObjectKind<?> kind : ObjectKind.ALL) {
            assertThat(SOURCE.at("/properties/" + kind.key() + "/additionalProperties/$ref")
                            .asString())
                    .isEqualTo("#/$defs/" + kind.noun().replace(' ', '-'));
        }
    }

    /** With {@code -Dheadgate.rewrite=true} the schema is written instead of compared. */
    @Test
    void theSchemaHasTheFragmentOfEveryFilterType() throws IOException {
        JsonNode expected = SOURCE.deepCopy();
        for (RouteFilterType<?> type : FilterTypes.OF_ROUTES) {
            JsonNode fragment = JSON.readTree(type.schema());
            expected.withObject("/$defs").set(type.key(), fragment);
            ObjectNode property = JSON.createObjectNode()
                    .put("description", fragment.path("description").asString());
            if (type.isAction()) {
                property.put("$ref", "#/$defs/" + type.key());
            } else {
                ArrayNode forms = property.putArray("anyOf");
                forms.addObject().put("$ref", "#/$defs/" + type.key());
                forms.addObject().put("$ref", "#/$defs/off");
                expected.withObject("/$defs/host/properties").set(type.key(), property);
            }
            expected.withObject("/$defs/route/properties").set(type.key(), property);
        }
        if (Boolean.getBoolean("headgate.rewrite")) {
            var printer = new DefaultPrettyPrinter(Separators.createDefaultInstance()
                            .withObjectNameValueSpacing(Separators.Spacing.AFTER)
                            .withObjectEmptySeparator("")
                            .withArrayEmptySeparator(""))
                    .withArrayIndenter(DefaultIndenter.SYSTEM_LINEFEED_INSTANCE);
            Files.writeString(
                    Path.of("src/main/resources/io/headgate/configuration/front.schema.json"),
                    JSON.writer().with(printer).writeValueAsString(expected) + "\n");
        } else {
            assertThat(SOURCE.equals(expected))
                    .as("front.schema.json is up to date; if not, run with -Dheadgate.rewrite=true")
                    .isTrue();
        }
    }

    @Test
    void everyPropertyIsDescribed() {
        OBJECTS.forEach((title, object) -> object.path("properties")
                .properties()
                .forEach(property -> assertThat(
                                property.getValue().path("description").asString())
                        .as("%s: %s", title, property.getKey())
                        .isNotBlank()));
    }

    @Test
    void theDocumentationHasTheKeysAndDefaultsOfTheSchemaAndNoOthers() {
        Map<String, Map<String, String>> inSchema = new TreeMap<>();
        OBJECTS.forEach((title, object) -> {
            Map<String, String> keys = new TreeMap<>();
            object.path("properties")
                    .properties()
                    .forEach(property -> keys.put(
                            property.getKey(), shown(property.getValue().get("default"))));
            inSchema.put(title, keys);
        });

        assertThat(documented()).isEqualTo(inSchema);
    }

    @Test
    void theFullExampleOfTheDocumentationIsTheOneThatIsTested() throws IOException {
        assertThat(Files.readString(TestConfigurations.REFERENCE.resolve("example.md")))
                .contains("```yaml\n" + TestConfigurations.full() + "```");
    }

    @Test
    void everyKeyOfTheSchemaIsInTheFullExample() {
        Set<String> used = KeyPositions.of(YAML.readTree(TestConfigurations.full())).stream()
                .map(KeyPositions.Place::key)
                .collect(Collectors.toSet());

        OBJECTS.values()
                .forEach(object -> object.path("properties")
                        .propertyNames()
                        .forEach(key -> assertThat(used).contains(key)));
    }

    @Test
    void whatTheReaderAcceptsTheSchemaAccepts() {
        assertThat(SCHEMA.validate(YAML.readTree(TestConfigurations.full()))).isEmpty();
    }

    @Test
    void brokenFilesWhoseFormIsWrongAreRefusedByBoth() throws IOException {
        for (Path file : BrokenFilesTest.files().toList()) {
            if (!file.getFileName().toString().startsWith("syntax-")) {
                assertSameVerdictOnForm(YAML.readTree(Files.readString(file)), file.toString());
            }
        }
    }

    /** Takes the full example, changes one place in a way that may or may not matter, and compares the two verdicts. */
    @Test
    void readerAndSchemaAgreeOnTheFormOfChangedFiles() {
        int cases = TestLevel.cases(1_500);
        int[] refused = new int[1];
        JsonNode full = YAML.readTree(TestConfigurations.full());
        Hegel.test(
                tc -> {
                    JsonNode changed = full.deepCopy();
                    String change = change(changed, tc);
                    tc.note(change);
                    refused[0] += assertSameVerdictOnForm(changed, change) ? 1 : 0;
                },
                new Settings().seed(1).testCases(cases));
        assertThat(refused[0]).as("rejected by the schema, of %d", cases).isBetween(cases / 5, cases * 29 / 30);
    }

    /** Writing a default out changes nothing. Below the exhaustive level, one place stands for each key. */
    @Test
    void everyDefaultInTheSchemaIsTheDefaultOfTheReader() {
        JsonNode full = YAML.readTree(TestConfigurations.full());
        Set<String> checked = new HashSet<>();
        for (KeyPositions.Place place : KeyPositions.of(full)) {
            JsonNode object = objectOf(place);
            JsonNode otherwise = object.path("properties").path(place.key()).get("default");
            String key = object.path("title") + ": " + place.key();
            if (otherwise == null || isBoundedByANeighbour(place) || (checked.contains(key) && !TestLevel.isFull())) {
                continue;
            }
            JsonNode without = full.deepCopy();
            KeyPositions.find(without, place).remove(place.key());
            JsonNode with = full.deepCopy();
            KeyPositions.find(with, place).set(place.key(), otherwise);
            // What the key was needed for in the example is not under test: a file refused either way says nothing.
            if (TestConfigurations.read(without.toString()) instanceof ConfigResult.Valid(var absent, var _)
                    && TestConfigurations.read(with.toString()) instanceof ConfigResult.Valid(var written, var _)) {
                assertThat(withoutPlaces(absent)).as("%s", place).isEqualTo(withoutPlaces(written));
                checked.add(key);
            }
        }
        assertThat(checked).hasSizeGreaterThan(45);
    }

    /** These defaults give way to a smaller neighbour, as the documentation says. */
    private static boolean isBoundedByANeighbour(KeyPositions.Place place) {
        return place.key().equals("per-try-timeout");
    }

    private static String withoutPlaces(Configuration configuration) {
        // The definition of a canary is a hash of its pool as it is written. The other two tell that a key is written.
        return configuration
                .toString()
                .replaceAll("front\\.yaml:[0-9]+:[0-9]+|(definition|extendsDrain|countsAll)=\\w+", "");
    }

    private static JsonNode objectOf(KeyPositions.Place place) {
        return OBJECTS.entrySet().stream()
                .filter(object -> KeyPositions.matches(place, object.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(JSON.missingNode());
    }

    /** Whether the schema refuses. */
    private static boolean assertSameVerdictOnForm(JsonNode document, String as) {
        boolean bySchema = !SCHEMA.validate(document).isEmpty();
        List<ConfigProblem> problems = TestConfigurations.problems(document.toString());
        if (bySchema) {
            assertThat(problems)
                    .as("refused by the schema, %s: %s", as, SCHEMA.validate(document))
                    .anyMatch(problem -> problem.severity() == Severity.ERROR);
        } else {
            assertThat(problems)
                    .as("accepted by the schema, %s", as)
                    .noneMatch(problem -> FORM.contains(problem.kind()));
        }
        return bySchema;
    }

    private static String change(JsonNode document, TestCase tc) {
        var places = KeyPositions.of(document);
        KeyPositions.Place place = tc.draw(sampledFrom(places));
        ObjectNode parent = KeyPositions.find(document, place);
        String how = switch (tc.draw(integers(0, 4))) {
            case 0 -> {
                parent.remove(place.key());
                yield "removed";
            }
            case 1 -> {
                JsonNode value = parent.remove(place.key());
                parent.set(place.key() + "x", value);
                yield "renamed";
            }
            case 2 -> {
                KeyPositions.Place other = tc.draw(sampledFrom(places));
                parent.set(
                        other.key(),
                        KeyPositions.find(document, other).path(other.key()).deepCopy());
                yield "given " + other;
            }
            case 3 -> {
                KeyPositions.Place other = tc.draw(sampledFrom(places));
                parent.set(
                        place.key(),
                        KeyPositions.find(document, other).path(other.key()).deepCopy());
                yield "set to the value of " + other;
            }
            default -> {
                String value =
                        tc.draw(sampledFrom("true", "5", "-1", "1.5", "null", "\"\"", "\"x y\"", "[]", "{}", "[1]"));
                parent.set(place.key(), JSON.readTree(value));
                yield "set to " + value;
            }
        };
        return place + " " + how;
    }

    /** The schema's objects by title, which is also their heading in the documentation. */
    private static Map<String, JsonNode> objects() {
        Map<String, JsonNode> objects = new LinkedHashMap<>();
        addObjects(SOURCE, objects);
        return objects;
    }

    private static void addObjects(JsonNode node, Map<String, JsonNode> objects) {
        // Without a type, properties only constrain those that are declared elsewhere.
        if (node.has("properties") && (node.has("title") || node.has("type"))) {
            assertThat(node.has("title")).as("the title of %s", node).isTrue();
            objects.put(node.path("title").asString(), node);
        }
        node.values().forEach(child -> addObjects(child, objects));
    }

    private static String shown(@Nullable JsonNode value) {
        if (value == null) {
            return "";
        }
        String text = value.isString() && !value.asString().isEmpty() ? value.asString() : value.toString();
        return "`" + text.replace(",", ", ") + "`";
    }

    private static Map<String, Map<String, String>> documented() {
        Pattern row = Pattern.compile("\\| `([^`]+)` \\| .* \\| (|`[^|]*`) \\| [^|]* \\|");
        Map<String, Map<String, String>> documented = new TreeMap<>();
        String heading = "";
        for (String line : TestConfigurations.referenceLines()) {
            if (line.startsWith("## ")) {
                heading = line.substring(3);
            }
            var matcher = row.matcher(line);
            if (matcher.matches()) {
                documented.computeIfAbsent(heading, _ -> new TreeMap<>()).put(matcher.group(1), matcher.group(2));
            }
        }
        return documented;
    }
}
