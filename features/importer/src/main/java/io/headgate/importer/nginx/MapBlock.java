package io.headgate.importer.nginx;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.match.KnownText;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.match.Truth;
import io.headgate.importer.nginx.LookupTable.Row;
import io.headgate.importer.nginx.LookupTable.TableFile;
import io.headgate.importer.nginx.syntax.IncludedRows;
import io.headgate.importer.nginx.syntax.LongExpressions;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxValues;
import io.headgate.importer.output.OutputTable.Match;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import io.headgate.importer.source.SourceFiles;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A {@code map} or {@code geo} block, read once for all requests.
 *
 * @param key the text with the variables that it looks up
 * @param table its values have {@linkplain Lookups#parameter parameters} in place of nginx's variables
 * @param variables the names of those variables
 */
record MapBlock(String key, LookupTable table, Set<String> variables) {
    /** @throws UntranslatableException if Headgate cannot look values up in the same way */
    static MapBlock of(NginxTranslation translation, NginxDirective block) {
        if (!block.children("include").isEmpty()) {
            throw new UntranslatableException(block, "It includes a file that does not exist on this machine.");
        }
        return block.name().equals("geo") ? geo(block) : map(translation, block);
    }

    /** Returns the table for the variable that a named group of this block's expressions sets. */
    MapBlock group(String name) {
        return new MapBlock(key, table.copied().with(row -> group(row.regex(), name)), Set.of());
    }

    /** nginx tries the texts in any case, then names with wildcards, then the expressions in order. */
    private static MapBlock map(NginxTranslation translation, NginxDirective map) {
        boolean hasHostNames = !map.children("hostnames").isEmpty();
        Set<String> variables = new LinkedHashSet<>();
        List<Row> rows = new ArrayList<>();
        List<Row> wildcards = new ArrayList<>();
        ValueTemplate otherwise = ValueTemplate.EMPTY;
        for (NginxDirective row : map.children()) {
            String source = row.name();
            if (row.args().isEmpty()) {
                continue;
            } else if (row.args().size() > 1) {
                throw map.invalid("too many arguments in the row " + source + ". Is a semicolon missing?");
            }
            boolean ignoresCase = source.startsWith("~*");
            if (source.startsWith("~") && !row.arg(0).contains("$")) {
                LongExpressions.parts(source.substring(ignoresCase ? 2 : 1))
                        .forEach(part -> rows.add(
                                Row.of(translation.regex(map, part, ignoresCase), ValueTemplate.literal(row.arg(0)))));
                continue;
            }
            SearchRegex regex = source.startsWith("~")
                    ? translation.regex(map, source.substring(ignoresCase ? 2 : 1), ignoresCase)
                    : null;
            ValueTemplate value = value(row.arg(0), regex, variables);
            if (regex != null) {
                rows.add(Row.of(regex, value));
            } else if (source.equals("default")) {
                otherwise = value;
            } else {
                String text = text(row);
                (hasHostNames && isWildcard(text) ? wildcards : rows).add(Row.of(text, value));
            }
        }
        var empty = new KnownText("", /* isComplete= */ true);
        if (rows.stream().anyMatch(row -> row.regex() != null && row.regex().matches(empty) == Truth.ALWAYS)) {
            // nginx tries no expression on an empty key.
            rows.add(Row.of("", otherwise));
        }
        boolean matchesHosts =
                (!wildcards.isEmpty() || (hasHostNames && !map.includedRows().isEmpty()))
                        && map.arg(0).equals("$host")
                        && rows.stream().allMatch(MapBlock::isForHost)
                        && wildcards.stream().allMatch(MapBlock::isForHost);
        rows.addAll(
                0, matchesHosts ? wildcards : asPatterns(wildcards, source -> translation.regex(map, source, true)));
        boolean lacksWildcards = hasHostNames && !matchesHosts;
        IncludedRows file =
                followed(map, each -> !lacksWildcards || each.rows().stream().noneMatch(row -> isWildcard(text(row))));
        if (file != null && lacksWildcards) {
            map.entry().differs("A wildcard that is added to " + file.path().getFileName() + " has no effect.");
        }
        return new MapBlock(
                map.arg(0),
                new LookupTable(
                        matchesHosts ? Match.HOST : Match.EXACT,
                        /* ignoresCase= */ true,
                        rows,
                        otherwise,
                        tableFile(map, file, MapBlock::text)),
                variables);
    }

    private static String text(NginxDirective row) {
        return row.name().startsWith("\\") ? row.name().substring(1) : row.name();
    }

    private static boolean isWildcard(String text) {
        return text.startsWith("*.") || text.startsWith(".") || text.endsWith(".*");
    }

    /** Returns the largest included file that can be the map's {@code file}, and reports the others as copied. */
    private static @Nullable IncludedRows followed(NginxDirective block, Predicate<IncludedRows> fits) {
        IncludedRows largest = block.includedRows().stream()
                .filter(file -> file.isMapFile() && fits.test(file))
                .max(Comparator.comparingInt(file -> file.rows().size()))
                .orElse(null);
        for (IncludedRows file : block.includedRows()) {
            if (largest == null || !file.path().equals(largest.path())) {
                block.entry().differs(SourceFiles.copied(file.path()));
            }
            if (SourceFiles.isGlob(file.pattern())) {
                block.entry().differs("A new file that matches " + file.pattern() + " has no effect.");
            }
        }
        return largest;
    }

    private static @Nullable TableFile tableFile(
            NginxDirective block, @Nullable IncludedRows file, Function<NginxDirective, String> key) {
        return file == null
                ? null
                : new TableFile(file.path(), file.rows().stream().map(key).collect(Collectors.toSet()), block.entry());
    }

    private static boolean isForHost(Row row) {
        return row.text() == null || TextRule.HOST.accepts(row.text().replaceFirst("^\\*?\\.|\\.\\*$", ""));
    }

    /** Wildcards at the start of a name come first, and then the longer ones. */
    private static List<Row> asPatterns(List<Row> wildcards, Function<String, SearchRegex> compile) {
        Function<Row, String> text = row -> String.valueOf(row.text());
        return wildcards.stream()
                .sorted(Comparator.comparing((Row row) -> text.apply(row).endsWith("*"))
                        .thenComparingInt(
                                row -> -text.apply(row).replace("*", "").length()))
                .map(row -> {
                    String source = WholeRegex.quote(text.apply(row))
                            .replace("\\*", ".+")
                            .replaceFirst("^\\\\\\.", "(?:.+\\\\.)?");
                    return Row.of(compile.apply("^" + source + "\\.?$"), row.value());
                })
                .toList();
    }

    private static ValueTemplate value(String text, @Nullable SearchRegex regex, Set<String> variables) {
        return NginxVariables.replace(text, name -> {
            if (regex != null && LookupTable.isGroup(name)) {
                return Integer.parseInt(name) <= regex.whole().groups()
                        ? ValueTemplate.variable(name)
                        : ValueTemplate.EMPTY;
            }
            ValueTemplate group = group(regex, name);
            if (!group.equals(ValueTemplate.EMPTY)) {
                return group;
            }
            variables.add(name);
            return Lookups.parameter(name);
        });
    }

    private static ValueTemplate group(@Nullable SearchRegex regex, String name) {
        Map<String, Integer> names = regex == null ? Map.of() : regex.whole().names();
        return names.entrySet().stream()
                .filter(group -> group.getKey().equalsIgnoreCase(name))
                .findFirst()
                .map(group -> group.getValue() > 9
                        ? PathCaptures.unknown("group " + group.getValue())
                        : ValueTemplate.variable(String.valueOf(group.getValue())))
                .orElse(ValueTemplate.EMPTY);
    }

    /** The most specific network decides, and of equal ones the last. */
    private static MapBlock geo(NginxDirective geo) {
        Map<String, String> networks = new LinkedHashMap<>();
        NavigableMap<Long, Long> ranges = new TreeMap<>();
        boolean hasRanges = !geo.children("ranges").isEmpty();
        String otherwise = "";
        try {
            for (NginxDirective row : geo.children()) {
                if (row.name().equals("default")) {
                    otherwise = row.arg(0);
                } else if (row.name().equals("delete")) {
                    networks.remove(NginxValues.network(row.arg(0)).toString());
                } else if (hasRanges && !row.args().isEmpty()) {
                    range(row.name(), ranges).forEach(network -> networks.put(network, row.arg(0)));
                } else if (!row.name().matches("ranges|volatile")) {
                    networks.put(network(row), row.arg(0));
                }
            }
        } catch (IllegalArgumentException _) {
            throw new UntranslatableException(geo, "List only networks, or ranges that do not overlap, and a default.");
        }
        IncludedRows file = followed(geo, each -> !hasRanges && isUnchanged(each, networks));
        if (file != null
                && geo.children().stream()
                        .skip(file.end())
                        .anyMatch(row -> !row.name().matches("default|volatile"))) {
            geo.entry()
                    .differs("A network that is added to " + file.path().getFileName()
                            + " takes precedence over a row for the same network after the include.");
        }
        List<Row> rows = new ArrayList<>();
        networks.forEach((network, value) -> rows.add(Row.of(network, ValueTemplate.literal(value))));
        return new MapBlock(
                geo.args().size() > 1 ? geo.arg(0).toLowerCase(Locale.ROOT) : "$remote_addr",
                new LookupTable(
                        Match.NETWORK,
                        /* ignoresCase= */ false,
                        rows,
                        ValueTemplate.literal(otherwise),
                        tableFile(geo, file, MapBlock::network)),
                Set.of());
    }

    private static String network(NginxDirective row) {
        return NginxValues.network(row.name()).toString();
    }

    /** Whether no later row of the block replaces or deletes a network of a file. */
    private static boolean isUnchanged(IncludedRows file, Map<String, String> networks) {
        Map<String, String> own = new HashMap<>();
        file.rows().forEach(row -> own.put(network(row), row.arg(0)));
        return networks.entrySet().containsAll(own.entrySet());
    }

    /** Returns the networks that make up a range, and adds it to the earlier ones. */
    private static List<String> range(String text, NavigableMap<Long, Long> earlier) {
        int dash = text.indexOf('-');
        long first = address(text.substring(0, Math.max(0, dash)));
        long last = address(text.substring(dash + 1));
        Map.Entry<Long, Long> before = earlier.floorEntry(last);
        if (before != null && before.getValue() >= first) {
            throw new IllegalArgumentException("range: " + text + " (expected: no overlap with another)");
        }
        earlier.put(first, last);
        List<String> networks = new ArrayList<>();
        while (first <= last) {
            int bits = Math.min(Long.numberOfTrailingZeros(first), 63 - Long.numberOfLeadingZeros(last - first + 1));
            networks.add("%d.%d.%d.%d/%d"
                    .formatted(first >> 24, (first >> 16) & 255, (first >> 8) & 255, first & 255, 32 - bits));
            first += 1L << bits;
        }
        return networks;
    }

    private static long address(String text) {
        return Integer.toUnsignedLong(
                ByteBuffer.wrap(Inet4Address.ofLiteral(text).getAddress()).getInt());
    }
}
