package io.headgate.importer.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A Java regular expression that matches a whole text, converted from a PCRE or RE2 expression that searches it. For
 * example, {@code \.php$} becomes {@code (?s).*\.php}. Groups keep their numbers and capture the same text.
 *
 * <p>The flag {@code s} lets a dot match every byte. Without it, a path that contains an encoded line break would slip
 * past an expression that blocks it.
 *
 * @param regex at most 4096 characters
 * @param groups the number of capture groups
 * @param names the numbers of the named groups; {@code regex} has no names, because Java restricts them
 */
public record WholeRegex(String regex, int groups, Map<String, Integer> names) {
    /** The limit of the configuration reader. */
    private static final int MAX_LENGTH = 4096;

    private static final Pattern NAMED_GROUP = Pattern.compile("\\(\\?(?:P?<([A-Za-z_]\\w*)>|'([A-Za-z_]\\w*)')");
    private static final Pattern METACHARACTER = Pattern.compile("[\\\\.\\[\\]{}()*+?^$|]");
    private static final Pattern REPETITION = Pattern.compile("\\{[0-9]+(?:,[0-9]*)?}");
    private static final Pattern POSIX_CLASS = Pattern.compile("\\[:(\\^?)([a-z]+):]");

    /** Flags that mean something else in Java, or that would change how the rest has to be parsed. */
    private static final Pattern FOREIGN_FLAGS = Pattern.compile("\\(\\?[a-zA-Z-]*[xU]");

    public WholeRegex {
        names = Map.copyOf(names);
    }

    /** Converts an expression, unless it is malformed, too long, or uses a feature that Java lacks. */
    public static Optional<WholeRegex> ofSearch(String search, boolean ignoreCase) {
        boolean hasFlag = search.startsWith("(?i)");
        var scanner = new Scanner(hasFlag ? search.substring(4) : search);
        if (!scanner.scan()) {
            return Optional.empty();
        }
        String body = scanner.whole();
        String flags = (ignoreCase || hasFlag ? "i" : "") + (scanner.hasDot ? "s" : "");
        String regex = flags.isEmpty() ? body : "(?" + flags + ")" + body;
        try {
            int groups = Pattern.compile(regex).matcher("").groupCount();
            return regex.length() > MAX_LENGTH
                    ? Optional.empty()
                    : Optional.of(new WholeRegex(regex.isEmpty() ? "^$" : regex, groups, scanner.names));
        } catch (PatternSyntaxException _) {
            return Optional.empty();
        }
    }

    /** Returns an expression that matches the text literally, in PCRE and in Java. */
    public static String quote(String text) {
        return METACHARACTER.matcher(text).replaceAll("\\\\$0");
    }

    /** Splits an expression into its top-level alternatives, each a list of tokens in Java's syntax. */
    private static final class Scanner {
        private final String source;
        private final List<List<String>> alternatives = new ArrayList<>();
        private final Map<String, Integer> names = new LinkedHashMap<>();
        private int at;
        private int depth;
        private int groups;
        private boolean hasDot;

        Scanner(String source) {
            this.source = source;
            alternatives.add(new ArrayList<>());
        }

        boolean scan() {
            while (at < source.length()) {
                if (depth < 0 || ahead(FOREIGN_FLAGS).lookingAt()) {
                    return false;
                }
                if (depth == 0 && source.charAt(at) == '|') {
                    at++;
                    alternatives.add(new ArrayList<>());
                } else {
                    alternatives.getLast().add(token());
                }
            }
            return depth == 0 && !alternatives.getLast().contains("\\");
        }

        private String token() {
            char c = source.charAt(at);
            return switch (c) {
                case '\\' -> escape();
                case '[' -> characterClass();
                case '(' -> group();
                case '{' -> {
                    Matcher repetition = ahead(REPETITION);
                    boolean isRepetition = repetition.lookingAt();
                    at = isRepetition ? repetition.end() : at + 1;
                    yield isRepetition ? repetition.group() : "\\{";
                }
                default -> {
                    depth -= c == ')' ? 1 : 0;
                    hasDot |= c == '.';
                    String literal = literal();
                    // In a path they stay percent-encoded, and in a header they do not.
                    yield c < 0x80
                            ? literal
                            : "(?:" + literal.toUpperCase(Locale.ROOT).replace("\\X", "%") + "|" + literal + ")";
                }
            };
        }

        /** Expressions are matched against bytes, so other characters than ASCII become their UTF-8 encoding. */
        private String literal() {
            int c = source.codePointAt(at);
            at += Character.charCount(c);
            if (c < 0x80) {
                return Character.toString(c);
            }
            var bytes = new StringBuilder();
            for (byte b : Character.toString(c).getBytes(UTF_8)) {
                bytes.append(String.format("\\x%02x", b));
            }
            return bytes.toString();
        }

        private String escape() {
            int end = Math.min(at + 2, source.length());
            if (source.startsWith("\\Q", at)) {
                int close = source.indexOf("\\E", end);
                String quoted = quote(source.substring(end, close < 0 ? source.length() : close));
                at = close < 0 ? source.length() : close + 2;
                return quoted;
            }
            if (source.startsWith("{", end) && "pPx".indexOf(source.charAt(end - 1)) >= 0) {
                end = Math.max(end, source.indexOf('}', end) + 1);
            }
            String escape = source.substring(at, end);
            at = end;
            return switch (escape) {
                case "\\/" -> "/";
                case "\\A" -> "^";
                case "\\z", "\\Z" -> "$";
                default -> escape;
            };
        }

        private String group() {
            depth++;
            Matcher named = ahead(NAMED_GROUP);
            if (named.lookingAt()) {
                names.put(named.group(1) == null ? named.group(2) : named.group(1), ++groups);
                at = named.end();
            } else if (!source.startsWith("?", ++at)) {
                groups++;
            }
            return "(";
        }

        private String characterClass() {
            var out = new StringBuilder(source.startsWith("[^", at) ? "[^" : "[");
            at += out.length();
            for (int first = at; at < source.length(); ) {
                char c = source.charAt(at);
                Matcher posix = ahead(POSIX_CLASS);
                if (c == ']' && at > first) {
                    at++;
                    return out.append(']').toString();
                } else if (posix.lookingAt()) {
                    out.append(posixClass(posix.group(2), !posix.group(1).isEmpty()));
                    at = posix.end();
                } else if (c == '\\') {
                    out.append(escape());
                } else {
                    out.append(c == '[' || c == ']' || c == '&' ? "\\" : "").append(literal());
                }
            }
            return out.toString();
        }

        private static String posixClass(String name, boolean negated) {
            String property = switch (name) {
                case "word" -> "";
                case "ascii" -> "ASCII";
                case "xdigit" -> "XDigit";
                default -> Character.toUpperCase(name.charAt(0)) + name.substring(1);
            };
            return property.isEmpty() ? (negated ? "\\W" : "\\w") : (negated ? "\\P{" : "\\p{") + property + "}";
        }

        private Matcher ahead(Pattern pattern) {
            return pattern.matcher(source).region(at, source.length());
        }

        /** A search finds the leftmost match, so the wildcard before an expression with groups is reluctant. */
        String whole() {
            String before = groups == 0 ? ".*" : ".*?";
            List<String> parts = new ArrayList<>();
            boolean anyAnchored =
                    alternatives.stream().anyMatch(tokens -> tokens.contains("^") || tokens.contains("$"));
            if (alternatives.size() > 1 && !anyAnchored) {
                alternatives.forEach(tokens -> parts.add(String.join("", tokens)));
                hasDot = true;
                return before + "(?:" + String.join("|", parts) + ").*";
            }
            for (List<String> tokens : alternatives) {
                boolean atStart = !tokens.isEmpty() && tokens.getFirst().equals("^");
                boolean atEnd = !tokens.isEmpty() && tokens.getLast().equals("$");
                List<String> inner = tokens.subList(atStart ? 1 : 0, tokens.size() - (atEnd ? 1 : 0));
                String text = String.join("", inner);
                boolean openStart = !atStart && !text.startsWith(".*");
                boolean openEnd = !atEnd && !endsWithWildcard(inner);
                hasDot |= openStart || openEnd;
                parts.add((openStart ? before : "") + text + (openEnd ? ".*" : ""));
            }
            return String.join("|", parts);
        }

        private static boolean endsWithWildcard(List<String> tokens) {
            List<String> end = tokens.subList(Math.max(0, tokens.size() - 4), tokens.size());
            return end.equals(List.of("(", ".", "*", ")"))
                    || (end.size() >= 2
                            && end.subList(end.size() - 2, end.size()).equals(List.of(".", "*")));
        }
    }
}
