package io.headgate.importer.haproxy.syntax;

import io.headgate.importer.source.SourceException;
import io.headgate.importer.source.SourceLine;
import io.headgate.importer.source.UnsetVariables;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a line into words, by the rules in section 2 of HAProxy's configuration manual. Used for one line. */
public final class HaproxyLexer {
    private static final Pattern VARIABLE =
            Pattern.compile("\\$(?:([A-Za-z_]\\w*)|\\{([A-Za-z_.]\\w*)(\\[\\*])?(?:-([^}]*))?})");
    private static final Pattern HEX_ESCAPE = Pattern.compile("x([0-9a-fA-F]{2})");

    private final String line;
    private final SourceLine at;
    private final Map<String, String> environment;
    private final UnsetVariables unset;
    private final List<String> deferred = new ArrayList<>();
    private final List<String> words = new ArrayList<>();
    private final Set<String> variables = new LinkedHashSet<>();
    private final Set<String> defaulted = new LinkedHashSet<>();
    private final NavigableMap<Integer, String> unsetByWord = new TreeMap<>();
    private final StringBuilder word = new StringBuilder();
    private boolean inWord;
    private int position;

    public HaproxyLexer(String line, SourceLine at, Map<String, String> environment, UnsetVariables unset) {
        this.unset = unset;
        this.line = line;
        this.at = at;
        this.environment = environment;
        while (position < line.length() && line.charAt(position) != '#') {
            char c = line.charAt(position++);
            if (Character.isWhitespace(c)) {
                endWord();
                continue;
            }
            inWord = true;
            switch (c) {
                case '\'', '"' -> quoted(c);
                case '\\' -> escape(/* inQuotes= */ false);
                // HAProxy expands addresses once more, so variables in them need no quotes.
                case '$' -> dollar(!words.isEmpty() && words.getFirst().matches("bind|server(-template)?"));
                default -> word.append(c);
            }
        }
        endWord();
    }

    public List<String> words() {
        return List.copyOf(words);
    }

    /** Returns the line as it was written, without its comment. */
    public String text() {
        return line.substring(0, position);
    }

    /** Returns the names of the unset variables that have been replaced with their defaults. */
    public Set<String> defaulted() {
        return defaulted;
    }

    /** Returns the names of the other environment variables that have been replaced. */
    public Set<String> variables() {
        return variables;
    }

    /** Returns a message for each variable that Headgate has to read when it starts. */
    public List<String> deferred() {
        return deferred;
    }

    /** Returns a variable without a value or a default, in the word at {@code index} or a later one. */
    public Optional<String> unsetVariableFrom(int index) {
        return Optional.ofNullable(unsetByWord.ceilingEntry(index)).map(Map.Entry::getValue);
    }

    private void endWord() {
        if (inWord) {
            words.add(word.toString());
        }
        word.setLength(0);
        inWord = false;
    }

    private void quoted(char quote) {
        while (position < line.length()) {
            char c = line.charAt(position++);
            if (c == quote) {
                return;
            } else if (quote == '"' && c == '\\') {
                escape(/* inQuotes= */ true);
            } else if (c == '$') {
                dollar(/* expands= */ quote == '"');
            } else {
                word.append(c);
            }
        }
        throw new SourceException(at, "the quote " + quote + " is not closed");
    }

    /** A backslash before any other character stays, which is what regular expressions rely on. */
    private void escape(boolean inQuotes) {
        Matcher hex = HEX_ESCAPE.matcher(line).region(position, line.length());
        int known = position < line.length() ? " #\\'\"$rnt".indexOf(line.charAt(position)) : -1;
        if (hex.lookingAt()) {
            word.append((char) Integer.parseInt(hex.group(1), 16));
            position = hex.end();
        } else if (known < 0 || (line.charAt(position) == '$' && !inQuotes)) {
            word.append('\\');
        } else {
            word.append(" #\\'\"$\r\n\t".charAt(known));
            position++;
        }
    }

    private void dollar(boolean expands) {
        Matcher variable = VARIABLE.matcher(line).region(position - 1, line.length());
        if (!expands || !variable.lookingAt()) {
            word.append('$');
            return;
        }
        position = variable.end();
        String name = Objects.requireNonNullElse(variable.group(1), variable.group(2));
        Optional<UnsetVariables.Form> form =
                environment.containsKey(name) || variable.group(3) != null || variable.group(4) != null
                        ? Optional.empty()
                        : UnsetPlaces.form(
                                words, word.toString(), line.substring(position).replace("\"", ""));
        if (form.isPresent()) {
            word.append(unset.standIn(name, form.get()));
            // The accounts go into a file, so the output has no use for their variables.
            if (!words.getFirst().equals("stats")) {
                deferred.add(form.get().difference("$" + name));
            }
            return;
        }
        (environment.containsKey(name) || variable.group(4) == null ? variables : defaulted).add(name);
        if (!environment.containsKey(name) && variable.group(4) == null) {
            unsetByWord.putIfAbsent(words.size(), name);
        }
        String value = environment.getOrDefault(name, Objects.requireNonNullElse(variable.group(4), ""));
        if (variable.group(3) == null) {
            word.append(value);
            return;
        }
        String[] parts = value.strip().split("\\s+", -1);
        for (int i = 0; i < parts.length; i++) {
            if (i > 0) {
                endWord();
            }
            word.append(parts[i]);
            inWord = !word.isEmpty();
        }
    }
}
