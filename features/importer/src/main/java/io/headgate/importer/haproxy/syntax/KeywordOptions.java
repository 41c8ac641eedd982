package io.headgate.importer.haproxy.syntax;

import io.headgate.importer.source.Ledger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The options of lines such as {@code bind} and {@code server}: keywords, some of which take a value. */
public record KeywordOptions(List<Option> options) {
    /** An option, with an empty value if it takes none. */
    public record Option(String name, String value, HaproxyDirective line) {
        public int number() {
            return line.number(value);
        }

        public Duration time() {
            return line.time(value);
        }

        public Ledger.Entry entry() {
            return line.entry();
        }
    }

    /** Reads the words from {@code start} on. {@code withValue} matches the names of the options that take a value. */
    public static KeywordOptions of(HaproxyDirective line, int start, Pattern withValue) {
        List<Option> options = new ArrayList<>();
        for (int i = start; i < line.words().size(); i++) {
            String name = line.word(i);
            options.add(new Option(name, withValue.matcher(name).matches() ? line.word(++i) : "", line));
        }
        return new KeywordOptions(options);
    }

    /** Returns these options followed by others, which override them. */
    public KeywordOptions then(KeywordOptions later) {
        return new KeywordOptions(
                Stream.concat(options.stream(), later.options.stream()).toList());
    }

    /** Returns the last option of this name, unless a later {@code no-NAME} turns it off. */
    public Optional<Option> get(String name) {
        return options.reversed().stream()
                .filter(option -> option.name().equals(name) || option.name().equals("no-" + name))
                .findFirst()
                .filter(option -> option.name().equals(name));
    }

    public boolean has(String name) {
        return get(name).isPresent();
    }

    /** Returns the value of an option, or the empty string. */
    public String value(String name) {
        return get(name).map(Option::value).orElse("");
    }

    /** Marks the lines as translated, except those with an option that {@code handled} does not match. */
    public void account(Pattern handled) {
        for (Option option : options) {
            if (handled.matcher(option.name().replaceFirst("^no-", "")).matches()) {
                option.entry().translated();
            } else {
                option.entry().unsupported("Headgate has no equivalent of the option " + option.name() + ".");
            }
        }
    }

    /** Reports the options with these names, which have no effect in Headgate. */
    public void reportIgnored(Pattern names) {
        options.stream()
                .filter(option -> names.matcher(option.name()).matches())
                .forEach(option -> option.entry().differs("Headgate ignores " + option.name() + "."));
    }
}
