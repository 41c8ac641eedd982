package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Translates a rule that edits the path or the query. */
record RewriteActions(HaproxyDirective action, SampleExpressions samples) {
    private static final Pattern SUBSTITUTION =
            Pattern.compile("%\\[(?:path|pathq|url),regsub\\((?:\"([^\"]*)\"|'([^']*)'|([^,]*)),"
                    + "[\"']?([^,\"']*)[\"']?(?:,([gi]*))?\\)]");
    private static final Pattern BACK_REFERENCE = Pattern.compile("\\\\([0-9])|\\\\(.)|[^\\\\]+");
    private static final Pattern URL_TEXT = Pattern.compile("[!-~&&[^#\"<>\\\\^`|]]*");

    Optional<RuleEffect> effect() {
        Matcher substitution = SUBSTITUTION.matcher(action.word(1));
        if (action.word(0).startsWith("replace-")) {
            return replace(
                    action.word(1), action.word(2), action.words().getLast().equals(LegacyRules.IGNORE_CASE));
        }
        if (substitution.matches() && !action.is("set-query")) {
            return substitute(substitution);
        }
        String[] parts = action.word(1).split("\\?(?![^\\[]*])", 2);
        if (action.is("set-query")) {
            return text(action.word(1)).map(query -> RuleEffect.harmless(taken -> taken.setQuery(query)));
        }
        Optional<ValueTemplate> query = parts.length == 2
                ? text(parts[1])
                : Optional.of(action.is("set-path") ? samples.branch().query() : ValueTemplate.EMPTY);
        Optional<ValueTemplate> path = text(parts[0]).flatMap(this::asPath);
        return query.flatMap(newQuery -> path.map(newPath -> RuleEffect.harmless(taken -> {
            taken.setPath(
                    newPath.replace(name -> name.equals("uri") ? RequestBranch.PATH : ValueTemplate.variable(name)),
                    AclCondition.always());
            taken.setQuery(newPath.uses("uri") ? RequestBranch.QUERY : newQuery);
        })));
    }

    private Optional<ValueTemplate> text(String format) {
        return samples.format(format)
                .flatMap(text -> URL_TEXT.matcher(text.toString()).matches()
                        ? Optional.of(text)
                        : unsupported("The result contains characters that a URL cannot."));
    }

    private Optional<ValueTemplate> asPath(ValueTemplate text) {
        return text.text().startsWith("/") || (text.text().isEmpty() && !text.isLiteral())
                ? Optional.of(text)
                : unsupported("The result is not a path. Use rewrite.path and rewrite.host.");
    }

    /** Expresses the replacement of a part of the path as one of the whole path. */
    private Optional<RuleEffect> substitute(Matcher call) {
        String search = Stream.of(call.group(1), call.group(2), call.group(3))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
        String flags = Objects.requireNonNullElse(call.group(5), "");
        boolean isAnchored = search.startsWith("^") && !search.contains("|");
        int groups = WholeRegex.ofSearch(search, /* ignoreCase= */ false)
                .map(WholeRegex::groups)
                .orElse(0);
        if (isAnchored && groups < 9) {
            return replace(search + "(.*)", call.group(4) + "\\" + (groups + 1), flags.contains("i"));
        }
        if (groups > 0 || flags.contains("g")) {
            return unsupported("Headgate cannot repeat a substitution. Use a regular expression for the whole path.");
        }
        return replace("^(.*?)(?:" + search + ")(.*)", "\\1" + call.group(4) + "\\2", flags.contains("i"));
    }

    private Optional<RuleEffect> replace(String search, String replacement, boolean ignoreCase) {
        if (search.replaceAll("\\[[^]]*]", "").matches("[^|]* (?![*?{])[^|]*")) {
            action.entry().unnecessary("The expression requires a space, so it matches no path.");
            return Optional.empty();
        }
        boolean readsQuery = !action.word(0).endsWith("-path");
        if (readsQuery
                && (search.contains("\\?")
                        || !search.matches(".*\\.\\*\\)+\\??\\$?")
                        || !replacement.matches(".*\\\\[1-9]"))) {
            return unsupported("Headgate's expressions match the path without the query. Use rewrite.query.");
        }
        FetchedSample path = samples.branch().path();
        if (path instanceof FetchedSample.Rewritten(var _, var origin)) {
            if (origin.excludes(search, ignoreCase)) {
                return Optional.of(new RuleEffect(AclCondition.never(), _ -> {}, /* fallback= */ null));
            }
            Optional<String> combined = origin.search(search)
                    .filter(_ -> !replacement.contains("%") && !samples.branch().usesGroups());
            if (combined.isPresent()) {
                return replace(FetchedSample.part(Subject.PATH, ""), combined.get(), replacement, ignoreCase);
            }
            path = new FetchedSample.Text(path.template().orElseThrow());
        }
        return replace(path, search, replacement, ignoreCase);
    }

    private Optional<RuleEffect> replace(FetchedSample path, String search, String replacement, boolean ignoreCase) {
        var comparison =
                new AclComparison("reg", ignoreCase, List.of(search), /* mustBeExact= */ () -> false, action.entry());
        AclCondition matches = comparison.of(path);
        if (matches.equals(AclCondition.always())) {
            return unsupported("Headgate rewrites a path once. Combine this rule with the earlier one.");
        }
        int groups =
                WholeRegex.ofSearch(search, ignoreCase).map(WholeRegex::groups).orElse(0);
        Optional<String> removed = PathOrigin.removedBy(search).map(start -> ignoreCase ? "(?i:" + start + ")" : start);
        ValueTemplate rest = removed.isPresent() ? ValueTemplate.variable(String.valueOf(groups)) : ValueTemplate.EMPTY;
        return withCaptures(replacement, groups)
                .flatMap(this::asPath)
                .map(newPath -> new RuleEffect(
                        matches,
                        taken -> {
                            taken.setPath(newPath, matches);
                            taken.setRest(rest, removed.orElse(""));
                        },
                        /* fallback= */ null));
    }

    private Optional<ValueTemplate> withCaptures(String replacement, int groups) {
        ValueTemplate result = ValueTemplate.EMPTY;
        for (MatchResult piece : BACK_REFERENCE.matcher(replacement).results().toList()) {
            if (piece.group(1) == null) {
                Optional<ValueTemplate> text = text(Objects.requireNonNullElse(piece.group(2), piece.group()));
                if (text.isEmpty() || piece.group().contains("?")) {
                    return unsupported("Use rewrite.path and rewrite.query.");
                }
                result = result.plus(text.get());
            } else if (piece.group(1).equals("0")) {
                return unsupported("Put the expression into a group, and use that in place of \\0.");
            } else if (Integer.parseInt(piece.group(1)) <= groups) {
                result = result.plus(ValueTemplate.variable(piece.group(1)));
            }
        }
        return Optional.of(result);
    }

    private <T> Optional<T> unsupported(String advice) {
        action.entry().unsupported(advice);
        return Optional.empty();
    }
}
