package io.headgate.cli.coordination;

import io.headgate.cli.coordination.ObjectDefinition.Formula;
import io.headgate.cli.coordination.ObjectDefinition.Operation;
import io.headgate.cli.coordination.expression.CelExpression;
import io.headgate.cli.coordination.expression.CelValues;
import io.headgate.cli.coordination.expression.ExpressionException;
import io.headgate.cli.coordination.expression.ExpressionScope;
import io.headgate.cli.coordination.expression.TypeAdvice;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlNode.ScalarKind;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.coordination.ReplicatedObject;
import io.headgate.coordination.ReplicatedObject.MergeOrder;
import io.headgate.coordination.SearchBounds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads one entry of a claims file's {@code objects}, and compiles its expressions. Used for one read. */
final class ObjectDefinitionReader {
    /** The most entries of a mapping, such as variables or invariants. */
    private static final int MAX_ENTRIES = 64;

    private static final String LITERAL = "a boolean, a whole number, a string, a list or a mapping";

    static final String QUOTING =
            "Put an expression in double quotes if it begins with one of ! ' [ {, contains \": \" or"
                    + " \" #\", or has a comma or bracket inside { }.";

    /** The syntax errors of an expression that YAML has cut short. */
    private static final Pattern CUT_SHORT = Pattern.compile("unexpected end of the expression|Close the string");

    private final Map<String, Object> state = new LinkedHashMap<>();
    private final Map<String, String> stateTypes = new LinkedHashMap<>();
    private ExpressionScope stateScope = new ExpressionScope();

    private ObjectDefinitionReader() {}

    /** Returns null after recording problems. */
    static @Nullable ObjectDefinition read(YamlValue value) {
        int before = value.problems().count();
        ObjectDefinition object = value.object(new ObjectDefinitionReader()::object);
        if (object == null || value.problems().count() > before) {
            return null;
        }
        if (object.invariants().isEmpty() && !object.hasResults()) {
            return value.error(
                    Kind.MISSING_KEY, "the object promises nothing. Add invariants, or a result to an operation.");
        }
        long requests =
                object.operations().stream().mapToLong(Operation::combinations).sum();
        if (requests > ReplicatedObject.MOST_REQUESTS) {
            return value.error(
                    Kind.VALUE,
                    requests + " combinations of an operation and its arguments (expected: at most "
                            + ReplicatedObject.MOST_REQUESTS + "). Two values for a parameter are usually enough.");
        }
        return object;
    }

    static String word(MergeOrder merge) {
        return merge.name().toLowerCase(Locale.ROOT);
    }

    private ObjectDefinition object(YamlSection section) {
        Objects.requireNonNullElse(section.require("state", ObjectDefinitionReader::someEntries), List.<Named>of())
                .forEach(this::stateVariable);
        List<String> processes = section.read("processes", List.of(), ObjectDefinitionReader::processes);
        MergeOrder merge = section.read(
                "merge",
                MergeOrder.COMMUTATIVE,
                value -> value.oneOf(List.of(MergeOrder.values()), ObjectDefinitionReader::word));
        List<Operation> operations = section.require(
                "operations",
                value -> someEntries(value).stream()
                        .map(entry -> entry.value().object(keys -> operation(entry, keys, processes)))
                        .filter(Objects::nonNull)
                        .toList());
        var invariants = new LinkedHashMap<String, Formula>();
        for (Named entry : entries(section, "invariants")) {
            add(invariants, entry.name(), formula(entry.value(), stateScope, "bool"));
        }
        return new ObjectDefinition(state, processes, merge, operations == null ? List.of() : operations, invariants);
    }

    private void stateVariable(Named entry) {
        Object value = limitedLiteral(entry.value());
        String type = value == null ? ExpressionScope.ANY_TYPE : CelValues.typeName(value);
        add(state, entry.name(), value);
        stateTypes.put(entry.name(), type);
        stateScope = declare(stateScope, entry, type);
    }

    private static @Nullable List<String> processes(YamlValue value) {
        List<String> names = value.list(name -> name.text(TextRule.NAME));
        if (names != null
                && (names.size() < 2
                        || names.size() > SearchBounds.MOST_PROCESSES
                        || Set.copyOf(names).size() < names.size())) {
            return value.wrong("2.." + SearchBounds.MOST_PROCESSES + " different names");
        }
        return names;
    }

    private Operation operation(Named named, YamlSection section, List<String> processes) {
        ExpressionScope scope = stateScope
                .withChoice(ObjectDefinition.PROCESS, ObjectDefinition.processNames(processes))
                .with(ObjectDefinition.ID, "string");
        var parameters = new LinkedHashMap<String, List<Object>>();
        for (Named entry : entries(section, "parameters")) {
            List<Object> domain = domain(entry.value());
            List<String> types =
                    domain.stream().map(CelValues::typeName).distinct().toList();
            parameters.put(entry.name(), domain);
            scope = declare(scope, entry, types.size() == 1 ? types.getFirst() : ExpressionScope.ANY_TYPE);
        }
        Formula guard = formula(section.find("guard"), scope, "bool");
        var lets = new LinkedHashMap<String, Formula>();
        for (Named entry : entries(section, "let")) {
            Formula let = formula(entry.value(), scope, ExpressionScope.ANY_TYPE);
            add(lets, entry.name(), let);
            scope = declare(
                    scope,
                    entry,
                    let == null ? ExpressionScope.ANY_TYPE : let.expression().typeName());
        }
        var effect = new LinkedHashMap<String, Formula>();
        for (Named entry : entries(section, "effect")) {
            String type = stateTypes.get(entry.name());
            if (type == null) {
                entry.refuseName(
                        Kind.UNKNOWN_NAME,
                        "not a state variable (expected: one of " + String.join(", ", stateTypes.keySet()) + ")");
            } else {
                add(effect, entry.name(), formula(entry.value(), scope, type));
            }
        }
        Formula result = formula(section.find("result"), scope, ExpressionScope.ANY_TYPE);
        if (!section.has("effect") && !section.has("result")) {
            section.missingOneOf("effect", "result");
        }
        String place = named.keyAt() + " " + named.value().path();
        return new Operation(named.name(), place, parameters, guard, lets, effect, result);
    }

    private static List<Object> domain(YamlValue value) {
        if (!(value.node() instanceof YamlNode.Sequence) || value.isEmptyList()) {
            value.wrong("a list of the values to try, such as [1, 2]");
            return List.of();
        }
        return limitedLiteral(value) instanceof List<?> values
                ? values.stream().<Object>map(each -> each).distinct().toList()
                : List.of();
    }

    private static ExpressionScope declare(ExpressionScope scope, Named entry, String type) {
        String name = entry.name();
        if (!ExpressionScope.isName(name)) {
            entry.refuseName(Kind.VALUE, "invalid variable name (expected: a letter, then letters, digits and '_')");
        } else if (ExpressionScope.isReserved(name)
                || name.equals(ObjectDefinition.PROCESS)
                || name.equals(ObjectDefinition.ID)) {
            entry.refuseName(Kind.VALUE, name + " is reserved in expressions. Choose another name.");
        } else if (scope.has(name)) {
            entry.refuseName(Kind.DUPLICATE, name + " is already a variable. Choose another name.");
        } else {
            return scope.with(name, type);
        }
        return scope;
    }

    private static @Nullable Formula formula(@Nullable YamlValue value, ExpressionScope scope, String type) {
        if (value == null) {
            return null;
        }
        if (!(value.node() instanceof YamlNode.Scalar scalar)
                || scalar.kind() == ScalarKind.NULL
                || scalar.text().isBlank()) {
            return value.wrong("a CEL expression; in double quotes if it begins with a bracket or a quote");
        }
        String text = scalar.kind() == ScalarKind.BOOLEAN ? scalar.text().toLowerCase(Locale.ROOT) : scalar.text();
        try {
            CelExpression expression = scope.compile(text);
            String found = expression.typeName();
            if (!found.equals(type)
                    && !found.equals(ExpressionScope.ANY_TYPE)
                    && !type.equals(ExpressionScope.ANY_TYPE)) {
                return value.error(
                        Kind.TYPE,
                        "the expression has type " + found + " (expected: " + type + ")"
                                + TypeAdvice.forMixing(List.of(found, type)));
            }
            return new Formula(expression, value, type);
        } catch (ExpressionException e) {
            // The position within a folded or escaped scalar is unknown, so the message quotes the text there.
            String near = scalar.contentColumns() >= 0 || e.offset() == 0 || e.offset() >= text.length()
                    ? ""
                    : ", at: "
                            + YamlValue.shown(text.substring(e.offset())
                                    .lines()
                                    .findFirst()
                                    .orElse(""));
            boolean isUnquoted = scalar.contentColumns() == 0;
            String problem = isUnquoted && CUT_SHORT.matcher(e.problem()).find()
                    ? e.problem().replaceFirst("\\.?$", ". ") + QUOTING
                    : e.problem() + near;
            return value.errorAtCharacter(e.offset(), Kind.SYNTAX, problem);
        }
    }

    private static @Nullable Object limitedLiteral(YamlValue value) {
        Object literal = literal(value);
        return literal == null || CelValues.size(literal) <= CelValues.MAX_SIZE
                ? literal
                : value.wrong("at most " + CelValues.MAX_SIZE + " elements");
    }

    private static @Nullable Object literal(YamlValue value) {
        return switch (value.node()) {
            case YamlNode.Sequence _ -> value.list(ObjectDefinitionReader::literal);
            case YamlNode.Mapping _ -> {
                Map<Object, Object> map = CelValues.newMap();
                value.forEachNamed(entry -> add(map, entry.name(), literal(entry.value())));
                yield map;
            }
            case YamlNode.Scalar scalar ->
                switch (scalar.kind()) {
                    case TEXT -> scalar.text();
                    case BOOLEAN -> value.flag();
                    case INTEGER -> integer(value, scalar.text());
                    case NULL, DECIMAL -> value.wrongType(LITERAL);
                };
        };
    }

    private static @Nullable Long integer(YamlValue value, String digits) {
        try {
            return Long.valueOf(digits);
        } catch (NumberFormatException _) {
            return value.wrong("a whole number of 64 bits, in decimal digits");
        }
    }

    private static List<Named> entries(YamlSection section, String key) {
        return section.read(key, List.of(), ObjectDefinitionReader::entries);
    }

    private static List<Named> entries(YamlValue value) {
        List<Named> entries = new ArrayList<>(value.named());
        if (entries.size() > MAX_ENTRIES) {
            value.error(Kind.VALUE, entries.size() + " entries (expected: at most " + MAX_ENTRIES + ")");
            entries.clear();
        }
        return entries;
    }

    private static List<Named> someEntries(YamlValue value) {
        if (value.isMapping() && value.named().isEmpty()) {
            value.wrong("at least one entry");
        }
        return entries(value);
    }

    /** Skips a value that could not be read. */
    private static <K, V> void add(Map<K, V> map, K key, @Nullable V value) {
        if (value != null) {
            map.put(key, value);
        }
    }
}
