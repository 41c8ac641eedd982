package io.headgate.cli.coordination;

import io.headgate.cli.coordination.CoordinationClaim.Expectation;
import io.headgate.cli.coordination.CoordinationClaim.Help;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.TextFile;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlReader;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.coordination.CoordinationSearch;
import io.headgate.coordination.NamedGuarantee;
import io.headgate.coordination.NamedSpecification;
import io.headgate.coordination.ReplicaSearch.StartBounds;
import io.headgate.coordination.SearchBounds;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a claims file: its objects, and the claims about those and the built-in ones. Used for one read. */
final class ClaimsFile {
    private static final int MAX_BYTES = 4 << 20;
    private static final int MAX_OBJECTS = 100;
    static final int MAX_STATES = 100_000;

    /** Keeps a search to seconds. With the key {@code states} or {@code operations}, it runs to the end. */
    static final StartBounds DEFAULT_STARTS = new StartBounds(1_000, 200_000);

    private static final Pattern HAS_OBJECTS = Pattern.compile("(?m)^objects:");

    /** The YAML errors that an expression without quotes causes. */
    private static final Pattern LACKS_QUOTES = Pattern.compile(
            "YAML tags|mapping values are not allowed|invalid YAML: (expected|unexpected character) (?!.*U\\+00A0)");

    /** The claims of a file, or its problems. */
    sealed interface Result {
        record Valid(List<CoordinationClaim> claims) implements Result {}

        record Invalid(List<String> problems) implements Result {}
    }

    /** Empty for an object with errors. */
    private final Map<String, Optional<ObjectDefinition>> objects = new LinkedHashMap<>();

    private ClaimsFile() {}

    static Result read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            return bytes.length > MAX_BYTES
                    ? new Result.Invalid(List.of(file + ": the file is too large (expected: at most 4 MiB)"))
                    : read(file.toString(), TextFile.decode(bytes));
        }
    }

    static Result read(String file, String text) {
        if (text.isBlank()) {
            return new Result.Invalid(List.of(file + ":1:1: the file is empty (expected: a mapping with claims)"));
        }
        var problems = new ProblemCollector();
        YamlNode root = YamlReader.read(file, text, problems);
        if (root != null) {
            refuseMergeKeys(root, problems);
        }
        List<CoordinationClaim> claims = root == null || problems.refused()
                ? null
                : new YamlValue(root, "", problems).object(new ClaimsFile()::claims);
        if (claims != null && !problems.refused()) {
            return new Result.Valid(claims);
        }
        var lines = new ArrayList<>(problems.texts());
        if (root == null && HAS_OBJECTS.matcher(text).find() && lines.stream().anyMatch(LACKS_QUOTES.asPredicate())) {
            // Removing the ! of a negation would invert the expression.
            lines.replaceAll(
                    line -> line.replaceFirst("YAML tags are not supported.*", "YAML reads a leading ! as a tag."));
            lines.add(ObjectDefinitionReader.QUOTING);
        }
        return new Result.Invalid(lines);
    }

    private static void refuseMergeKeys(YamlNode node, ProblemCollector problems) {
        if (node instanceof YamlNode.Sequence sequence) {
            sequence.items().forEach(item -> refuseMergeKeys(item, problems));
        } else if (node instanceof YamlNode.Mapping mapping) {
            mapping.members().forEach((key, member) -> {
                if (key.equals("<<")) {
                    problems.error(
                            Kind.SYNTAX,
                            member.keyAt(),
                            "",
                            "the merge key << is not supported. Repeat the keys, or use an alias for a"
                                    + " whole value, such as effect: *name.");
                }
                refuseMergeKeys(member.value(), problems);
            });
        }
    }

    private @Nullable List<CoordinationClaim> claims(YamlSection top) {
        for (YamlValue.Named entry : top.read("objects", List.<YamlValue.Named>of(), YamlValue::named)) {
            if (objects.size() == MAX_OBJECTS) {
                entry.refuseName(Kind.VALUE, "too many objects (expected: at most " + MAX_OBJECTS + ")");
                break;
            }
            objects.put(entry.name(), Optional.ofNullable(ObjectDefinitionReader.read(entry.value())));
        }
        return top.require(
                "claims",
                value -> value.named().stream()
                        .map(entry -> entry.value().object(section -> claim(entry, section)))
                        .filter(Objects::nonNull)
                        .toList());
    }

    /** An object of the file hides a built-in one, so that a new built-in object cannot change a file's meaning. */
    private CoordinationClaim claim(YamlValue.Named entry, YamlSection section) {
        List<String> pieces = Stream.concat(
                        objects.keySet().stream(),
                        Arrays.stream(NamedSpecification.values()).map(NamedSpecification::word))
                .distinct()
                .toList();
        String piece = section.require("piece", value -> value.oneOf(pieces, Function.identity()));
        if (section.has("with")) {
            section.conflict("ordered", "cannot be combined with the key with");
        }
        if (objects.containsKey(piece)) {
            Optional<ObjectDefinition> object = objects.getOrDefault(piece, Optional.empty());
            return object.map(found -> definedClaim(entry, section, found))
                    .orElseGet(() -> unresolvedClaim(entry, section));
        }
        return Arrays.stream(NamedSpecification.values())
                .filter(kind -> kind.word().equals(piece))
                .findFirst()
                .map(kind -> builtInClaim(entry, section, kind))
                .orElseGet(() -> unresolvedClaim(entry, section));
    }

    private static CoordinationClaim builtInClaim(YamlValue.Named entry, YamlSection section, NamedSpecification kind) {
        if (kind.usualSize() == 0) {
            section.conflict("size", kind.word() + " has no size");
        }
        section.notHere("applies only to an object that the file defines", "states");
        boolean canBeShared = kind == NamedSpecification.SEATS || kind == NamedSpecification.LIMIT;
        List<Help> mechanisms = Arrays.stream(Help.values())
                .filter(help -> help != Help.SHARES || canBeShared)
                .toList();
        NamedGuarantee promise = section.read(
                "promise", kind.usualPromise(), value -> value.oneOf(kind.promises(), NamedGuarantee::word));
        return new CoordinationClaim(
                entry.name(),
                new ClaimPiece.BuiltIn(
                        kind, section.integer("size", kind.usualSize(), new IntRange(1, kind.mostSize()))),
                promise,
                section.read("with", Help.NONE, value -> value.oneOf(mechanisms, Help::word)),
                section.list("ordered", value -> value.oneOf(BuiltInFinding.actions(kind), Function.identity())),
                question(section),
                bounds(section, 3, SearchBounds.MOST_PROCESSES),
                expectation(section));
    }

    private static CoordinationClaim definedClaim(YamlValue.Named entry, YamlSection section, ObjectDefinition object) {
        section.notHere("applies only to a built-in object. Change the object's state or parameters", "size");
        Integer states = section.read("states", value -> value.integer(new IntRange(1, MAX_STATES)));
        StartBounds starts = states == null && !section.has("operations")
                ? DEFAULT_STARTS
                : new StartBounds(states == null ? DEFAULT_STARTS.states() : states, StartBounds.UNLIMITED);
        List<Help> mechanisms = List.of(Help.NONE, Help.LEADER, Help.MAJORITY, Help.LEASE);
        int named = object.namedProcesses().size();
        return new CoordinationClaim(
                entry.name(),
                new ClaimPiece.Defined(
                        object,
                        starts,
                        !section.has("operations"),
                        !section.has("processes"),
                        entry.keyAt() + " " + entry.value().path()),
                section.read(
                        "promise",
                        object.promises().getFirst(),
                        value -> object.hasResults() || value.isWord(NamedGuarantee.ITS_OWN.word())
                                ? value.oneOf(object.promises(), NamedGuarantee::word)
                                : value.<NamedGuarantee>error(
                                        Kind.CONFLICT,
                                        "a promise is about results, and no operation of the object has one")),
                section.read("with", Help.NONE, value -> value.oneOf(mechanisms, Help::word)),
                section.list("ordered", value -> value.oneOf(object.actions(), Function.identity())),
                question(section),
                bounds(section, named == 0 ? 3 : named, object.processNames().size()),
                expectation(section));
    }

    /** The file is already rejected. Reads the keys that do not depend on the object, for their own errors. */
    private static CoordinationClaim unresolvedClaim(YamlValue.Named entry, YamlSection section) {
        Stream.of("size", "states", "ordered").forEach(section::find);
        return new CoordinationClaim(
                entry.name(),
                new ClaimPiece.BuiltIn(NamedSpecification.REGISTER, 1),
                section.read(
                        "promise",
                        NamedGuarantee.LINEARIZABLE,
                        value -> value.oneOf(List.of(NamedGuarantee.values()), NamedGuarantee::word)),
                section.word("with", Help.NONE, Help.values()),
                List.of(),
                question(section),
                bounds(section, 3, SearchBounds.MOST_PROCESSES),
                expectation(section));
    }

    private static CoordinationSearch.Question question(YamlSection section) {
        return section.flag("cut-off", false)
                ? CoordinationSearch.Question.PARTITION
                : CoordinationSearch.Question.COORDINATION;
    }

    private static SearchBounds bounds(YamlSection section, int usualProcesses, int mostProcesses) {
        return new SearchBounds(
                section.integer("operations", 4, new IntRange(1, SearchBounds.MOST_OPERATIONS)),
                section.integer("processes", usualProcesses, new IntRange(1, mostProcesses)));
    }

    private static @Nullable Expectation expectation(YamlSection section) {
        return section.read("expect", value -> value.word(Expectation.values()));
    }
}
