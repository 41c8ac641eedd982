package io.headgate.importer.caddy.request;

import io.headgate.importer.match.KnownText;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.match.Truth;
import io.headgate.importer.output.OutputTable;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The path of a request after the rewrites so far. A matcher is traced back to the client's path if the
 * rewrites have only removed and added prefixes, and otherwise tests the new path as a text. Immutable.
 *
 * @param template the path, in which {@link #REST} stands for the client's path without {@code stripped}
 * @param stripped a prefix of the client's path, in lower case
 */
record RewrittenPath(ValueTemplate template, String stripped) {
    /** An expression that ends with a text, or with a group of texts. */
    private static final Pattern LITERAL_END = Pattern.compile(
            "((?:\\\\.|[^\\\\])*?)(?:(%1$s)|\\((?:\\?:)?(%1$s(?:\\|%1$s)*)\\))".formatted("(?:[\\w/-]|\\\\[./-])++"));

    private static final Pattern DIRECTORY_AND_END = Pattern.compile("\\^(/[\\w/-]+)/\\.\\*(\\\\\\.\\w+)(?:/\\?)?\\$");

    static final String REST = "path";
    static final RewrittenPath ORIGINAL = new RewrittenPath(ValueTemplate.variable(REST), "");

    /** Returns the template with {@link #REST} replaced by the variable of the route that holds it. */
    ValueTemplate resolve(ValueTemplate value, PathFacts facts) {
        if (stripped.isEmpty() || !value.uses(REST)) {
            return value;
        }
        facts.captureRest(stripped);
        return value.replace(name -> ValueTemplate.variable(name.equals(REST) ? "1" : name));
    }

    /** Whether the path is a literal prefix, which may be empty, followed by {@link #REST}. */
    private boolean isTraceable() {
        return template.equals(ValueTemplate.literal(template.text()).plus(ValueTemplate.variable(REST)));
    }

    /** Whether any of the patterns of a {@code path} matcher matches. */
    boolean matches(List<String> patterns, PathFacts facts) {
        List<PathGlob> onOriginal = new ArrayList<>();
        List<String> onText = new ArrayList<>();
        for (String pattern : patterns) {
            var glob = new PathGlob(pattern);
            Truth truth = glob.matches(KnownText.of(template));
            if (truth == Truth.ALWAYS || pattern.equals("/*") || endsLike(glob) == Truth.ALWAYS) {
                return true;
            }
            if (truth == Truth.DEPENDS && endsLike(glob) == Truth.DEPENDS) {
                traceBack(glob).ifPresentOrElse(onOriginal::addAll, () -> onText.add(glob.regex()));
            }
        }
        return facts.matches(onOriginal)
                || (!onText.isEmpty() && facts.holdsForText(asText(facts), "(?is)" + String.join("|", onText)));
    }

    /** Returns the path as Caddy's matchers see it, decoded and without repeated slashes, for a text condition. */
    ValueTemplate asText(PathFacts facts) {
        ValueTemplate decoded = ValueTemplate.variable("decoded-path");
        ValueTemplate text = template.replace(name -> {
            if (name.equals(REST)) {
                return stripped.isEmpty()
                        ? decoded
                        : facts.group("rest", decoded, "(?is)" + WholeRegex.quote(stripped) + "(.*)", 1);
            }
            if (name.matches("[1-9]")) {
                return facts.group(
                        "path-group",
                        decoded,
                        facts.captured()
                                .orElseThrow(RewrittenPath::untraceable)
                                .whole()
                                .regex(),
                        Integer.parseInt(name));
            }
            if (!name.matches("host|map\\..*")) {
                throw untraceable();
            }
            return ValueTemplate.variable(name);
        });
        if (!text.toString().matches("(?s).*(}/|/\\$\\{).*")) {
            return text;
        }
        ValueTemplate merged = ValueTemplate.variable("1").plus("/").plus(ValueTemplate.variable("2"));
        return facts.lookUp(
                "path",
                new OutputTable(text)
                        .pattern("(?s)(.*?)//+(.*)", merged)
                        .otherwise(text)
                        .build());
    }

    /** Decides a suffix pattern, or rules out an exact one, by the literal text at the end of the template. */
    private Truth endsLike(PathGlob glob) {
        if (!(template.parts().getLast() instanceof ValueTemplate.Literal(var end))) {
            return Truth.DEPENDS;
        }
        if (glob.isSuffix()) {
            return glob.matches(new PathGlob("*" + end));
        }
        String ownEnd = glob.end();
        String folded = end.toLowerCase(Locale.ROOT);
        return ownEnd.endsWith(folded) || folded.endsWith(ownEnd) ? Truth.DEPENDS : Truth.NEVER;
    }

    /** Returns the patterns for the client's paths that are rewritten to one that matches. */
    private Optional<List<PathGlob>> traceBack(PathGlob glob) {
        String added = template.text().toLowerCase(Locale.ROOT);
        if (isTraceable() && glob.pattern().matches("\\*[^*]*\\*?")) {
            return Optional.of(List.of(glob));
        }
        if (isTraceable() && glob.pattern().startsWith(added)) {
            return Optional.of(List.of(new PathGlob(stripped + glob.pattern().substring(added.length()))));
        }
        // Text behind a prefix of directories is found in the client's path, unless it is in that prefix or begins
        // there.
        int rest = template.parts().indexOf(new ValueTemplate.Variable(REST));
        if (rest > 0 && glob.pattern().matches("\\*\\.\\w+/\\*")) {
            String prefix = new ValueTemplate(template.parts().subList(0, rest)).toString();
            if (prefix.replace("${host}", "").matches("[\\w/-]*")) {
                var tail = new ValueTemplate(
                        template.parts().subList(rest, template.parts().size()));
                return new RewrittenPath(tail, stripped).traceBack(glob);
            }
        }
        return suffix().flatMap(end -> traceBack(glob, end));
    }

    /** Traces a pattern back over a suffix that was added, as by <code>try_files {path}.html</code>. */
    private Optional<List<PathGlob>> traceBack(PathGlob glob, String suffix) {
        String start = glob.known().start();
        List<PathGlob> globs = new ArrayList<>();
        if (glob.isPrefix()) {
            globs.add(new PathGlob(stripped + glob.pattern()));
            for (int length = 1; length <= suffix.length() && length < start.length(); length++) {
                if (start.endsWith(suffix.substring(0, length))) {
                    globs.add(new PathGlob(stripped + start.substring(0, start.length() - length)));
                }
            }
        } else if (glob.pattern().matches("\\*[^*?\\[]+\\*")) {
            String text = glob.pattern().replace("*", "");
            globs.add(suffix.contains(text) ? new PathGlob("/*") : glob);
            overlaps(text, suffix).stream()
                    .filter(before -> !before.isEmpty())
                    .forEach(before -> globs.add(new PathGlob("*" + before)));
        } else if (suffix.matches("/[^/]+") && glob.pattern().matches("[^*?\\[]*/[^/]*")) {
            int slash = glob.pattern().lastIndexOf('/');
            String directory = stripped + glob.pattern().substring(0, slash);
            if (suffix.matches(new PathGlob(glob.pattern().substring(slash)).regex())) {
                // Caddy merges the slashes if the client's path ends in one.
                Stream.of(directory, directory + "/")
                        .filter(each -> !each.isEmpty())
                        .forEach(each -> globs.add(new PathGlob(each)));
            }
        } else if (glob.known().isComplete() && start.endsWith(suffix)) {
            globs.add(new PathGlob(stripped + start.substring(0, start.length() - suffix.length())));
        } else {
            return Optional.empty();
        }
        return Optional.of(globs);
    }

    /**
     * Decides an expression such as {@code ^/a/.*\.html$} by its directory, if the path has the right end in any case.
     * Otherwise it still tests the directory, so that the candidates of {@code try_files} share that condition.
     */
    Optional<Boolean> matchesByDirectory(String regex, PathFacts facts) {
        Matcher form = DIRECTORY_AND_END.matcher(regex);
        if (!form.matches() || !stripped.isEmpty() || (suffix().isEmpty() && !equals(ORIGINAL))) {
            return Optional.empty();
        }
        String added = template.parts().getLast() instanceof ValueTemplate.Literal(var text) ? text : "";
        if (!added.isEmpty() && (!added.endsWith(form.group(2).replace("\\", "")) || added.lastIndexOf('/') > 0)) {
            return Optional.empty();
        }
        boolean isBelow = facts.matches(PathFacts.regex("^" + form.group(1) + "/", /* ignoreCase= */ false));
        if (added.isEmpty()) {
            return isBelow ? Optional.empty() : Optional.of(false);
        }
        return Optional.of(isBelow
                || (added.startsWith("/")
                        && facts.matches(PathFacts.regex("^" + form.group(1) + "$", /* ignoreCase= */ false))));
    }

    /** Returns the expression that tests the client's path as the given one tests this path. */
    Optional<SearchRegex> traceBack(String regex) {
        if (equals(ORIGINAL)) {
            return Optional.of(PathFacts.regex(regex, /* ignoreCase= */ false));
        }
        if (!(template.equals(ORIGINAL.template) || ignoresSuffix(regex)) || regex.matches(".*[|()]\\^.*")) {
            return Optional.empty();
        }
        if (stripped.isEmpty()) {
            return Optional.of(PathFacts.regex(regex, /* ignoreCase= */ false));
        }
        String prefix = "^(?i:" + WholeRegex.quote(stripped) + ")";
        String rest = regex.startsWith("^") ? regex.substring(1) : ".*?(?:" + regex + ")";
        return Optional.of(PathFacts.regex(prefix + rest, /* ignoreCase= */ false));
    }

    /** Returns the text that was added behind the client's path, in lower case, if that is all that was added. */
    private Optional<String> suffix() {
        return template.parts().getLast() instanceof ValueTemplate.Literal(var end)
                        && template.equals(ORIGINAL.template.plus(end))
                ? Optional.of(end.toLowerCase(Locale.ROOT))
                : Optional.empty();
    }

    /** Whether no match of an expression can end in the {@linkplain #suffix suffix}, so that it makes no difference. */
    private boolean ignoresSuffix(String regex) {
        List<String> ends = literalEnds(regex);
        return !ends.isEmpty()
                && suffix().filter(suffix -> ends.stream()
                                .noneMatch(end -> suffix.contains(end)
                                        || !overlaps(end, suffix).isEmpty()
                                        || !overlaps(end, suffix.substring(1)).isEmpty()))
                        .isPresent();
    }

    /** Whether an expression requires an end that the path does not have. */
    boolean cannotEndLike(String regex) {
        List<String> ends = regex.endsWith("$") ? literalEnds(regex.substring(0, regex.length() - 1)) : List.of();
        return !ends.isEmpty() && ends.stream().allMatch(end -> endsLike(new PathGlob("*" + end)) == Truth.NEVER);
    }

    /** Returns texts of which every match of an expression ends with one, in lower case; none if that is not known. */
    private static List<String> literalEnds(String regex) {
        Matcher form = LITERAL_END.matcher(regex);
        if (!form.matches()
                || form.group(1).replaceAll("\\\\.|\\([^()]*\\)", "").matches(".*[|()$].*")
                || regex.matches(".*\\(\\?[=!<].*")) {
            return List.of();
        }
        String ends = Objects.requireNonNullElse(form.group(2), form.group(3));
        return List.of(ends.replace("\\", "").toLowerCase(Locale.ROOT).split("\\|", -1));
    }

    /** Returns the starts of a text, without the rest with which a suffix begins. */
    private static List<String> overlaps(String text, String suffix) {
        return IntStream.range(0, text.length())
                .filter(length -> suffix.startsWith(text.substring(length)))
                .mapToObj(length -> text.substring(0, length))
                .toList();
    }

    /** Returns the path without a prefix, if it has it. */
    Optional<RewrittenPath> strip(String prefix, PathFacts facts) {
        if (!matches(List.of(prefix + "*"), facts)) {
            return Optional.empty();
        }
        String added = template.text();
        if (prefix.length() > added.length()
                && !template.toString()
                        .startsWith(ValueTemplate.literal(added)
                                .plus(ORIGINAL.template)
                                .toString())) {
            throw untraceable();
        }
        List<ValueTemplate.Part> parts = new ArrayList<>(template.parts());
        if (!added.isEmpty()) {
            parts.set(0, new ValueTemplate.Literal(added.substring(Math.min(prefix.length(), added.length()))));
        }
        String more =
                prefix.substring(Math.min(prefix.length(), added.length())).toLowerCase(Locale.ROOT);
        ValueTemplate rest = new ValueTemplate(parts);
        if (rest.isLiteral() && !rest.text().startsWith("/")) {
            rest = ValueTemplate.literal("/").plus(rest);
        }
        // The slash at the end of a prefix stays, as the first of the new path.
        return Optional.of(new RewrittenPath(rest, (stripped + more).replaceFirst("/$", "")));
    }

    private static NoEquivalentException untraceable() {
        return new NoEquivalentException("Headgate matches the path that the client sent, and this matcher tests a"
                + " rewritten one. Move the rewrite behind it.");
    }
}
