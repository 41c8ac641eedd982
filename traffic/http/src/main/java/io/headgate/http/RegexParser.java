package io.headgate.http;

import io.headgate.http.RegexNode.Choice;
import io.headgate.http.RegexNode.One;
import io.headgate.http.RegexNode.Repeat;
import io.headgate.http.RegexNode.Sequence;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a pattern that {@link Pattern} accepts into a syntax tree, provided that it describes a regular language: no
 * lookaround, backreference, word boundary or possessive quantifier. Character classes are evaluated by {@link Pattern}
 * itself, so the two cannot disagree. Confined to one parse.
 */
final class RegexParser {
    /** Flags that hold for the whole pattern and change nothing but what a character matches. */
    private static final Pattern FLAGS = Pattern.compile("\\(\\?[isu]+\\)");

    private static final Pattern LITERAL = Pattern.compile("[^\\\\\\[\\](){}*+?|^$.]");

    /** Escapes that stand for one character. */
    private static final Pattern ESCAPE = Pattern.compile(
            "\\\\(?:[dDwWsShHvVtnrfae]|[pP](?:\\{[^}]*}|[A-Z])" + "|x[0-9a-fA-F]{2}|u0[0-9a-fA-F]{3}|[^a-zA-Z0-9])");

    private static final Pattern GROUP = Pattern.compile("\\((?:\\?(?::|<[a-zA-Z][a-zA-Z0-9]*>))?");
    private static final Pattern QUANTIFIER = Pattern.compile("(?:[*+?]|\\{([0-9]{1,6})(?:,([0-9]{0,6}))?})\\??");
    private static final String QUANTIFIERS = "*+?{";

    private static final String EVERY_OCTET = everyOctet();

    /** The pattern means something else than a regular language, or is written in a way that is not understood here. */
    private static final class NotUnderstood extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotUnderstood() {
            super("not understood", null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        }
    }

    private final String pattern;
    private final String flags;
    private int at;

    private RegexParser(String pattern) {
        this.pattern = pattern;
        Matcher leading = FLAGS.matcher(pattern);
        flags = leading.lookingAt() ? leading.group() : "";
        at = flags.length();
    }

    private static String everyOctet() {
        var octets = new StringBuilder();
        for (char octet = 0; octet < 256; octet++) {
            octets.append(octet);
        }
        return octets.toString();
    }

    /** What a pattern means; empty if it is not understood. */
    static Optional<RegexNode> parse(String pattern) {
        try {
            var parser = new RegexParser(pattern);
            RegexNode whole = parser.choice(/* outermost= */ true);
            return parser.at == pattern.length() ? Optional.of(whole) : Optional.empty();
        } catch (NotUnderstood _) {
            return Optional.empty();
        }
    }

    private RegexNode choice(boolean outermost) {
        List<RegexNode> parts = new ArrayList<>();
        do {
            parts.add(sequence(outermost));
        } while (skips('|'));
        return parts.size() == 1 ? parts.getFirst() : new Choice(parts);
    }

    private RegexNode sequence(boolean outermost) {
        List<RegexNode> parts = new ArrayList<>();
        // The whole text has to match: at its ends these say nothing.
        if (outermost) {
            skips('^');
        }
        while (!isAt('|') && !isAt(')') && at < pattern.length()) {
            if (outermost && isAt('$') && (at + 1 == pattern.length() || pattern.charAt(at + 1) == '|')) {
                at++;
            } else {
                parts.add(quantified(isAt('(') ? group() : one()));
            }
        }
        return parts.size() == 1 ? parts.getFirst() : new Sequence(parts);
    }

    private RegexNode group() {
        take(GROUP);
        if (isAt('?')) {
            throw new NotUnderstood();
        }
        RegexNode inside = choice(/* outermost= */ false);
        if (!skips(')')) {
            throw new NotUnderstood();
        }
        return inside;
    }

    private RegexNode quantified(RegexNode part) {
        if (at == pattern.length() || QUANTIFIERS.indexOf(pattern.charAt(at)) < 0) {
            return part;
        }
        char kind = pattern.charAt(at);
        Matcher quantifier = take(QUANTIFIER);
        if (at < pattern.length() && QUANTIFIERS.indexOf(pattern.charAt(at)) >= 0) {
            throw new NotUnderstood();
        }
        return switch (kind) {
            case '*' -> new Repeat(part, 0, Repeat.ENDLESS);
            case '+' -> new Repeat(part, 1, Repeat.ENDLESS);
            case '?' -> new Repeat(part, 0, 1);
            default -> {
                int min = Integer.parseInt(quantifier.group(1));
                String max = quantifier.group(2);
                yield new Repeat(part, min, max == null ? min : max.isEmpty() ? Repeat.ENDLESS : Integer.parseInt(max));
            }
        };
    }

    private RegexNode one() {
        int start = at;
        if (isAt('[')) {
            skipClass();
        } else if (isAt('\\')) {
            take(ESCAPE);
        } else if (!skips('.')) {
            take(LITERAL);
            if (flags.isEmpty()) {
                return new One(literal(pattern.codePointAt(start)));
            }
        }
        return new One(octetsOf(pattern.substring(start, at)));
    }

    private static BitSet literal(int codePoint) {
        var octets = new BitSet();
        if (codePoint < 256) {
            octets.set(codePoint);
        }
        return octets;
    }

    private BitSet octetsOf(String character) {
        var octets = new BitSet();
        Matcher each = Pattern.compile(flags + character).matcher(EVERY_OCTET);
        while (each.find()) {
            octets.set(each.start());
        }
        return octets;
    }

    /** Goes past a class in brackets, which may hold others. */
    private void skipClass() {
        int depth = 0;
        do {
            switch (pattern.charAt(at)) {
                case '\\' -> {
                    refuse("QENc".indexOf(pattern.charAt(at + 1)) >= 0);
                    at++;
                }
                // In front of these a bracket is a character for some, and not for others.
                case '[' -> {
                    refuse(pattern.startsWith("]", at + 1) || pattern.startsWith("^]", at + 1));
                    depth++;
                }
                case '&' -> refuse(pattern.startsWith("&", at + 1) && !pattern.startsWith("[", at + 2));
                case ']' -> depth--;
                default -> {}
            }
            at++;
        } while (depth > 0);
    }

    private static void refuse(boolean isStrange) {
        if (isStrange) {
            throw new NotUnderstood();
        }
    }

    private boolean isAt(char c) {
        return at < pattern.length() && pattern.charAt(at) == c;
    }

    private boolean skips(char c) {
        boolean isThere = isAt(c);
        at += isThere ? 1 : 0;
        return isThere;
    }

    private Matcher take(Pattern token) {
        Matcher matcher = token.matcher(pattern).region(at, pattern.length());
        if (!matcher.lookingAt()) {
            throw new NotUnderstood();
        }
        at = matcher.end();
        return matcher;
    }
}
