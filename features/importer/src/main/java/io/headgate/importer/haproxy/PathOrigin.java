package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.Undecidable;
import io.headgate.importer.haproxy.AclPattern.Mode;
import io.headgate.importer.match.SearchRegex;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The relation of a rewritten path to the client's: a start of that one was removed, and a text put in its place. It
 * lets a test of the new path become one of the client's, which is the only one that Headgate matches.
 *
 * @param added the literal start of the new path
 * @param removed a regular expression without groups, whose first match at the start of the client's path was removed
 */
record PathOrigin(String added, String removed) {
    private static final Pattern ENDS_WITH_REST = Pattern.compile("(.*?)(?<!\\\\)\\(\\.\\*\\)\\$?");
    private static final Pattern PLAIN = Pattern.compile("[\\w/-]*");

    /** Returns what a search removes if the replacement ends with its last group, and that is the rest of the path. */
    static Optional<String> removedBy(String search) {
        Matcher form = ENDS_WITH_REST.matcher(search);
        if (!form.matches() || hasAlternatives(search) || search.matches(".*(\\[[^]]*\\(|\\\\[1-9]|\\(\\?P?<\\w).*")) {
            return Optional.empty();
        }
        String start = form.group(1).replaceAll("(?<!\\\\)\\((?!\\?)", "(?:");
        return Optional.of(start.startsWith("^") ? start.substring(1) : ".*?" + start);
    }

    private static boolean hasAlternatives(String regex) {
        int depth = 0;
        for (char c : regex.replaceAll("\\\\.|\\[[^]]*]", "").toCharArray()) {
            depth += c == '(' ? 1 : c == ')' ? -1 : 0;
            if (c == '|' && depth == 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns the test of the client's path that holds if a pattern matches the new one. */
    AclCondition test(AclPattern pattern, Function<AclPattern, AclCondition> ofPath) {
        var unknown = new Undecidable("Headgate cannot make this comparison with a rewritten path.");
        Mode mode = pattern.mode();
        if (mode == Mode.REGEX) {
            return excludes(pattern.text(), pattern.ignoreCase())
                    ? AclCondition.never()
                    : search(pattern.text())
                            .map(regex -> new AclPattern(mode, regex, pattern.ignoreCase()))
                            .filter(regex -> regex.fits(AclMatchWriter.MAX_PATTERN_LENGTH))
                            .map(ofPath)
                            .orElse(unknown);
        }
        if (mode == Mode.DIRECTORY || mode == Mode.DOMAIN) {
            return unknown;
        }
        boolean isAtStart = mode == Mode.EXACT || mode == Mode.PREFIX;
        boolean isAtEnd = mode == Mode.EXACT || mode == Mode.SUFFIX;
        if (!isAtEnd && pattern.matches(added)) {
            return AclCondition.always();
        }
        List<AclPattern> ofRest = new ArrayList<>(isAtStart ? List.of() : List.of(pattern));
        // The pattern may begin in the added text.
        for (int from = 0; from < (isAtStart ? 1 : added.length()); from++) {
            int length = added.length() - from;
            if (pattern.text().regionMatches(pattern.ignoreCase(), 0, added, from, length)) {
                ofRest.add(new AclPattern(
                        isAtEnd ? Mode.EXACT : Mode.PREFIX, pattern.text().substring(length), pattern.ignoreCase()));
            }
        }
        List<AclPattern> originals = ofRest.stream().map(this::behindRemoved).toList();
        return originals.stream().allMatch(each -> each.fits(AclMatchWriter.MAX_PATTERN_LENGTH))
                ? AclCondition.anyOf(originals.stream().map(ofPath).toList())
                : unknown;
    }

    private AclPattern behindRemoved(AclPattern pattern) {
        boolean isAtStart = pattern.mode() == Mode.EXACT || pattern.mode() == Mode.PREFIX;
        if (removed.isEmpty() || (isAtStart && PLAIN.matcher(removed).matches())) {
            return new AclPattern(pattern.mode(), removed + pattern.text(), pattern.ignoreCase());
        }
        return new AclPattern(Mode.REGEX, start() + "(?:" + pattern.regex(".*") + ")$", /* ignoreCase= */ false);
    }

    private String start() {
        return "^" + (PLAIN.matcher(removed).matches() ? removed : "(?>" + removed + ")");
    }

    /** Whether an expression cannot match the new path, because it requires another start. */
    boolean excludes(String regex, boolean ignoreCase) {
        String start = SearchRegex.literalStart(regex, ignoreCase);
        return !start.startsWith(added) && !added.startsWith(start);
    }

    /** Returns an expression that finds in the client's path what the given one finds in the new path. */
    Optional<String> search(String regex) {
        if (hasAlternatives(regex)
                || regex.replace("[^", "").lastIndexOf('^') > 0
                || !PLAIN.matcher(added).matches()) {
            return Optional.empty();
        }
        if (regex.startsWith("^")) {
            return regex.startsWith(added, 1)
                            && SearchRegex.literalStart(regex, /* ignoreCase= */ false)
                                    .startsWith(added)
                    ? Optional.of(start() + regex.substring(1 + added.length()))
                    : Optional.empty();
        }
        if (added.isEmpty() || (added.equals("/") && regex.startsWith("\\."))) {
            return Optional.of(start() + ".*?" + regex);
        }
        return added.equals("/") && regex.matches("/[^?*+{].*")
                ? Optional.of(start() + "(?:.*?/)??" + regex.substring(1))
                : Optional.empty();
    }
}
