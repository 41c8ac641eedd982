package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.haproxy.AclCondition.Undecidable;
import io.headgate.importer.haproxy.AclPattern.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Compares patterns with the fetch {@code url}, which is the path with the query.
 *
 * <p>Headgate forwards {@code /x/../admin} as {@code /admin}, so a test of the target as it was sent could let a
 * request pass a restriction. Patterns are therefore split into tests of the path and of the query where possible.
 */
record UrlComparison(AclComparison comparison, FetchedSample currentPath) {
    static final Undecidable DOT_SEGMENTS =
            new Undecidable("Headgate cannot test the whole URL if the path has dot segments.");

    /** Matches a target whose path Headgate may change before it forwards the request. */
    private static final AclPattern UNNORMALIZED =
            new AclPattern(Mode.REGEX, "^//|^[^?]*/(?:\\.|%2e){1,2}(?:[/?].*)?$", /* ignoreCase= */ true);

    /** Matches anchored expressions such as {@code ^/api/v[0-9]+/(users|groups)}, which never read past the path. */
    private static final Pattern PREFIX_OF_PATH = Pattern.compile(
            "\\^(?:(?:[\\w/-]|\\\\[./dw-]|\\[[\\w./-]+]|\\([\\w/|-]+\\))[?*+]?|\\.(?=\\w))++(?:\\.\\*)?");

    static AclCondition isEmpty(String variable) {
        return AclCondition.test(Subject.VARIABLE, variable, List.of(AclPattern.exactly("")));
    }

    AclCondition of(List<AclPattern> patterns) {
        List<AclCondition> ofPath = new ArrayList<>();
        List<AclCondition> ofPathAlone = new ArrayList<>();
        List<AclCondition> others = new ArrayList<>();
        for (AclPattern pattern : patterns) {
            Mode mode = pattern.mode();
            if (mode == Mode.REGEX && PREFIX_OF_PATH.matcher(pattern.text()).matches()) {
                ofPath.add(comparison.ofPath(pattern, currentPath));
            } else if (mode == Mode.REGEX || mode == Mode.DOMAIN || (mode == Mode.DIRECTORY && hasQuery(pattern))) {
                others.add(ofWholeTarget(pattern));
            } else if (hasQuery(pattern)) {
                others.add(ofBothParts(pattern));
            } else {
                (mode == Mode.EXACT || mode == Mode.SUFFIX ? ofPathAlone : ofPath)
                        .add(comparison.ofPath(pattern, currentPath));
                if (mode != Mode.EXACT && mode != Mode.PREFIX) {
                    others.add(query(pattern));
                }
            }
        }
        ofPath.add(AclCondition.allOf(List.of(AclCondition.anyOf(ofPathAlone), isEmpty("query"))));
        ofPath.addAll(others);
        return AclCondition.anyOf(ofPath);
    }

    private static boolean hasQuery(AclPattern pattern) {
        return pattern.text().contains("?");
    }

    /** Compares a literal pattern whose question mark may be the one that starts the query, or one within it. */
    private AclCondition ofBothParts(AclPattern pattern) {
        String[] parts = pattern.text().split("\\?", 2);
        boolean isAtStart = pattern.mode() == Mode.EXACT || pattern.mode() == Mode.PREFIX;
        boolean isAtEnd = pattern.mode() == Mode.EXACT || pattern.mode() == Mode.SUFFIX;
        var path = new AclPattern(isAtStart ? Mode.EXACT : Mode.SUFFIX, parts[0], pattern.ignoreCase());
        var query = new AclPattern(isAtEnd ? Mode.EXACT : Mode.PREFIX, parts[1], pattern.ignoreCase());
        // An empty query is not the same as none.
        AclCondition rest = parts[1].isEmpty()
                ? target(new AclPattern(isAtEnd ? Mode.SUFFIX : Mode.SUBSTRING, "?", /* ignoreCase= */ false))
                : query(query);
        AclCondition across = AclCondition.allOf(List.of(comparison.ofPath(path, currentPath), rest));
        return isAtStart ? across : AclCondition.anyOf(List.of(across, query(pattern)));
    }

    private AclCondition ofWholeTarget(AclPattern pattern) {
        if (!(currentPath instanceof FetchedSample.Part)) {
            return new Undecidable("Headgate cannot test the whole URL after a rewrite.");
        }
        if (!comparison.mustBeExact().getAsBoolean()) {
            return target(pattern);
        }
        AclCondition isUnnormalized = target(UNNORMALIZED);

        return AclCondition.anyOf(List.of(
                AclCondition.allOf(List.of(target(pattern), isUnnormalized.negate())),
                AclCondition.allOf(List.of(isUnnormalized, DOT_SEGMENTS))));
    }

    private static AclCondition query(AclPattern pattern) {
        return AclCondition.test(Subject.VARIABLE, "query", List.of(pattern));
    }

    private static AclCondition target(AclPattern pattern) {
        return AclCondition.test(Subject.VARIABLE, "uri", List.of(pattern));
    }
}
