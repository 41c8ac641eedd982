package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.output.AcceptedValues;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import io.headgate.proxy.template.Template;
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
    private static final Pattern FIXED_START = Pattern.compile("\\^(?:[\\w/-]|\\\\[./])+");
    private static final Pattern URL_TEXT = Pattern.compile("[!-~&&[^#\"<>\\\\^`|]]*");

    /** The usual first group for the scheme and host, which only the URL of a proxy request or of HTTP/2 has. */
    private static final Pattern OPTIONAL_ORIGIN =
            Pattern.compile("\\^?\\((?:\\[\\^(?:/:|:/)][*+]|https\\?)://\\[\\^/][*+]\\)\\?(.*)");

    private static final Pattern SAME_ORIGIN = Pattern.compile("(?i)https?://%\\[(?:req\\.)?hdr\\(host\\)]([/%].*)");
    private static final Pattern FIXED_URL = Pattern.compile("\\^(?:[\\w/-]|\\\\?[./])+\\$");

    Optional<RuleEffect> effect() {
        Matcher origin = OPTIONAL_ORIGIN.matcher(action.word(1));
        if (action.is("replace-uri") && origin.matches() && action.word(2).lastIndexOf("\\1") == 0) {
            return replace(
                    "^" + origin.group(1),
                    LegacyRules.renumbered(action.word(2).substring(2), -1),
                    /* ignoreCase= */ false);
        }
        Matcher absolute = SAME_ORIGIN.matcher(action.word(1));
        if (action.is("set-uri") && absolute.matches()) {
            action.entry().differs("The request line has the path and the query, without the scheme and host.");
            return new RewriteActions(
                            new HaproxyDirective(List.of("set-uri", absolute.group(1)), action.entry()), samples)
                    .effect();
        }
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
            return query(action.word(1)).map(query -> RuleEffect.harmless(taken -> taken.setQuery(query)));
        }
        Optional<ValueTemplate> query = parts.length == 2
                ? query(parts[1])
                : Optional.of(action.is("set-path") ? samples.branch().query() : ValueTemplate.EMPTY);
        Optional<ValueTemplate> target = text(parts[0]);
        boolean keepsQuery = target.filter(text -> text.uses("uri")).isPresent();
        Optional<ValueTemplate> path = target.map(text ->
                        text.replace(name -> name.equals("uri") ? RequestBranch.PATH : ValueTemplate.variable(name)))
                .flatMap(this::asPath);
        return query.flatMap(newQuery -> path.map(newPath -> RuleEffect.harmless(taken -> {
            taken.setPath(newPath, AclCondition.always());
            taken.setQuery(keepsQuery ? RequestBranch.QUERY : newQuery);
        })));
    }

    private Optional<ValueTemplate> text(String format) {
        return samples.format(format)
                .flatMap(text -> URL_TEXT.matcher(text.toString()).matches()
                        ? Optional.of(text)
                        : unsupported("The result contains characters that a URL cannot."));
    }

    private Optional<ValueTemplate> query(String format) {
        return text(format)
                .flatMap(query -> AcceptedValues.accepts(Template.Kind.QUERY, query)
                        ? Optional.of(query)
                        : unsupported("The result is not a query."));
    }

    private Optional<ValueTemplate> asPath(ValueTemplate text) {
        return AcceptedValues.accepts(Template.Kind.PATH, text)
                ? Optional.of(text)
                : unsupported(
                        "The result is not a path without empty or dot segments. Use rewrite.path and rewrite.host.");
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
                && FIXED_URL.matcher(search).matches()
                && samples.branch().path() instanceof FetchedSample.Part
                && samples.branch().query().equals(RequestBranch.QUERY)) {
            return replacePath(search, replacement, ignoreCase)
                    .map(effect -> new RuleEffect(
                            AclCondition.allOf(List.of(effect.requires(), UrlComparison.isEmpty("query"))),
                            effect.action(),
                            /* fallback= */ null));
        }
        if (readsQuery
                && FIXED_START.matcher(search).matches()
                && samples.branch().path() instanceof FetchedSample.Part) {
            // The replacement takes the place of the whole URL, so the query is dropped.
            return replacePath(search, replacement, ignoreCase)
                    .map(effect -> new RuleEffect(
                            effect.requires(),
                            effect.action().andThen(taken -> taken.setQuery(ValueTemplate.EMPTY)),
                            /* fallback= */ null));
        }
        if (readsQuery
                && (search.contains("\\?")
                        || !search.matches(".*\\.\\*\\)+\\??\\$?")
                        || !replacement.matches(".*\\\\[1-9]"))) {
            return unsupported("Headgate's expressions match the path without the query. Use rewrite.query.");
        }
        return replacePath(search, replacement, ignoreCase);
    }

    private Optional<RuleEffect> replacePath(String search, String replacement, boolean ignoreCase) {
        FetchedSample path = samples.branch().path();
        if (path instanceof FetchedSample.Rewritten(var _, var origin)) {
            if (origin.excludes(search, ignoreCase)) {
                return Optional.of(new RuleEffect(AclCondition.never(), _ -> {}, /* fallback= */ null));
            }
            Optional<String> combined = origin.search(search)
                    .filter(_ -> !replacement.contains("%") && !samples.branch().usesGroups());
            if (combined.isPresent()) {
                return replaceFirst(combined.get(), replacement, ignoreCase);
            }
        }
        return path instanceof FetchedSample.Part
                ? replaceFirst(search, replacement, ignoreCase)
                : replaceAgain(path.template().orElseThrow(), search, replacement, ignoreCase);
    }

    /** Replaces a path that an earlier rule has rewritten. A route has one expression, so this one goes into a map. */
    private Optional<RuleEffect> replaceAgain(
            ValueTemplate path, String search, String replacement, boolean ignoreCase) {
        Optional<WholeRegex> regex = WholeRegex.ofSearch(search, ignoreCase);
        SampleMaps maps = samples.file().maps();
        Optional<ValueTemplate> key = samples.branch().withoutGroups(path, maps);
        if (regex.isEmpty() || key.isEmpty() || replacement.contains("%")) {
            return unsupported("Headgate cannot apply this to a rewritten path. Combine it with the earlier rule.");
        }
        Optional<ValueTemplate> with =
                withCaptures(replacement, regex.get().groups()).flatMap(this::asPath);
        if (!path.isLiteral()) {
            return with.map(text -> RuleEffect.harmless(taken ->
                    taken.setPath(maps.replaced("path", key.get(), regex.get().regex(), text), AclCondition.always())));
        }
        Matcher groups = Pattern.compile(regex.get().regex()).matcher(path.text());
        if (!groups.matches()) {
            return Optional.of(new RuleEffect(AclCondition.never(), _ -> {}, /* fallback= */ null));
        }
        return with.map(text -> text.replace(group ->
                        ValueTemplate.literal(Objects.requireNonNullElse(groups.group(Integer.parseInt(group)), ""))))
                .flatMap(this::asPath)
                .map(text -> RuleEffect.harmless(taken -> taken.setPath(text, AclCondition.always())));
    }

    private Optional<RuleEffect> replaceFirst(String search, String replacement, boolean ignoreCase) {
        var comparison =
                new AclComparison("reg", ignoreCase, List.of(search), /* mustBeExact= */ () -> false, action.entry());
        AclCondition matches = comparison.of(FetchedSample.part(Subject.PATH, ""));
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
