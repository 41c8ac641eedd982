package io.headgate.http;

import io.headgate.http.LinearRegex.Scan;
import io.headgate.http.RegexAssertion.Anchor;
import io.headgate.http.RegexAssertion.LookAround;
import io.headgate.http.RegexNode.Choice;
import io.headgate.http.RegexNode.One;
import io.headgate.http.RegexNode.Position;
import io.headgate.http.RegexNode.Repeat;
import io.headgate.http.RegexNode.Sequence;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a pattern that {@link Pattern} accepts into a syntax tree, provided that it describes a regular language: no
 * backreference, word boundary, atomic group or possessive quantifier. Character classes are evaluated by {@link
 * Pattern} itself, so the two cannot disagree. Confined to one parse.
 */
final class RegexParser {
    /** Flags that change nothing but what a character matches; they hold to the end of the enclosing group. */
    private static final Pattern FLAGS = Pattern.compile("\\(\\?[-isu]+\\)");

    /** Quoted text, or another escape, whose second character does not start a quotation. */
    private static final Pattern QUOTED = Pattern.compile("\\\\(?:Q(.*?)(?:\\\\E|\\z)|.)", Pattern.DOTALL);

    /** Parsing and compiling recurse once for each level of groups. */
    private static final int MAX_DEPTH = 256;

    private static final Pattern LITERAL = Pattern.compile("[^\\\\\\[\\](){}*+?|^$.]");

    /** Escapes that stand for one character. */
    private static final Pattern ESCAPE = Pattern.compile(
            "\\\\(?:[dDwWsShHvVtnrfae]|[pP](?:\\{[^}]*}|[A-Z])" + "|x[0-9a-fA-F]{2}|u0[0-9a-fA-F]{3}|[^a-zA-Z0-9])");

    private static final Pattern GROUP = Pattern.compile("\\((?:\\?(?:([-isu]*):|(<?[=!])|<[a-zA-Z][a-zA-Z0-9]*>))?");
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
    private String flags = "";
    /** The flags for which {@link #ignoresCase} holds. */
    private String probedFlags = "";

    private boolean ignoresCase;
    private int at;
    private int depth;
    private int assertions;

    private RegexParser(String pattern) {
        this.pattern = pattern.contains("\\Q") ? withoutQuotations(pattern) : pattern;
    }

    /** Replaces {@code \Qa.b\E} by escapes for its characters. */
    private static String withoutQuotations(String pattern) {
        return QUOTED.matcher(pattern).replaceAll(escape -> {
            String quoted = escape.group(1);
            if (quoted == null) {
                return Matcher.quoteReplacement(escape.group());
            }
            var escaped = new StringBuilder();
            for (int i = 0; i < quoted.length(); i++) {
                char c = quoted.charAt(i);
                escaped.append(c < 0x80 ? "\\\\x" + HexFormat.of().toHexDigits((byte) c) : String.valueOf(c));
            }
            return escaped.toString();
        });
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
            return parser.at == parser.pattern.length() ? Optional.of(whole) : Optional.empty();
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
        while (!isAt('|') && !isAt(')') && at < pattern.length()) {
            boolean isLast = at + 1 == pattern.length() || pattern.charAt(at + 1) == '|';
            if (outermost && (isAt('^') ? parts.isEmpty() : isAt('$') && isLast)) {
                // The whole text has to match: at its ends anchors say nothing.
                at++;
            } else if (isAt('(')
                    && FLAGS.matcher(pattern).region(at, pattern.length()).lookingAt()) {
                flags += take(FLAGS).group();
            } else {
                int assertionsBefore = assertions;
                RegexNode part = quantified(isAt('(') ? group() : isAt('^') || isAt('$') ? anchor() : one());
                // Pattern leaves a loop after an iteration without text, even before its minimum.
                refuse(assertions > assertionsBefore && part instanceof Repeat repeat && repeat.min() > 1);
                parts.add(part);
            }
        }
        return parts.size() == 1 ? parts.getFirst() : new Sequence(parts);
    }

    private RegexNode anchor() {
        assertions++;
        return new Position(pattern.charAt(at++) == '^' ? Anchor.START : Anchor.END);
    }

    private RegexNode group() {
        Matcher opening = take(GROUP);
        refuse(isAt('?') || ++depth > MAX_DEPTH);
        String outerFlags = flags;
        String ownFlags = opening.group(1);
        if (ownFlags != null && !ownFlags.isEmpty()) {
            flags += "(?" + ownFlags + ")";
        }
        RegexNode inside = choice(/* outermost= */ false);
        refuse(!skips(')'));
        flags = outerFlags;
        depth--;
        String operator = opening.group(2);
        return operator == null ? inside : lookAround(operator, inside);
    }

    /** @param operator what follows {@code (?} */
    private RegexNode lookAround(String operator, RegexNode body) {
        assertions++;
        boolean behind = operator.startsWith("<");
        return new Position(new LookAround(
                LinearRegex.of(behind ? body : body.reversed(), pattern.length())
                        .orElseThrow(NotUnderstood::new),
                behind ? Scan.FORWARD_FROM_ANYWHERE : Scan.BACKWARD_FROM_ANYWHERE,
                /* negated= */ operator.endsWith("!")));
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
            int literal = pattern.codePointAt(start);
            if (flags.indexOf('i') < 0 || (literal < 0x80 && !Character.isLetter(literal))) {
                return new One(literal(literal));
            }
            if (literal < 0x80) {
                BitSet octets = literal(literal);
                octets.set(literal ^ 0x20, ignoresCase());
                return new One(octets);
            }
        }
        return new One(octetsOf(pattern.substring(start, at)));
    }

    /** Asks {@link Pattern} once for each change of the flags, because a map can have thousands of patterns. */
    private boolean ignoresCase() {
        if (!flags.equals(probedFlags)) {
            probedFlags = flags;
            ignoresCase = Pattern.matches(flags + "a", "A");
        }
        return ignoresCase;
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
        int brackets = 0;
        do {
            switch (pattern.charAt(at)) {
                case '\\' -> {
                    refuse("QENc".indexOf(pattern.charAt(at + 1)) >= 0);
                    at++;
                }
                // In front of these a bracket is a character for some, and not for others.
                case '[' -> {
                    refuse(pattern.startsWith("]", at + 1) || pattern.startsWith("^]", at + 1));
                    brackets++;
                }
                case '&' -> refuse(pattern.startsWith("&", at + 1) && !pattern.startsWith("[", at + 2));
                case ']' -> brackets--;
                default -> {}
            }
            at++;
        } while (brackets > 0);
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
