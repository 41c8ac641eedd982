package io.headgate.importer.nginx;

import io.headgate.importer.match.KnownText;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.match.Truth;
import io.headgate.importer.nginx.LookupTable.Row;
import io.headgate.importer.nginx.Lookups.Kind;
import io.headgate.importer.nginx.Lookups.Lookup;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@code set} directives of an {@code if} without branching. Each variable becomes a lookup of the text that
 * the {@code if} tests, which gives either the new value or the old one.
 */
final class ValueSelection {
    /** Leaves room below Headgate's limit for the maps that use the value. */
    private static final int MAX_DEPTH = 32;

    /** Variables that stand for the listener, or whose few values are better tested by routes. */
    private static final Set<String> BRANCHING = Set.of("scheme", "port", "protocol", "client-certificate.verify");

    private final SymbolicRequest request;
    private final NginxDirective test;
    private final Lookups lookups;
    private final ValueTemplate subject;

    /** The texts that meet the test, if it has no expression. */
    private final List<String> texts = new ArrayList<>();

    private @Nullable SearchRegex regex;
    private boolean isNegated;

    private ValueSelection(SymbolicRequest request, NginxDirective test, ValueTemplate subject) {
        this.request = request;
        this.test = test;
        this.subject = subject;
        lookups = request.server.translation.lookups;
    }

    /** Returns false, and changes no variable that the {@code if} sets, if the request has to branch instead. */
    static boolean run(SymbolicRequest request, NginxDirective test) {
        List<String> words = IfConditions.words(test);
        try {
            if (words.size() == 2) {
                return false;
            }
            var selection = new ValueSelection(request, test, request.expand(test, words.getFirst()));
            return selection.read(words) && selection.assign();
        } catch (UntranslatableException _) {
            return false;
        }
    }

    private boolean read(List<String> words) {
        boolean isPath = subject.equals(SymbolicRequest.PATH);
        KnownText known = request.known(subject);
        if (known.isComplete()
                || BRANCHING.contains(TextConditions.variable(subject))
                || (!isPath && hasPath(subject))
                || !isPlain(subject)) {
            return false;
        } else if (words.size() == 1) {
            isNegated = true;
            texts.addAll(List.of("", "0"));
            return true;
        }
        String operator = words.get(1);
        isNegated = operator.startsWith("!");
        if (operator.matches("!?~\\*?")) {
            regex = request.server.translation.regex(test, words.get(2), operator.endsWith("*"));
            // If the expression does not match, its named groups keep their earlier values.
            boolean hasNewNames = regex.whole().names().keySet().stream()
                    .noneMatch(name -> request.variables.containsKey(name.toLowerCase(Locale.ROOT)));
            return hasNewNames && (!isPath || regex.matches(known) == Truth.DEPENDS);
        }
        ValueTemplate other = request.expand(test, words.get(2));
        texts.add(other.text());
        return operator.matches("!?=") && other.isLiteral() && known.isEqualTo(other.text()) == Truth.DEPENDS;
    }

    /** A map has the path only decoded, whereas a route keeps the client's spelling. */
    private static boolean hasPath(ValueTemplate value) {
        return value.variables().anyMatch(name -> name.equals("path") || name.startsWith("#"));
    }

    private boolean isPlain(ValueTemplate value) {
        return lookups.depth(value) <= MAX_DEPTH
                && lookups.variables(value).stream().allMatch(TextConditions::isTestable);
    }

    private boolean assign() {
        SymbolicRequest inside = request.copy(request.branches);
        Map<ValueTemplate, ValueTemplate> ownGroups = new HashMap<>();
        if (regex != null) {
            inside.captureFromText(test, regex, subject);
            for (int group = 1; group <= Math.min(9, regex.whole().groups()) && !isNegated; group++) {
                ownGroups.put(
                        lookups.group(test, subject, regex, group), ValueTemplate.variable(String.valueOf(group)));
            }
        }
        Map<String, ValueTemplate> captures = new HashMap<>(inside.variables);
        Map<String, ValueTemplate> selected = new LinkedHashMap<>();
        for (NginxDirective set : test.children("set")) {
            String name = set.arg(0).replace("$", "").toLowerCase(Locale.ROOT);
            ValueTemplate value = inside.expand(set, set.arg(1));
            ValueTemplate old = request.server.translation.table(name).isPresent()
                    ? request.expand(set, set.arg(0))
                    : request.variables.getOrDefault(name, ValueTemplate.EMPTY);
            if (name.matches("args|limit_rate")
                    || Stream.of(value, old)
                            .anyMatch(each -> hasPath(each)
                                    || lookups.depth(each) > MAX_DEPTH
                                    || lookups.variables(each).stream().anyMatch(PathCaptures::isUnknown))) {
                return false;
            }
            inside.variables.put(name, value);
            selected.put(name, value.equals(old) ? old : lookup(name, inlined(value, ownGroups), old));
        }
        request.variables.putAll(captures);
        request.variables.putAll(selected);
        test.use().children("set").forEach(NginxDirective::use);
        return true;
    }

    private static ValueTemplate inlined(ValueTemplate value, Map<ValueTemplate, ValueTemplate> groups) {
        return value.replace(name -> {
            ValueTemplate variable = ValueTemplate.variable(name);
            return Objects.requireNonNullElse(groups.get(variable), variable);
        });
    }

    private ValueTemplate lookup(String name, ValueTemplate value, ValueTemplate old) {
        Map<String, ValueTemplate> arguments = new HashMap<>();
        ValueTemplate ifMatches = Lookups.withParameters(isNegated ? old : value, arguments);
        ValueTemplate otherwise = Lookups.withParameters(isNegated ? value : old, arguments);
        List<Row> rows = regex == null
                ? texts.stream().map(text -> Row.of(text, ifMatches)).toList()
                : List.of(Row.of(regex, ifMatches));
        return lookups.of(
                test,
                new Lookup(Kind.SELECTION, name, subject, LookupTable.inOrder(rows, otherwise), arguments),
                request.server);
    }
}
