package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.AllOf;
import io.headgate.importer.haproxy.AclCondition.AnyOf;
import io.headgate.importer.haproxy.AclCondition.Negation;
import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.haproxy.AclCondition.Undecidable;
import io.headgate.importer.haproxy.AclCondition.ValueTest;
import io.headgate.importer.haproxy.AclPattern.Mode;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.header.HeaderAddresses;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTable;
import io.headgate.importer.output.ValueTemplate;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns map files, and the long lists of ACLs, into {@code maps}. Confined to one import. */
final class SampleMaps {
    /** A converter such as {@code map_beg(FILE,DEFAULT)}. */
    static final Pattern CONVERTER =
            Pattern.compile("map(?:_(str|beg|end|sub|dir|dom|reg|ip)(?:_(?:str|int|ip))?)?\\(([^,)]+)(?:,([^)]*))?\\)");

    /** A longer list is written once, and looked up in constant time. */
    static final int MAX_INLINE_PATTERNS = 32;

    /** The start of the names of the maps that yield the edited {@code Host}, which conditions can test. */
    static final String REPLACED_HOST = "host-replaced";

    private static final int MAX_TESTS_IN_CHOICE = 4;

    /** A use of a map in a template, or in the key of a limit. */
    private static final Pattern REFERENCE = Pattern.compile("(?:\\$\\{map\\.|map:)([\\w-]+)");

    private static final String OCTET = "0*(" + HeaderAddresses.OCTET + ")";
    private static final String IPV6 = "((?i:" + HeaderAddresses.IPV6 + "|[\\da-f:]*:" + HeaderAddresses.IPV4 + "))";

    private static final ValueTemplate LISTED = ValueTemplate.literal("1");

    /** The variables that both a condition and the key of a limit can use. */
    private static final Pattern TESTABLE =
            Pattern.compile("decoded-path|\\??query|uri|authority|host|client|method|(header|cookie|query)\\..*");

    private record Use(FetchedSample key, String converter) {}

    private record Replacement(String name, ValueTemplate text, String regex, ValueTemplate with) {}

    private final OutputConfig output;

    private final Map<String, Replacement> replacements = new HashMap<>();
    private final Map<Use, FetchedSample> lookups = new HashMap<>();
    private final Map<ValueTest, AclCondition> lists = new HashMap<>();

    SampleMaps(OutputConfig output) {
        this.output = output;
    }

    /** Returns the keys and values of a map file, in its order. */
    static List<Map.Entry<String, String>> entries(List<String> lines) {
        return lines.stream()
                .map(line -> line.split("\\s+", 2))
                .filter(words -> words.length == 2)
                .map(words -> Map.entry(words[0], words[1]))
                .toList();
    }

    /** Applies a converter that {@link #CONVERTER} has matched. */
    FetchedSample lookUp(FetchedSample key, MatchResult converter, HaproxyFile file, HaproxyDirective line) {
        Optional<List<String>> lines = file.lines(converter.group(2), line);
        boolean canBeRead =
                Objects.requireNonNullElse(converter.group(1), "str").matches("str|beg|ip");
        if (lines.isEmpty() && !canBeRead) {
            return new FetchedSample.Unavailable(converter.group(2) + " is not on this machine.");
        }
        if (lines.isEmpty()) {
            line.entry().differs(converter.group(2) + " is not on this machine, so Headgate reads it when it runs.");
        }
        Path absent = lines.isEmpty() ? file.path(converter.group(2), line) : null;
        return lookups.computeIfAbsent(
                new Use(key, converter.group()),
                _ -> lookUp(key, converter, entries(lines.orElse(List.of())), absent, line));
    }

    private FetchedSample lookUp(
            FetchedSample key,
            MatchResult converter,
            List<Map.Entry<String, String>> entries,
            @Nullable Path absent,
            HaproxyDirective line) {
        String method = Objects.requireNonNullElse(converter.group(1), "str");
        boolean isPath = key instanceof FetchedSample.Part part && part.subject() == Subject.PATH;
        boolean isFolded = key instanceof FetchedSample.Part part && part.folded();
        FetchedSample unfolded =
                key instanceof FetchedSample.Part part ? FetchedSample.part(part.subject(), part.name()) : key;
        boolean isBase = key instanceof FetchedSample.Base(FetchedSample.Part _);
        Optional<ValueTemplate> text = isPath || isBase
                ? Optional.of((isBase ? ValueTemplate.variable("authority") : ValueTemplate.EMPTY)
                        .plus(ValueTemplate.variable("decoded-path")))
                : unfolded.template();
        if (text.isEmpty()
                || text.get()
                        .toString()
                        .matches("(?s).*\\$\\{(path|[1-9]|request-id|map\\.(path|seconds|milliseconds)[-0-9]*)}.*")) {
            return SampleExpressions.unavailable(converter.group() + " of this value");
        }
        var table = new OutputTable(text.get())
                .match(
                        switch (method) {
                            case "beg" -> OutputTable.Match.PREFIX;
                            case "ip" -> OutputTable.Match.NETWORK;
                            default -> OutputTable.Match.EXACT;
                        });
        if (isFolded) {
            table.ignoreCase();
        }
        if (absent != null) {
            table.file(absent);
        }
        for (Map.Entry<String, String> entry : entries) {
            String name = (isPath || isBase) && !method.equals("reg") ? decoded(entry.getKey()) : entry.getKey();
            boolean canMatch = !isFolded || method.equals("reg") || name.equals(name.toLowerCase(Locale.ROOT));
            if (canMatch && !add(table, method, name, isFolded, ValueTemplate.literal(entry.getValue()))) {
                return new FetchedSample.Unavailable(
                        "Headgate cannot match the key " + name + " of " + converter.group(2) + ".");
            }
        }
        String otherwise = Objects.requireNonNullElse(converter.group(3), "");
        table.otherwise(ValueTemplate.literal(otherwise));
        FetchedSample value = declare(
                converter.group(2).replaceAll(".*/|\\.\\w+$", ""), table.build().source(line.entry()));
        if (isPath || isBase || key instanceof FetchedSample.Target) {
            value = new FetchedSample.Approximate(value, "A map does not see every spelling of a path.");
        }
        return absent != null
                ? value
                : new FetchedSample.Lookup(
                        key, method, entries.stream().map(Map.Entry::getKey).toList(), !otherwise.isEmpty(), value);
    }

    private static boolean add(OutputTable table, String method, String key, boolean ignoreCase, ValueTemplate value) {
        if (method.equals("ip")) {
            return AclComparison.network(key)
                    .map(network -> table.entry(network, value))
                    .isPresent();
        }
        if (method.matches("str|beg")) {
            table.entry(key, value);
            return true;
        }
        var pattern = new AclPattern(Objects.requireNonNull(AclComparison.MODES.get(method)), key, ignoreCase);
        boolean fits = pattern.fits(AclMatchWriter.MAX_PATTERN_LENGTH);
        if (fits) {
            table.pattern(pattern.regex(".*"), value);
        }
        return fits;
    }

    private static String decoded(String path) {
        return URLDecoder.decode(
                path.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** Returns a text that is the replacement if an expression matches the whole of another, and else that one. */
    ValueTemplate replaced(String name, ValueTemplate text, String regex, ValueTemplate replacement) {
        ValueTemplate result =
                add(name, new OutputTable(text).pattern(regex, replacement).otherwise(text));
        replacements.put(variableOf(result), new Replacement(name, text, regex, replacement));
        return result;
    }

    /** Returns a variable that conditions and limits can use for a text. It has the path in its decoded form. */
    Optional<String> testable(ValueTemplate text) {
        return decoded(text, /* hasGroups= */ false)
                .filter(value -> !value.isLiteral())
                .map(value -> variableOf(value.parts().size() == 1 ? value : copy(value)));
    }

    /** Returns a map that has the value of a text. */
    ValueTemplate copy(ValueTemplate text) {
        return add("text", new OutputTable(text).otherwise(text));
    }

    private Optional<ValueTemplate> decoded(ValueTemplate text, boolean hasGroups) {
        Map<String, ValueTemplate> values = new HashMap<>();
        for (String name : text.variables().toList()) {
            Replacement map = replacements.get(name);
            Optional<ValueTemplate> value = map != null
                    ? decoded(map.text(), /* hasGroups= */ false)
                            .flatMap(key -> decoded(map.with(), /* hasGroups= */ true)
                                    .map(with -> replaced(
                                            key.equals(map.text()) ? map.name() : "decoded-path",
                                            key,
                                            map.regex(),
                                            with)))
                    : Optional.of(name.equals("path") ? "decoded-path" : name)
                            .filter(known -> TESTABLE.matcher(known).matches() || (hasGroups && known.matches("[1-9]")))
                            .map(ValueTemplate::variable);
            if (value.isEmpty()) {
                return value;
            }
            values.put(name, value.get());
        }
        return Optional.of(text.replace(name -> values.getOrDefault(name, ValueTemplate.EMPTY)));
    }

    /** Returns a text that is one value if a condition holds, and else another. Only simple conditions have one. */
    Optional<ValueTemplate> choice(String name, AclCondition condition, ValueTemplate then, ValueTemplate otherwise) {
        Optional<ValueTemplate> result;
        switch (condition) {
            case ValueTest test -> result = choice(name, test, then, otherwise);
            case Negation(var negated) -> result = choice(name, negated, /* then= */ otherwise, /* otherwise= */ then);
            case AllOf(var parts) -> {
                result = Optional.of(then);
                for (AclCondition part : parts.reversed()) {
                    result = result.flatMap(inner -> choice(name, part, inner, otherwise));
                }
            }
            case AnyOf(var parts) -> {
                result = Optional.of(otherwise);
                for (AclCondition part : parts.reversed()) {
                    result = result.flatMap(inner -> choice(name, part, then, inner));
                }
            }
            case Undecidable _, AclCondition.RateExceeded _ -> result = Optional.empty();
        }
        // A chain of maps has a limited length.
        return result.filter(_ -> condition.leaves().count() <= MAX_TESTS_IN_CHOICE);
    }

    private Optional<ValueTemplate> choice(String name, ValueTest test, ValueTemplate then, ValueTemplate otherwise) {
        Subject subject = test.subject();
        if (subject == Subject.CLIENT || subject == Subject.ADDRESS) {
            var listed = (ValueTest) lists.computeIfAbsent(test, this::asLookup);
            return choice(name, listed, then, otherwise);
        }
        if ((subject == Subject.HEADER || subject == Subject.HEADER_ITEM)
                && test.patterns().contains(AclPattern.ANYTHING)) {
            return Optional.of(unlessEmpty(name, ValueTemplate.variable("header." + test.name()), then, otherwise));
        }
        if (!subject.isSingleText()
                || subject == Subject.HOST
                || test.readsResponse()
                || (subject == Subject.PATH
                        && test.patterns().stream().anyMatch(each -> each.text().contains("%")))) {
            return Optional.empty();
        }
        var table = new OutputTable(
                subject == Subject.PATH
                        ? ValueTemplate.variable("decoded-path")
                        : FetchedSample.part(subject, test.name()).template().orElseThrow());
        test.patterns()
                .forEach(pattern -> table.pattern(
                        pattern.text().isEmpty() && pattern.mode() == Mode.EXACT ? "(?:)" : pattern.regex(".*"), then));
        return Optional.of(add(name, table.otherwise(otherwise)));
    }

    /** Returns a text that is one value unless a key is empty, and else another. */
    ValueTemplate unlessEmpty(String name, ValueTemplate key, ValueTemplate then, ValueTemplate ifEmpty) {
        return add(name, new OutputTable(key).entry("", ifEmpty).otherwise(then));
    }

    /** Returns one of the values between a header's commas, or a default unless it matches. */
    ValueTemplate item(String header, int position, String regex, ValueTemplate otherwise) {
        return add(
                header,
                new OutputTable(ValueTemplate.variable("header." + header))
                        .pattern(inList("(" + regex + ")", position), ValueTemplate.variable("1"))
                        .otherwise(otherwise));
    }

    /**
     * Returns the address in one value of a header, without a port, or a default if there is none.
     *
     * @param isStrict true for {@code hdr_ip}, which accepts only a port behind an IPv4 address, and brackets around
     *     an IPv6 address. The conversion of a text ignores whatever follows an IPv4 address.
     */
    ValueTemplate address(String header, int position, boolean isStrict, ValueTemplate otherwise) {
        ValueTemplate dotted = ValueTemplate.variable("1");
        for (String group : List.of("2", "3", "4")) {
            dotted = dotted.plus(".").plus(ValueTemplate.variable(group));
        }
        String ipv4 = String.join("\\.", Collections.nCopies(4, OCTET))
                + (isStrict ? "(?::\\d{1,5})?" : "(?:[^\\d.,][^,]*)?");
        return add(
                header,
                new OutputTable(ValueTemplate.variable("header." + header))
                        .pattern(inList(ipv4, position), dotted)
                        .pattern(
                                inList(isStrict ? "\\[?" + IPV6 + "\\]?" : IPV6, position), ValueTemplate.variable("1"))
                        .otherwise(otherwise));
    }

    /** @param position of the value: 1 for the first, and -1 for the last */
    private static String inList(String regex, int position) {
        return position > 0
                ? "[^,]*,".repeat(position - 1) + " *" + regex + " *(?:,.*)?"
                : HeaderAddresses.lastValue(" *" + regex, ",", " *" + ",[^,]*".repeat(-position - 1));
    }

    /** Returns the name of the variable that a text starts with. */
    static String variableOf(ValueTemplate text) {
        return text.variables().findFirst().orElseThrow();
    }

    /** Declares a map, and returns its variable. */
    ValueTemplate add(String name, OutputTable table) {
        return declare(name, table.build()).template().orElseThrow();
    }

    /** Returns a group of an expression that matches the whole of a variable. */
    ValueTemplate group(String name, String variable, String regex) {
        return output.addMap(
                name,
                new OutputTable(ValueTemplate.variable(variable))
                        .pattern(regex, ValueTemplate.variable("1"))
                        .build());
    }

    private FetchedSample declare(String name, OutputMap table) {
        String variable = output.addMap(name, table).toString();
        return FetchedSample.part(Subject.VARIABLE, variable.substring(2, variable.length() - 1));
    }

    /** Removes the maps of the conditions that turned out to make no difference. A map uses only earlier ones. */
    void removeUnused() {
        OutputMap maps = output.document().map("maps");
        Set<String> used = new HashSet<>();
        Consumer<Object> note =
                part -> REFERENCE.matcher(part.toString()).results().forEach(map -> used.add(map.group(1)));
        output.document().entries().forEach((key, section) -> note.accept(key.equals("maps") ? "" : section));
        for (Map.Entry<String, Object> map :
                List.copyOf(maps.entries().entrySet()).reversed()) {
            if (used.contains(map.getKey())) {
                note.accept(map.getValue());
            } else {
                maps.remove(map.getKey());
            }
        }
    }

    /** Returns conditions in which the long lists of hosts and clients are lookups. */
    List<AclCondition> compact(List<AclCondition> conditions) {
        return conditions.stream()
                .map(condition -> condition.mapLeaves(leaf -> leaf instanceof ValueTest test
                                && (test.patterns().size() > MAX_INLINE_PATTERNS || test.subject() == Subject.ADDRESS)
                        ? lists.computeIfAbsent(test, this::asLookup)
                        : leaf))
                .toList();
    }

    private AclCondition asLookup(ValueTest test) {
        boolean ignoreCase = test.patterns().getFirst().ignoreCase();
        boolean isAddress = test.subject() == Subject.CLIENT || test.subject() == Subject.ADDRESS;
        boolean isUniform = test.patterns().stream()
                .allMatch(each -> each.mode() == Mode.EXACT && each.ignoreCase() == ignoreCase && !each.isDeferred());
        if (!isUniform
                || (!isAddress
                        && test.subject() != Subject.AUTHORITY
                        && !(test.subject() == Subject.HOST && ignoreCase))) {
            return test;
        }
        var table = new OutputTable(
                FetchedSample.part(test.subject(), test.name()).template().orElseThrow());
        if (isAddress) {
            table.match(OutputTable.Match.NETWORK);
        } else if (ignoreCase) {
            table.ignoreCase();
        }
        test.patterns().forEach(pattern -> table.entry(pattern.text(), LISTED));
        var listed = (FetchedSample.Part) declare(isAddress ? "clients" : "hosts", table.build());
        return AclCondition.test(Subject.VARIABLE, listed.name(), List.of(AclPattern.exactly(LISTED.text())));
    }
}
