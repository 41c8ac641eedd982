package io.headgate.importer.haproxy;

import io.headgate.importer.output.WholeRegex;
import io.headgate.importer.source.UnsetVariables;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A pattern of an ACL, with the way in which it is compared to a text. */
record AclPattern(Mode mode, String text, boolean ignoreCase) {
    static final AclPattern ANYTHING = new AclPattern(Mode.PREFIX, "", /* ignoreCase= */ false);

    /** Matches expressions such as {@code ^/api/(.*)}, which match all texts with some prefix. */
    private static final Pattern REGEX_OF_PREFIX = Pattern.compile("\\^?([\\w/-]*)(?:\\(/\\)\\?)?\\(\\.\\*\\)\\$?");

    /** HAProxy's methods {@code str}, {@code beg}, {@code end}, {@code sub}, {@code dir}, {@code dom}, {@code reg}. */
    enum Mode {
        EXACT,
        PREFIX,
        SUFFIX,
        SUBSTRING,
        DIRECTORY,
        DOMAIN,
        REGEX
    }

    static AclPattern exactly(String text) {
        return new AclPattern(Mode.EXACT, text, /* ignoreCase= */ false);
    }

    /** Returns whether the text has an environment variable that Headgate reads when it starts. */
    boolean isDeferred() {
        return !UnsetVariables.in(text).isEmpty();
    }

    /** Returns whether the pattern can become a regular expression of at most {@code maxLength} characters. */
    boolean fits(int maxLength) {
        return (mode == Mode.REGEX ? WholeRegex.ofSearch(text, ignoreCase).isPresent() : text.matches("[ -~]*"))
                && regex(".*").length() <= maxLength;
    }

    /**
     * Returns an expression for a whole text. Flags at its start apply to all of it.
     *
     * @param anything the expression for any other part of the text
     */
    String regex(String anything) {
        // The look-ahead fails if the variable is empty, because only a separator can follow then.
        String quoted = UnsetVariables.edited(WholeRegex.quote(text), name -> "(?=[^ ,;:])\\Q" + name + "\\E");
        String flags = ignoreCase ? "(?i)" : "";
        return switch (mode) {
            case EXACT -> flags + quoted;
            case PREFIX -> flags + quoted + anything;
            case SUFFIX -> flags + anything + quoted;
            case SUBSTRING -> flags + anything + quoted + anything;
            case DIRECTORY -> flags + delimited("[/?]", anything);
            case DOMAIN -> flags + delimited("[/?.:]", anything);
            case REGEX -> WholeRegex.ofSearch(text, ignoreCase).orElseThrow().regex();
        };
    }

    private String delimited(String delimiter, String anything) {
        String word = WholeRegex.quote(text.replaceAll("^" + delimiter + "+|" + delimiter + "+$", ""));
        return "(?:" + anything + delimiter + ")?" + word + "(?:" + delimiter + anything + ")?";
    }

    boolean matches(String value) {
        return switch (mode) {
            case EXACT -> ignoreCase ? text.equalsIgnoreCase(value) : text.equals(value);
            case PREFIX -> value.regionMatches(ignoreCase, 0, text, 0, text.length());
            default -> Pattern.matches(regex(".*"), value);
        };
    }

    /** Returns true only if every text that matches this pattern also matches the other. */
    boolean implies(AclPattern other) {
        if (isDeferred() || other.isDeferred()) {
            return equals(other);
        }
        Matcher start = REGEX_OF_PREFIX.matcher(other.text);
        if (other.mode == Mode.REGEX
                && start.matches()
                && implies(new AclPattern(Mode.PREFIX, start.group(1), other.ignoreCase))) {
            return true;
        }
        boolean isDecided = mode == Mode.EXACT || (mode == Mode.PREFIX && other.mode == Mode.PREFIX);
        return equals(other)
                || (isDecided && other.mode != Mode.REGEX && (other.ignoreCase || !ignoreCase) && other.matches(text));
    }

    /** Returns true only if no text matches both patterns. */
    boolean excludes(AclPattern other) {
        if (isDeferred() || other.isDeferred()) {
            return false;
        }
        if (mode == Mode.EXACT && other.mode != Mode.REGEX) {
            return !other.inAnyCase().matches(text);
        }
        if (other.mode == Mode.EXACT && mode != Mode.REGEX) {
            return other.excludes(this);
        }
        return mode == other.mode
                && (mode == Mode.PREFIX || mode == Mode.SUFFIX)
                && !inAnyCase().matches(other.text)
                && !other.inAnyCase().matches(text);
    }

    AclPattern inAnyCase() {
        return new AclPattern(mode, text, /* ignoreCase= */ true);
    }
}
