package io.headgate.importer.nginx;

import io.headgate.importer.match.KnownText;
import io.headgate.importer.match.PrefixIndex;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.match.Truth;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTable;
import io.headgate.importer.output.OutputTable.Match;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a map, without its key. In the value of a row with an expression, the variables {@code 1} to {@code 9}
 * are its groups. Immutable.
 */
final class LookupTable {
    /** A row for a text, for an expression, or for the default if it has neither. */
    record Row(@Nullable String text, @Nullable SearchRegex regex, ValueTemplate value) {
        static Row of(String text, ValueTemplate value) {
            return new Row(text, null, value);
        }

        static Row of(SearchRegex regex, ValueTemplate value) {
            return new Row(null, regex, value);
        }

        Row with(ValueTemplate other) {
            return new Row(text, regex, other);
        }
    }

    /**
     * An included file that the output names. It may get any rows after the import.
     *
     * @param keys those that it has now
     * @param block where a difference is reported
     */
    record TableFile(Path path, Set<String> keys, Ledger.Entry block) {}

    private final @Nullable TableFile file;
    private final Match match;
    private final boolean ignoresCase;
    private final Map<String, Row> entries = new LinkedHashMap<>();
    private final List<Row> patterns = new ArrayList<>();
    private final PrefixIndex patternIndex = new PrefixIndex();
    private final Row otherwise;
    private final int hash;

    /** @param rows those for texts count before those with expressions */
    LookupTable(Match match, boolean ignoresCase, List<Row> rows, ValueTemplate otherwise, @Nullable TableFile file) {
        this.file = file;
        this.match = match;
        this.ignoresCase = ignoresCase;
        this.otherwise = new Row(null, null, otherwise);
        for (Row row : rows) {
            if (row.text() != null) {
                entries.putIfAbsent(folded(row.text()), row);
            } else if (row.regex() != null) {
                patternIndex.add(row.regex().literalStart(), patterns.size());
                patterns.add(row);
            }
        }
        hash = Objects.hash(entries, patterns, otherwise);
    }

    /** Returns a table in which the first row that matches counts, be it a text or an expression. */
    static LookupTable inOrder(List<Row> rows, ValueTemplate otherwise) {
        List<Row> expressions = rows.stream().filter(row -> row.regex() != null).toList();
        var table = new LookupTable(Match.EXACT, /* ignoresCase= */ false, expressions, otherwise, null);
        List<Row> reachable = new ArrayList<>();
        int earlier = 0;
        for (Row row : rows) {
            if (row.text() == null) {
                earlier++;
                reachable.add(row);
            } else if (table.firstPattern(row.text()) >= earlier) {
                reachable.add(row);
            }
        }
        return new LookupTable(Match.EXACT, /* ignoresCase= */ false, reachable, otherwise, null);
    }

    static boolean isGroup(String variable) {
        return variable.length() == 1 && Character.isDigit(variable.charAt(0));
    }

    private String folded(String text) {
        return ignoresCase ? text.toLowerCase(Locale.ROOT) : text;
    }

    /** Returns the rows in the order in which they count. The last is the default. */
    List<Row> rows() {
        return Stream.of(entries.values(), patterns, List.of(otherwise))
                .flatMap(rows -> rows.stream())
                .toList();
    }

    boolean hasOnlyDefault() {
        return entries.isEmpty() && patterns.isEmpty() && file == null;
    }

    Optional<TableFile> file() {
        return Optional.ofNullable(file);
    }

    /** Returns the table with the rows of its file as its own, so that their values can change, and reports that. */
    LookupTable copied() {
        if (file == null) {
            return this;
        }
        file.block().differs(SourceFiles.copied(file.path()));
        return new LookupTable(match, ignoresCase, rows(), otherwise(), null);
    }

    boolean hasPatterns() {
        return !patterns.isEmpty();
    }

    ValueTemplate otherwise() {
        return otherwise.value();
    }

    /** Returns a table with the same rows and other values. Those of its file must stay the same. */
    LookupTable with(Function<Row, ValueTemplate> value) {
        List<Row> rows = rows().stream().map(row -> row.with(value.apply(row))).toList();
        return new LookupTable(match, ignoresCase, rows, rows.getLast().value(), file);
    }

    /** Returns the present value for a key, with its groups filled in. Networks are left to Headgate. */
    Optional<ValueTemplate> valueOf(String key) {
        if (match == Match.NETWORK) {
            return Optional.empty();
        }
        Row row = entries.get(folded(key));
        if (row == null && match == Match.HOST) {
            row = wildcard(folded(key));
        }
        int position = row == null ? firstPattern(key) : PrefixIndex.END;
        if (position == PrefixIndex.END) {
            return Optional.of(Objects.requireNonNullElse(row, otherwise).value());
        }
        Row pattern = patterns.get(position);
        List<String> groups = Objects.requireNonNull(pattern.regex()).groups(key);
        return Optional.of(pattern.value()
                .replace(name -> isGroup(name)
                        ? ValueTemplate.literal(groups.get(Integer.parseInt(name) - 1))
                        : ValueTemplate.variable(name)));
    }

    /** The longest wildcard at the start of a name counts, and then the longest at its end. */
    private @Nullable Row wildcard(String host) {
        Row row = entries.get("." + host);
        for (int dot = host.indexOf('.'); row == null && dot >= 0; dot = host.indexOf('.', dot + 1)) {
            row = entries.getOrDefault("*" + host.substring(dot), entries.get(host.substring(dot)));
        }
        for (int dot = host.lastIndexOf('.'); row == null && dot >= 0; dot = host.lastIndexOf('.', dot - 1)) {
            row = entries.get(host.substring(0, dot) + ".*");
        }
        return row;
    }

    private int firstPattern(String key) {
        var text = new KnownText(key, /* isComplete= */ true);
        int position = patternIndex.next(text, 0);
        while (position != PrefixIndex.END
                && Objects.requireNonNull(patterns.get(position).regex()).matches(text) != Truth.ALWAYS) {
            position = patternIndex.next(text, position + 1);
        }
        return position;
    }

    /** Returns the entry of {@code maps}, for a table whose values have only Headgate's variables. */
    OutputMap written(ValueTemplate key) {
        OutputTable table = new OutputTable(key).match(match).otherwise(otherwise.value());
        if (ignoresCase
                && (file != null
                        || entries.keySet().stream()
                                .anyMatch(text -> text.chars().anyMatch(Character::isLetter)))) {
            table.ignoreCase();
        }
        Set<String> inFile = Set.of();
        if (file != null) {
            table.file(file.path());
            inFile = file.keys();
        }
        for (Row row : rows()) {
            if (row.text() != null && !inFile.contains(row.text())) {
                table.entry(row.text(), row.value());
            } else if (row.regex() != null) {
                table.pattern(row.regex().whole().regex(), row.value());
            }
        }
        return table.build();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof LookupTable table
                        && hash == table.hash
                        && match == table.match
                        && ignoresCase == table.ignoresCase
                        && file().map(TableFile::path).equals(table.file().map(TableFile::path))
                        && rows().equals(table.rows()));
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
