package io.headgate.bench.harness;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The command line of a benchmark: {@code --name value} pairs, of which some may repeat, and bare {@code --flag}s.
 * Immutable.
 */
public record BenchArguments(List<String> commandLine, Map<String, List<String>> values) {

    private static final String MARKDOWN = "markdown";

    public BenchArguments {
        commandLine = List.copyOf(commandLine);
        values = Map.copyOf(values);
    }

    /**
     * Parses a command line.
     *
     * @param known names that take a value, without the dashes; {@code markdown} is always known and takes none
     * @throws BenchUsageException for an unknown name or a missing value
     */
    public static BenchArguments parse(Set<String> known, String... commandLine) {
        return parse(known, /* flags= */ Set.of(), commandLine);
    }

    /** The same with more names that take no value. */
    static BenchArguments parse(Set<String> known, Set<String> flags, String... commandLine) {
        var values = new LinkedHashMap<String, List<String>>();
        for (int index = 0; index < commandLine.length; index++) {
            var word = commandLine[index];
            var name = word.startsWith("--") ? word.substring(2) : "";
            if (name.equals(MARKDOWN) || flags.contains(name)) {
                values.put(name, List.of("true"));
            } else if (!known.contains(name)) {
                throw new BenchUsageException(word + ": unknown (expected: --markdown or one of "
                        + Stream.concat(known.stream(), flags.stream())
                                .sorted()
                                .map(each -> "--" + each)
                                .toList()
                        + ")");
            } else if (index + 1 == commandLine.length) {
                throw new BenchUsageException(word + ": no value (expected: one after it)");
            } else {
                index++;
                values.computeIfAbsent(name, _ -> new ArrayList<>()).add(commandLine[index]);
            }
        }
        values.replaceAll((_, given) -> List.copyOf(given));
        return new BenchArguments(Arrays.asList(commandLine), values);
    }

    public boolean flag(String name) {
        return values.containsKey(name);
    }

    /** Every value given for {@code name}, in order; empty when there is none. */
    List<String> all(String name) {
        return values.getOrDefault(name, List.of());
    }

    /** The last value given for {@code name}. */
    public String text(String name, String otherwise) {
        var given = all(name);
        return given.isEmpty() ? otherwise : given.getLast();
    }

    /** The comma-separated words of {@code name}. */
    public List<String> words(String name, String otherwise) {
        return Arrays.stream(text(name, otherwise).split(",", -1))
                .map(String::strip)
                .filter(word -> !word.isEmpty())
                .toList();
    }

    /**
     * The rows that {@code --rows} names, in its order; all when it is not there.
     *
     * @throws BenchUsageException that names them all, for an unknown title
     */
    public <R> List<R> rows(List<R> all, Function<R, String> title) {
        var titles = all.stream().map(title).toList();
        var chosen = new ArrayList<R>();
        for (var word : words("rows", String.join(",", titles))) {
            int index = titles.indexOf(word);
            if (index < 0) {
                throw new BenchUsageException("--rows: " + word + " (expected: one of " + titles + ")");
            }
            chosen.add(all.get(index));
        }
        return chosen;
    }

    /** The whole number given for {@code name}, which has to be in {@code minimum..1000000}. */
    public int number(String name, int minimum, int otherwise) {
        var given = text(name, Integer.toString(otherwise));
        try {
            int number = Integer.parseInt(given);
            if (number >= minimum && number <= 1_000_000) {
                return number;
            }
        } catch (NumberFormatException _) {
            // The message below is the same for what is not a number and what is out of range.
        }
        throw new BenchUsageException(
                "--" + name + ": " + given + " (expected: a whole number " + minimum + "..1000000)");
    }
}
