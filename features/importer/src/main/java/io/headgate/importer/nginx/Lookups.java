package io.headgate.importer.nginx;

import io.headgate.importer.match.RequestCondition;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.nginx.LookupTable.Row;
import io.headgate.importer.nginx.LookupTable.TableFile;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import io.headgate.importer.source.Ledger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Placeholders for the values that Headgate looks up for each request: those of {@code map} and {@code geo}, those that
 * an {@code if} selects, and captures from other texts than the path. A placeholder becomes an entry of {@code maps}
 * only when a route uses it. Where a route needs fixed text, such as the name of a pool, the request branches by the
 * value instead. Confined to one import.
 */
final class Lookups {
    static final ValueTemplate DECODED_PATH = ValueTemplate.variable("decoded-path");

    /** Among the {@link #variables} of a value that only approximates nginx's. */
    static final String SENT_PATH = "~sent-path";

    private static final String PLACEHOLDER = "@";
    private static final String PARAMETER = "=";
    private static final String BEFORE_MARK = "^([^?]*)";
    private static final String AFTER_MARK = "^[^?]*\\?(.*)";
    private static final ValueTemplate URI = ValueTemplate.variable("uri");

    enum Kind {
        TABLE,

        /** The result of an {@code if}. Those with the same key join into one map. */
        SELECTION,

        /** A part of the key. It has no fixed values to branch by. */
        PART,

        /** The path of the target that the client sent, which is neither decoded nor normalised. */
        SENT_PATH
    }

    /**
     * A table with the values that it depends on.
     *
     * @param name the preferred name of the map
     * @param arguments the values of the table's {@linkplain #parameter parameters}
     */
    record Lookup(Kind kind, String name, ValueTemplate key, LookupTable table, Map<String, ValueTemplate> arguments) {
        boolean hasCases() {
            return kind == Kind.TABLE || kind == Kind.SELECTION;
        }

        ValueTemplate filled(ValueTemplate value) {
            return value.replace(variable -> variable.startsWith(PARAMETER)
                    ? Objects.requireNonNull(arguments.get(variable.substring(1)), variable)
                    : ValueTemplate.variable(variable));
        }
    }

    /**
     * @param variables those of Headgate on which the value depends, at any depth
     * @param depth the length of the longest chain of maps
     * @param files those that may supply the value or a part of it, at any depth
     */
    private record Entry(
            Lookup lookup, NginxDirective source, Set<String> variables, int depth, List<TableFile> files) {}

    /** The branches for the values of a lookup. They exclude one another, and the last needs no condition. */
    private record Branches(Map<RequestCondition, ValueTemplate> values, ValueTemplate otherwise) {}

    private record Equation(ValueTemplate value, String text) {}

    private final NginxTranslation translation;
    private final Map<Equation, Boolean> possibleTexts = new HashMap<>();
    private final OutputConfig output;
    private final Map<Lookup, String> placeholders = new HashMap<>();
    private final Map<String, Entry> entries = new HashMap<>();
    private final Map<List<Object>, ValueTemplate> derived = new HashMap<>();
    private final Map<String, Optional<List<String>>> outcomes = new HashMap<>();
    private final Map<ValueTemplate, Boolean> areWords = new HashMap<>();
    private final Map<List<Object>, Branches> branches = new HashMap<>();

    Lookups(NginxTranslation translation, OutputConfig output) {
        this.translation = translation;
        this.output = output;
    }

    /** Returns the variable with which the values of a table refer to an argument. */
    static ValueTemplate parameter(String name) {
        return ValueTemplate.variable(PARAMETER + name);
    }

    /** Returns the placeholder for a lookup, or its value if the key and the rows are fixed. */
    ValueTemplate of(NginxDirective source, Lookup lookup) {
        if (lookup.table().hasOnlyDefault()) {
            return lookup.filled(lookup.table().otherwise());
        } else if (lookup.key().equals(ValueTemplate.EMPTY)
                || (lookup.key().isLiteral() && lookup.table().file().isEmpty())) {
            Optional<ValueTemplate> value = lookup.table().valueOf(lookup.key().text());
            if (value.isPresent()) {
                return lookup.filled(value.get());
            }
        }
        String placeholder = placeholders.get(lookup);
        if (placeholder == null) {
            placeholder = PLACEHOLDER + placeholders.size();
            Set<String> variables = new HashSet<>(variables(lookup.key()));
            int depth = depth(lookup.key()) + 1;
            for (ValueTemplate argument : lookup.arguments().values()) {
                variables.addAll(variables(argument));
                boolean joins = argument.equals(lookup.filled(lookup.table().otherwise())) && next(lookup) != null;
                depth = Math.max(depth, depth(argument) + (joins ? 0 : 1));
            }
            if (lookup.kind() == Kind.SENT_PATH) {
                variables.add(SENT_PATH);
            }
            Set<Ledger.Entry> blocks = new HashSet<>();
            List<TableFile> files = Stream.concat(
                            lookup.table().file().stream(),
                            lookup.arguments().values().stream().flatMap(this::files))
                    .filter(file -> blocks.add(file.block()))
                    .toList();
            placeholders.put(lookup, placeholder);
            entries.put(placeholder, new Entry(lookup, source, variables, depth, files));
        }
        return ValueTemplate.variable(placeholder);
    }

    /** Like {@link #of}, but a lookup of the host has no placeholder if all names of the server get the same value. */
    ValueTemplate of(NginxDirective source, Lookup lookup, ServerTranslator server) {
        List<ValueTemplate> values = forHostNames(lookup, server);
        return values.size() == 1 && lookup.table().file().isEmpty() ? values.getFirst() : of(source, lookup);
    }

    private Stream<TableFile> files(ValueTemplate value) {
        return value.variables().map(entries::get).filter(Objects::nonNull).flatMap(entry -> entry.files().stream());
    }

    private static List<ValueTemplate> forHostNames(Lookup lookup, ServerTranslator server) {
        if (!TextConditions.variable(lookup.key()).equals("host") || !server.hasOnlyExactNames()) {
            return List.of();
        }
        return server.hostNames.stream()
                .flatMap(name -> lookup.table().valueOf(name).stream())
                .map(lookup::filled)
                .distinct()
                .toList();
    }

    /** Returns a group of an expression in a text, which is empty if the expression does not match. */
    ValueTemplate group(NginxDirective source, ValueTemplate text, SearchRegex regex, int group) {
        if (group > 9) {
            return PathCaptures.unknown("group " + group);
        }
        String name = regex.whole().names().entrySet().stream()
                .filter(each -> each.getValue() == group)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(TextConditions.variable(text).replaceFirst(".*\\.|[@#].*", "") + "-group-" + group);
        return part(source, Kind.PART, name, text, regex, group);
    }

    private ValueTemplate part(
            NginxDirective source, Kind kind, String name, ValueTemplate text, SearchRegex regex, int group) {
        var row = Row.of(regex, ValueTemplate.variable(String.valueOf(group)));
        return of(
                source, new Lookup(kind, name, text, LookupTable.inOrder(List.of(row), ValueTemplate.EMPTY), Map.of()));
    }

    /** Returns nginx's {@code $arg_NAME} in a query: the first parameter whose name is the same in any case. */
    ValueTemplate argument(NginxDirective source, ValueTemplate query, String name) {
        String lowerCase = name.toLowerCase(Locale.ROOT);
        SearchRegex regex = translation.regex(source, "^(?:.*?&)??" + WholeRegex.quote(lowerCase) + "=([^&]*)", true);
        return part(source, Kind.PART, "arg-" + lowerCase, query, regex, 1);
    }

    /** Returns a value that finds its cookies as nginx does: the first whose name is the same in any case. */
    ValueTemplate withCookiesInAnyCase(NginxDirective source, ValueTemplate value) {
        if (variables(value).stream().noneMatch(name -> name.startsWith("cookie."))) {
            return value;
        }
        return substituted(value, "cookies", name -> {
            if (!name.startsWith("cookie.")) {
                return null;
            }
            String cookie = name.substring("cookie.".length()).toLowerCase(Locale.ROOT);
            SearchRegex regex =
                    translation.regex(source, "^(?:.*?[;,] *)??" + WholeRegex.quote(cookie) + " *= *([^;]*)", true);
            return part(source, Kind.PART, "cookie-" + cookie, ValueTemplate.variable("header.cookie"), regex, 1);
        });
    }

    /** Returns the path and the query of a value that may have a question mark anywhere. */
    RequestTarget split(NginxDirective source, ValueTemplate target) {
        return new RequestTarget(
                part(source, Kind.PART, "path", target, translation.regex(source, BEFORE_MARK, false), 1),
                part(source, Kind.PART, "query", target, translation.regex(source, AFTER_MARK, false), 1));
    }

    /** Returns a value as a single placeholder, for a key that takes only the name of a map. */
    ValueTemplate whole(NginxDirective source, String name, ValueTemplate value) {
        return isLookup(value)
                ? value
                : part(source, Kind.PART, name, value, translation.regex(source, "^(.*)$", false), 1);
    }

    /** Returns one value if a text equals another, and otherwise a second value. */
    ValueTemplate choice(
            NginxDirective source,
            String name,
            ValueTemplate text,
            String other,
            String then,
            ValueTemplate otherwise) {
        var table = LookupTable.inOrder(List.of(Row.of(other, ValueTemplate.literal(then))), parameter("else"));
        return of(source, new Lookup(Kind.TABLE, name, text, table, Map.of("else", otherwise)));
    }

    /** Returns the variables on which a value depends, in place of the placeholders of lookups. */
    Set<String> variables(ValueTemplate value) {
        return value.variables()
                .flatMap(name -> {
                    Entry entry = entries.get(name);
                    return entry == null ? Stream.of(name) : entry.variables().stream();
                })
                .collect(Collectors.toSet());
    }

    /** Returns how many maps Headgate goes through for a value. */
    int depth(ValueTemplate value) {
        return value.variables()
                .map(entries::get)
                .filter(Objects::nonNull)
                .mapToInt(Entry::depth)
                .max()
                .orElse(0);
    }

    boolean isLookup(ValueTemplate value) {
        return entries.containsKey(TextConditions.variable(value));
    }

    /** Whether a value depends on the path or the query, which an internal redirect changes. */
    boolean dependsOnTarget(ValueTemplate value) {
        return variables(value).stream().anyMatch(name -> name.matches("#.*|(decoded-)?path|[?&]?query.*"));
    }

    /** Returns the value of a lookup of the path for one path, if that is fixed text. */
    Optional<String> forPath(ValueTemplate value, String path) {
        ValueTemplate result =
                substituted(value, path, name -> name.equals("path") ? ValueTemplate.literal(path) : null);
        result = present(result);
        return result.isLiteral() ? Optional.of(result.text()) : Optional.empty();
    }

    /** Replaces the lookups of fixed keys with the values that their files have now. */
    private ValueTemplate present(ValueTemplate value) {
        return value.replace(name -> Optional.ofNullable(entries.get(name))
                .map(Entry::lookup)
                .filter(lookup -> lookup.key().isLiteral())
                .flatMap(lookup -> lookup.table().valueOf(lookup.key().text()).map(lookup::filled))
                .map(this::present)
                .orElse(ValueTemplate.variable(name)));
    }

    /** Returns a value in terms of the target that the client sent, which an internal redirect does not change. */
    ValueTemplate fromSentTarget(NginxDirective source, ValueTemplate value) {
        ValueTemplate path =
                part(source, Kind.SENT_PATH, "sent-path", URI, translation.regex(source, BEFORE_MARK, false), 1);
        ValueTemplate query =
                part(source, Kind.PART, "sent-query", URI, translation.regex(source, AFTER_MARK, false), 1);
        return substituted(value, SENT_PATH, name -> switch (name) {
            case "path", "decoded-path" -> path;
            case "query" -> query;
            case "?query", "&query" -> PathCaptures.unknown("the query from before a rewrite");
            default ->
                name.startsWith("query.")
                        ? argument(source, query, name.substring("query.".length()))
                        : pathCapture(source, name, path);
        });
    }

    private @Nullable ValueTemplate pathCapture(NginxDirective source, String name, ValueTemplate path) {
        return translation
                .captures
                .group(name)
                .map(group -> group(source, path, group.regex(), group.number()))
                .orElse(null);
    }

    /**
     * Replaces variables in a value and in its lookups.
     *
     * @param purpose equal for calls with the same replacements
     * @param replacement returns null for a variable that stays
     */
    private ValueTemplate substituted(
            ValueTemplate value, Object purpose, Function<String, @Nullable ValueTemplate> replacement) {
        return value.replace(name -> {
            Entry entry = entries.get(name);
            if (entry == null) {
                return Objects.requireNonNullElse(replacement.apply(name), ValueTemplate.variable(name));
            }
            return once(List.of("substituted", name, purpose), () -> {
                Lookup lookup = joined(entry.lookup());
                Map<String, ValueTemplate> arguments = new HashMap<>();
                lookup.arguments().forEach((key, each) -> arguments.put(key, substituted(each, purpose, replacement)));
                ValueTemplate key = substituted(lookup.key(), purpose, replacement);
                return of(entry.source(), new Lookup(lookup.kind(), lookup.name(), key, lookup.table(), arguments));
            });
        });
    }

    /** Like {@code computeIfAbsent}, for computations that nest. */
    private ValueTemplate once(List<Object> key, Supplier<ValueTemplate> computation) {
        ValueTemplate value = derived.get(key);
        if (value == null) {
            value = computation.get();
            derived.put(key, value);
        }
        return value;
    }

    /** Returns the selection that another falls back to, if the two can be one map. */
    private @Nullable Lookup next(Lookup lookup) {
        Entry next =
                entries.get(TextConditions.variable(lookup.filled(lookup.table().otherwise())));
        return lookup.kind() == Kind.SELECTION
                        && next != null
                        && next.lookup().kind() == Kind.SELECTION
                        && next.lookup().key().equals(lookup.key())
                ? next.lookup()
                : null;
    }

    private Lookup joined(Lookup first) {
        if (next(first) == null) {
            return first;
        }
        List<Row> rows = new ArrayList<>();
        Map<String, ValueTemplate> arguments = new HashMap<>();
        for (Lookup each = first; each != null; each = next(each)) {
            for (Row row : each.table().rows()) {
                if (row.text() != null || row.regex() != null || next(each) == null) {
                    rows.add(row.with(withParameters(each.filled(row.value()), arguments)));
                }
            }
        }
        ValueTemplate otherwise = rows.removeLast().value();
        return new Lookup(Kind.TABLE, first.name(), first.key(), LookupTable.inOrder(rows, otherwise), arguments);
    }

    /** Returns the value for a row of a table, and adds its variables other than groups to the table's arguments. */
    static ValueTemplate withParameters(ValueTemplate value, Map<String, ValueTemplate> arguments) {
        return value.replace(name -> {
            if (LookupTable.isGroup(name)) {
                return ValueTemplate.variable(name);
            }
            arguments.put(name, ValueTemplate.variable(name));
            return parameter(name);
        });
    }

    /**
     * Returns a value with each of its possible texts converted.
     *
     * @param purpose equal for calls with the same conversion
     * @return nothing, unless the value is one of several fixed texts
     */
    Optional<ValueTemplate> converted(ValueTemplate value, String purpose, UnaryOperator<String> conversion) {
        return presentOutcomes(value).map(_ -> convert(value, purpose, conversion));
    }

    private ValueTemplate convert(ValueTemplate value, String purpose, UnaryOperator<String> conversion) {
        Entry entry = entries.get(TextConditions.variable(value));
        if (entry == null) {
            return ValueTemplate.literal(conversion.apply(value.text()));
        }
        return once(List.of("converted", value, purpose), () -> {
            Lookup lookup = joined(entry.lookup());
            Map<String, ValueTemplate> arguments = new HashMap<>();
            LookupTable table = lookup.table()
                    .copied()
                    .with(row -> withParameters(convert(lookup.filled(row.value()), purpose, conversion), arguments));
            return of(entry.source(), new Lookup(Kind.TABLE, lookup.name(), lookup.key(), table, arguments));
        });
    }

    /** Returns false if the {@code if} blocks that have built a value cannot give it a text. */
    boolean mayBe(ValueTemplate value, String text) {
        return possibleTexts.computeIfAbsent(new Equation(value, text), this::isPossible);
    }

    private boolean isPossible(Equation whole) {
        Set<Equation> seen = new HashSet<>();
        var open = new ArrayDeque<>(List.of(whole));
        while (!open.isEmpty()) {
            Equation next = open.remove();
            List<ValueTemplate.Part> parts = next.value().parts();
            Entry entry = entries.get(TextConditions.variable(next.value()));
            if (!seen.add(next)) {
                continue;
            }
            if (parts.isEmpty()) {
                if (next.text().isEmpty()) {
                    return true;
                }
            } else if (parts.getLast() instanceof ValueTemplate.Literal(var end)) {
                if (next.text().endsWith(end)) {
                    open.add(new Equation(
                            new ValueTemplate(parts.subList(0, parts.size() - 1)),
                            next.text().substring(0, next.text().length() - end.length())));
                }
            } else if (entry == null || entry.lookup().kind() != Kind.SELECTION) {
                return true;
            } else {
                Lookup lookup = entry.lookup();
                lookup.table().rows().forEach(row -> open.add(new Equation(lookup.filled(row.value()), next.text())));
                open.add(new Equation(lookup.filled(lookup.table().otherwise()), next.text()));
            }
        }
        return false;
    }

    /** Returns the texts that a value may have, with the default last, if they are all fixed and in no file. */
    Optional<List<String>> outcomes(ValueTemplate value) {
        return files(value).findAny().isPresent() ? Optional.empty() : presentOutcomes(value);
    }

    /** Like {@link #outcomes}, with the values that files have now. The caller reports that it relies on them. */
    private Optional<List<String>> presentOutcomes(ValueTemplate value) {
        String name = TextConditions.variable(value);
        Entry entry = entries.get(name);
        if (entry == null) {
            return value.isLiteral() ? Optional.of(List.of(value.text())) : Optional.empty();
        } else if (!outcomes.containsKey(name)) {
            Lookup lookup = joined(entry.lookup());
            outcomes.put(
                    name,
                    presentOutcomes(lookup.table().rows().stream()
                            .map(row -> lookup.filled(row.value()))
                            .toList()));
        }
        return Objects.requireNonNull(outcomes.get(name));
    }

    private Optional<List<String>> presentOutcomes(List<ValueTemplate> values) {
        var texts = new LinkedHashSet<String>();
        for (ValueTemplate value : values) {
            Optional<List<String>> its = presentOutcomes(value);
            if (its.isEmpty()) {
                return its;
            }
            its.get().forEach(texts::addLast);
        }
        return Optional.of(List.copyOf(texts));
    }

    /** Branches by the lookups in a value, and returns what it is in the request's branch. Captures remain. */
    ValueTemplate fixed(SymbolicRequest request, NginxDirective directive, ValueTemplate value) {
        return value.replace(name -> {
            Entry entry = entries.get(name);
            ValueTemplate variable = ValueTemplate.variable(name);
            if (entry == null || !entry.lookup().hasCases()) {
                return variable;
            }
            for (TableFile file : entry.files()) {
                file.block()
                        .differs("A route needs fixed text, so only the present values of "
                                + file.path().getFileName() + " are translated. Import again after changing the file.");
            }
            if (isPartOfPath(directive, value, variable)) {
                return variable;
            }
            TextConditions.requireTestable(request, directive, variable);
            List<ValueTemplate> byHost = forHostNames(entry.lookup(), request.server);
            List<Object> key = List.of(name, byHost);
            Branches all = branches.get(key);
            if (all == null) {
                all = branches(directive, variable, byHost);
                branches.put(key, all);
            }
            return fixed(request, directive, taken(request, variable, all));
        });
    }

    /** Whether a lookup only supplies a plain word within the path of a file, which needs no branch. */
    private boolean isPartOfPath(NginxDirective directive, ValueTemplate value, ValueTemplate lookup) {
        boolean isInPath = directive.name().matches("try_files|error_page")
                && (value.text().startsWith("/")
                        || value.parts()
                                .getFirst()
                                .equals(SymbolicRequest.PATH.parts().getFirst()));
        return isInPath
                && areWords.computeIfAbsent(
                        lookup,
                        _ -> presentOutcomes(lookup)
                                .filter(texts -> texts.stream().allMatch(text -> text.matches("[\\w.-]*")))
                                .isPresent());
    }

    private ValueTemplate taken(SymbolicRequest request, ValueTemplate variable, Branches all) {
        for (RequestCondition condition : request.branches.holding()) {
            ValueTemplate value = all.values().get(condition);
            if (value != null) {
                return value;
            }
        }
        // An earlier if may have ruled values out, such as the empty one.
        ValueTemplate subject = derived.getOrDefault(List.of(TextConditions.variable(variable)), variable);
        Predicate<String> passes = TextConditions.known(request, subject);
        Predicate<ValueTemplate> isPossible = value -> !value.isLiteral() || passes.test(value.text());
        List<Map.Entry<RequestCondition, ValueTemplate>> possible = all.values().entrySet().stream()
                .filter(branch -> isPossible.test(branch.getValue()))
                .toList();
        boolean needsDefault = possible.isEmpty() || isPossible.test(all.otherwise());
        for (Map.Entry<RequestCondition, ValueTemplate> branch :
                possible.subList(0, possible.size() - (needsDefault ? 0 : 1))) {
            if (request.branches.holds(branch.getKey())) {
                return branch.getValue();
            }
        }
        return needsDefault ? all.otherwise() : possible.getLast().getValue();
    }

    private Branches branches(NginxDirective directive, ValueTemplate value, List<ValueTemplate> byHost) {
        Map<RequestCondition, ValueTemplate> values = new LinkedHashMap<>();
        Optional<List<String>> texts = byHost.isEmpty() ? presentOutcomes(value) : presentOutcomes(byHost);
        if (texts.isPresent()) {
            for (String text : texts.get().subList(0, texts.get().size() - 1)) {
                String regex = text.isEmpty() ? "^$" : WholeRegex.quote(text);
                values.put(TextConditions.text(declared(directive, value), regex), ValueTemplate.literal(text));
            }
            return new Branches(values, ValueTemplate.literal(texts.get().getLast()));
        }
        // The values are not all fixed, so a second map numbers them.
        Map<ValueTemplate, ValueTemplate> numbers = new LinkedHashMap<>();
        ValueTemplate number = numbered(value, numbers, new HashMap<>());
        List<ValueTemplate> all = List.copyOf(numbers.keySet());
        for (int i = 0; i < all.size() - 1; i++) {
            values.put(TextConditions.text(declared(directive, number), String.valueOf(i + 1)), all.get(i));
        }
        return new Branches(values, all.getLast());
    }

    /** Returns a lookup that gives the number of the value in place of the value, counting from 1. */
    private ValueTemplate numbered(
            ValueTemplate value, Map<ValueTemplate, ValueTemplate> numbers, Map<Entry, ValueTemplate> done) {
        Entry entry = entries.get(TextConditions.variable(value));
        if (entry == null || !entry.lookup().hasCases()) {
            return numbers.computeIfAbsent(value, _ -> ValueTemplate.literal(String.valueOf(numbers.size() + 1)));
        } else if (!done.containsKey(entry)) {
            Lookup lookup = joined(entry.lookup());
            Map<String, ValueTemplate> arguments = new HashMap<>();
            LookupTable table = lookup.table().copied().with(row -> {
                ValueTemplate its = lookup.filled(row.value())
                        .replace(name -> row.regex() != null && LookupTable.isGroup(name)
                                ? group(entry.source(), lookup.key(), row.regex(), Integer.parseInt(name))
                                : ValueTemplate.variable(name));
                return withParameters(numbered(its, numbers, done), arguments);
            });
            done.put(
                    entry,
                    of(
                            entry.source(),
                            new Lookup(Kind.TABLE, lookup.name() + "-case", lookup.key(), table, arguments)));
        }
        return Objects.requireNonNull(done.get(entry));
    }

    /** Replaces the placeholders of lookups with {@code ${map.NAME}}, and declares their maps. */
    ValueTemplate declared(NginxDirective directive, ValueTemplate value) {
        Set<String> variables = variables(value);
        variables.stream().sorted().forEach(name -> PathCaptures.requireKnown(directive, ValueTemplate.variable(name)));
        if (variables.contains(SENT_PATH)) {
            directive.entry().differs("After the rewrite, Headgate takes the old path as the client spelled it.");
        }
        return value.replace(name -> {
            Entry entry = entries.get(name);
            return entry == null ? ValueTemplate.variable(name) : once(List.of(name), () -> declare(directive, entry));
        });
    }

    /** Like {@link #declared}, after replacing what the route's authentication provides. */
    ValueTemplate declared(NginxDirective directive, ValueTemplate value, Map<ValueTemplate, ValueTemplate> identity) {
        return declared(
                directive,
                identity.isEmpty()
                        ? value
                        : substituted(value, Map.copyOf(identity), name -> identity.get(ValueTemplate.variable(name))));
    }

    private ValueTemplate declare(NginxDirective directive, Entry entry) {
        Lookup lookup = joined(entry.lookup());
        NginxDirective source = entry.source();
        ValueTemplate key = declared(directive, forComparison(source, lookup.key()));
        LookupTable table = lookup.table().with(row -> {
            ValueTemplate value = lookup.filled(row.value());
            return value.isLiteral() ? value : declared(directive, withoutRoute(source, value));
        });
        return output.addMap(lookup.name(), table.written(key).source(source.entry()));
    }

    /** Returns a value without the variables that only the action of a route has: its path and its captures. */
    private ValueTemplate withoutRoute(NginxDirective source, ValueTemplate value) {
        return withoutCaptures(source, value)
                .replace(name -> name.equals("path") ? DECODED_PATH : ValueTemplate.variable(name));
    }

    /** Replaces the captures of conditions on the path with lookups. */
    ValueTemplate withoutCaptures(NginxDirective source, ValueTemplate value) {
        return value.replace(name -> Objects.requireNonNullElse(
                pathCapture(source, name, SymbolicRequest.PATH), ValueTemplate.variable(name)));
    }

    /** Returns a value in those variables that have exactly nginx's text, for a key or a condition. */
    ValueTemplate forComparison(NginxDirective source, ValueTemplate value) {
        return withoutRoute(source, value).replace(name -> {
            ValueTemplate variable = ValueTemplate.variable(name);
            if (name.startsWith("query.")) {
                return argument(source, SymbolicRequest.QUERY, name.substring("query.".length()));
            } else if (name.startsWith("cookie.")) {
                source.entry().differs("Headgate compares the name of the cookie in its case.");
            } else if (name.equals("protocol")) {
                source.entry().differs("Headgate has HTTP/2 and HTTP/3 where nginx has HTTP/2.0 and HTTP/3.0.");
            }
            return variable;
        });
    }
}
