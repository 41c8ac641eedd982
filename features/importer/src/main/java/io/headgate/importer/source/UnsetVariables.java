package io.headgate.importer.source;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The environment variables that a source uses, but that have no value during the import. Each gets a stand-in of the
 * form that its place requires, so the translation and the check of its output need no special cases. Afterwards the
 * stand-ins become {@code !env} values. Confined to one import.
 *
 * <p>A translation must neither compare a stand-in with other text, nor put it into a regular expression unquoted.
 */
public final class UnsetVariables {
    private static final Pattern WORD = Pattern.compile("unset\\d+variable");

    private static final Pattern FIVE_DIGITS = Pattern.compile("\\d{5}");
    private static final int HIGHEST_PORT = 65_535;

    /** The required syntax of a variable's value. */
    public enum Form {
        TEXT("%s", "one value"),
        HOST("%s.net", "one host name, without a scheme or port"),
        ENDPOINT("%s.net:1", "one HOST:PORT, without a scheme"),
        PORT("", "a port"),
        ADDRESS("", "an IP address"),
        BIND("", "one ADDRESS:PORT, with an IP address"),
        URL("https://%s.net", "a URL"),
        PATH("/%s", "an absolute path"),
        EMAIL("a@%s.net", "an email address");

        private final String format;
        private final String description;

        Form(String format, String description) {
            this.format = format;
            this.description = description;
        }

        /** Returns the difference to report for a variable of this form. */
        public String difference(String name) {
            return name + " is not set, so Headgate reads it when it starts. It must be " + description + ".";
        }
    }

    private final Map<List<Object>, String> standIns = new HashMap<>();
    private final Map<String, String> names = new LinkedHashMap<>();
    private final Set<String> numbers = new HashSet<>();
    private int nextPort = HIGHEST_PORT;
    private @Nullable Pattern anyStandIn;

    /** Keeps the numbers in a text from being chosen as stand-ins. Call it for all text before {@link #standIn}. */
    public void avoid(String text) {
        FIVE_DIGITS.matcher(text).results().forEach(number -> numbers.add(number.group()));
    }

    /** Returns the text that takes the place of a variable. A port must follow a colon. */
    public String standIn(String name, Form form) {
        return standIns.computeIfAbsent(List.of(name, form), _ -> {
            String text = switch (form) {
                case PORT -> unusedPort();
                case ADDRESS -> reservedAddress();
                case BIND -> reservedAddress() + ":" + unusedPort();
                default -> form.format.replace("%s", "unset" + names.size() + "variable");
            };
            names.put(text, name);
            anyStandIn = null;
            return text;
        });
    }

    private String reservedAddress() {
        return "240.255." + (names.size() >> Byte.SIZE) + "." + (names.size() & 0xff);
    }

    /** Returns whether a port is the stand-in for one, or part of the stand-in for an address with a port. */
    public boolean isStandIn(int port) {
        return names.keySet().stream().anyMatch(text -> (":" + text).endsWith(":" + port) && in(text).isEmpty());
    }

    /** Returns a text with an edit applied to each stand-in that {@link #in} finds. */
    public static String edited(String text, UnaryOperator<String> edit) {
        return WORD.matcher(text).replaceAll(found -> Matcher.quoteReplacement(edit.apply(found.group())));
    }

    private String unusedPort() {
        while (!numbers.add(String.valueOf(nextPort))) {
            nextPort--;
        }
        return String.valueOf(nextPort);
    }

    /** Returns the stand-ins in a text, other than ports and IP addresses. */
    public static List<String> in(String text) {
        return WORD.matcher(text).results().map(MatchResult::group).toList();
    }

    /** Returns a text for the report or for a generated name, with {@code $NAME} in place of each stand-in. */
    public String named(String text) {
        return replace(text, name -> "$" + name);
    }

    public boolean isEmpty() {
        return names.isEmpty();
    }

    /** Returns a value in the syntax of {@code !env}, if it has a stand-in. */
    public Optional<String> expression(String value) {
        return named(value).equals(value)
                ? Optional.empty()
                : Optional.of(replace(value.replace("$", "$$"), name -> "${" + name + "}"));
    }

    private String replace(String text, UnaryOperator<String> byName) {
        if (names.isEmpty()) {
            return text;
        }
        if (anyStandIn == null) {
            anyStandIn = Pattern.compile(names.keySet().stream()
                    .map(each -> (FIVE_DIGITS.matcher(each).matches() ? "(?<=:)" : "")
                            + Pattern.quote(each)
                            + (in(each).isEmpty() ? "(?!\\d)" : ""))
                    .collect(Collectors.joining("|")));
        }
        return anyStandIn
                .matcher(text)
                .replaceAll(found ->
                        Matcher.quoteReplacement(byName.apply(Objects.requireNonNull(names.get(found.group())))));
    }
}
