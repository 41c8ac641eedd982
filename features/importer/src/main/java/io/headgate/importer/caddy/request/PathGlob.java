package io.headgate.importer.caddy.request;

import io.headgate.importer.match.KnownText;
import io.headgate.importer.match.Truth;
import io.headgate.importer.output.WholeRegex;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A pattern of Caddy's {@code path} matcher, which ignores case. A star at one end, or at both, matches any text. In
 * any other pattern it matches within one segment.
 */
record PathGlob(String pattern) {
    private static final Pattern IN_DIRECTORY = Pattern.compile("/(?:[\\w./-]*/)?\\*[\\w.-]+");
    private static final Pattern BELOW_ANY = Pattern.compile("\\*[\\w.-]+/\\*");

    PathGlob {
        pattern = pattern.toLowerCase(Locale.ROOT);
    }

    /** Returns the text with which every match starts. */
    KnownText known() {
        int end = 0;
        while (end < pattern.length() && "*?[".indexOf(pattern.charAt(end)) < 0) {
            end++;
        }
        return new KnownText(pattern.substring(0, end), end == pattern.length());
    }

    /** Returns the text with which every match ends. */
    String end() {
        return pattern.substring(
                Math.max(pattern.lastIndexOf('*'), Math.max(pattern.lastIndexOf('?'), pattern.lastIndexOf(']'))) + 1);
    }

    /** Whether the pattern is a text followed by a star. */
    boolean isPrefix() {
        return pattern.equals(known().start() + "*");
    }

    /** Whether the pattern is a star followed by a text. */
    boolean isSuffix() {
        return pattern.lastIndexOf('*') == 0;
    }

    /** Returns a regular expression for the whole path, without flags. */
    String regex() {
        if (pattern.matches("\\*[^*]*\\*?|[^*]*\\*")) {
            return WholeRegex.quote(pattern).replace("\\*", ".*");
        }
        return WholeRegex.quote(pattern)
                .replace("\\*", "[^/]*")
                .replace("\\?", "[^/]")
                .replace("\\[\\^", "[^")
                .replace("\\[", "[")
                .replace("\\]", "]");
    }

    /** Whether the pattern may match only one of a directory's path and the path of a file of this name in it. */
    boolean tellsFromDirectory(String name) {
        String file = name.toLowerCase(Locale.ROOT);
        var last = new PathGlob(pattern.substring(pattern.lastIndexOf('/') + 1));
        if (pattern.matches("\\*?[^*?\\[]*\\*")) {
            String stem = last.pattern.replace("*", "");
            return !stem.isEmpty() && file.contains(stem);
        }
        return last.pattern.isEmpty() || file.matches(last.regex());
    }

    /** Whether the pattern matches the paths that start in the known way. */
    Truth matches(KnownText path) {
        var folded = new KnownText(path.start().toLowerCase(Locale.ROOT), path.isComplete());
        if (folded.isComplete()) {
            return Truth.of(
                    folded.start().startsWith(known().start()) && folded.start().matches(regex()));
        }
        if (pattern.startsWith("*")
                && pattern.matches("\\*[^*]*\\*")
                && folded.start().matches(regex())) {
            return Truth.ALWAYS;
        }
        Truth start = known().isComplete() ? folded.isEqualTo(pattern) : folded.startsWith(known().start());
        return start == Truth.ALWAYS && !isPrefix() ? Truth.DEPENDS : start;
    }

    /** Whether this is for the files of one directory, and the other needs a directory that is not above them. */
    private boolean lacksDirectoryOf(PathGlob other) {
        return IN_DIRECTORY.matcher(pattern).matches()
                && BELOW_ANY.matcher(other.pattern).matches()
                && !pattern.substring(0, pattern.lastIndexOf('/') + 1).contains(other.pattern.replace("*", ""));
    }

    /** Whether the pattern matches the paths that another one matches. */
    Truth matches(PathGlob other) {
        if (equals(other)) {
            return Truth.ALWAYS;
        }
        if ((!end().endsWith(other.end()) && !other.end().endsWith(end()))
                || (known().isComplete() && other.matches(known()) == Truth.NEVER)
                || lacksDirectoryOf(other)
                || other.lacksDirectoryOf(this)) {
            return Truth.NEVER;
        }
        if (isSuffix() && other.isSuffix()) {
            if (other.pattern.endsWith(pattern.substring(1))) {
                return Truth.ALWAYS;
            }
            return pattern.endsWith(other.pattern.substring(1)) ? Truth.DEPENDS : Truth.NEVER;
        }
        return matches(other.known());
    }
}
