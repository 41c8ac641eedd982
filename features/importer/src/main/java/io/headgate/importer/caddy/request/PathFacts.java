package io.headgate.importer.caddy.request;

import static java.util.stream.Collectors.joining;

import io.headgate.importer.caddy.syntax.CaddyDirective;
import io.headgate.importer.match.BranchExplorer;
import io.headgate.importer.match.ConditionalRoute;
import io.headgate.importer.match.KnownText;
import io.headgate.importer.match.RequestCondition;
import io.headgate.importer.match.SearchRegex;
import io.headgate.importer.match.Truth;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTable;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.output.WholeRegex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The facts about the client's path that one run of a {@link BranchExplorer} has established. Caddy's patterns
 * ignore case, so they become regular expressions, whose relations the explorer cannot see. This class knows that
 * {@code /api/*} excludes {@code /web/*}, and so keeps the routes from multiplying. Confined to its run.
 */
public final class PathFacts {
    /** The most characters of patterns in one expression, which leaves room for escapes within the length limit. */
    private static final int MAX_JOINED_CHARACTERS = 400;

    /** The most ways through a matcher that {@link #cases} tries. */
    private static final int MAX_TRIALS = 32;

    /** The patterns that the runs of a site have tested. */
    private static final class Patterns {
        final OutputConfig output;

        /** The variables of the maps without placeholders in their values, which are the same in every run. */
        final IdentityHashMap<CaddyDirective, Map<List<Object>, ValueTemplate>> fixedMaps = new IdentityHashMap<>();

        /** The alternatives that each condition stands for. */
        final Map<RequestCondition, List<PathGlob>> meanings = new HashMap<>();

        private final Map<List<PathGlob>, RequestCondition> conditions = new HashMap<>();

        /** By the literal start of a pattern, which a path must have for that pattern to rule it out. */
        final Map<String, List<Map.Entry<PathGlob, RequestCondition>>> byStart = new HashMap<>();

        Patterns(OutputConfig output) {
            this.output = output;
        }

        RequestCondition conditionFor(List<PathGlob> globs) {
            return conditions.computeIfAbsent(globs, _ -> {
                RequestCondition condition = condition(globs);
                meanings.put(condition, globs);
                globs.forEach(glob -> byStart.computeIfAbsent(glob.known().start(), _ -> new ArrayList<>())
                        .add(Map.entry(glob, condition)));
                return condition;
            });
        }
    }

    private final BranchExplorer run;
    private final Patterns patterns;
    private final List<List<PathGlob>> holding = new ArrayList<>();
    private KnownText known = new KnownText("/", /* isComplete= */ false);
    private @Nullable RequestCondition capturing;

    /** In a trial of {@link #cases}, the results that conditions are assumed to have, in the order of their tests. */
    private @Nullable Map<RequestCondition, Boolean> assumed;

    private PathFacts(BranchExplorer run, Patterns patterns) {
        this.run = run;
        this.patterns = patterns;
        for (RequestCondition condition : run.holding()) {
            List<PathGlob> globs = patterns.meanings.get(condition);
            if (globs != null) {
                learn(globs);
            }
        }
    }

    /**
     * Returns routes of which the first match treats a request as the translation does.
     *
     * @param translation returns the action and filters for the requests of one run
     */
    public static List<ConditionalRoute> explore(
            BranchExplorer start, OutputConfig output, Function<PathFacts, OutputMap> translation) {
        var patterns = new Patterns(output);
        List<ConditionalRoute> routes = start.explore(List.of(), run -> {
            var facts = new PathFacts(run, patterns);
            OutputMap body = translation.apply(facts);
            return List.of(new ConditionalRoute(List.of(), usesGroups(body) ? facts.capturing : null, body));
        });
        return routes.stream()
                .map(route -> withoutImplied(route, patterns.meanings))
                .toList();
    }

    /** Whether the templates in a part of the output refer to the groups of a regular expression. */
    public static boolean usesGroups(OutputMap body) {
        return body.toString().matches("(?s).*\\$\\{\\d}.*");
    }

    private static ConditionalRoute withoutImplied(
            ConditionalRoute route, Map<RequestCondition, List<PathGlob>> meanings) {
        List<RequestCondition> kept = new ArrayList<>(route.essentials());
        for (RequestCondition condition : route.essentials()) {
            List<PathGlob> globs = meanings.get(condition);
            boolean isImplied = globs != null
                    && kept.stream()
                            .filter(other -> !other.equals(condition) && meanings.containsKey(other))
                            .anyMatch(other -> implies(meanings.getOrDefault(other, List.of()), globs));
            if (isImplied && !condition.equals(route.capturing())) {
                kept.remove(condition);
            }
        }
        return new ConditionalRoute(kept, route.capturing(), route.body());
    }

    private static boolean implies(List<PathGlob> facts, List<PathGlob> globs) {
        return facts.stream().allMatch(fact -> globs.stream().anyMatch(glob -> glob.matches(fact) == Truth.ALWAYS));
    }

    /** Whether a condition that is not about the path holds. */
    boolean holds(RequestCondition condition) {
        if (assumed == null) {
            return run.holds(condition);
        }
        return run.holding().contains(condition)
                || (!run.fails(condition) && assumed.computeIfAbsent(condition, _ -> true));
    }

    /**
     * Tries a test with each combination of the conditions that it needs, without splitting the run.
     *
     * @return the values of {@code match} under which it holds, which exclude each other; nothing if they are too many
     */
    Optional<List<OutputMap>> cases(Predicate<PathFacts> test) {
        return ways(test)
                .map(ways -> ways.stream()
                        .map(way -> new ConditionalRoute(way, null, new OutputMap()).match())
                        .toList());
    }

    /**
     * Whether a test holds. If that takes several conditions, and they can have only one combination of results, they
     * become one condition, so that the routes for the other requests are not repeated for each.
     */
    boolean holdsAsOne(Predicate<PathFacts> test) {
        List<List<RequestCondition>> ways = assumed == null ? ways(test).orElse(List.of()) : List.of();
        boolean isOne = ways.size() == 1 && ways.getFirst().size() > 1;
        return isOne ? holds(new RequestCondition.AllOf(ways.getFirst())) : test.test(this);
    }

    private Optional<List<List<RequestCondition>>> ways(Predicate<PathFacts> test) {
        List<List<RequestCondition>> cases = new ArrayList<>();
        var results = new LinkedHashMap<RequestCondition, Boolean>();
        for (int trials = 0; trials < MAX_TRIALS; trials++) {
            var trial = new PathFacts(run, patterns);
            trial.holding.addAll(holding);
            trial.known = known;
            trial.capturing = capturing;
            trial.assumed = results;
            if (test.test(trial)) {
                List<RequestCondition> conditions = results.entrySet().stream()
                        .map(each -> each.getValue() ? each.getKey() : new RequestCondition.Unless(each.getKey()))
                        .toList();
                cases.add(conditions);
            }
            while (!results.isEmpty() && !results.lastEntry().getValue()) {
                results.pollLastEntry();
            }
            if (results.isEmpty()) {
                return cases.size() > 1 && cases.stream().anyMatch(List::isEmpty)
                        ? Optional.empty()
                        : Optional.of(cases);
            }
            results.put(results.lastEntry().getKey(), false);
        }
        return Optional.empty();
    }

    /** Whether a regular expression matches the whole of a text. */
    boolean holdsForText(ValueTemplate text, String whole) {
        return holds(new RequestCondition.KeyIs(
                "text", OutputMap.of("template", text.toString()).put("regex", whole)));
    }

    /** Returns the variables that earlier runs have declared for a {@code map}, by placeholder and key. */
    Map<List<Object>, ValueTemplate> fixedMaps(CaddyDirective map) {
        return patterns.fixedMaps.computeIfAbsent(map, _ -> new HashMap<>());
    }

    /** Declares a map, and returns its variable. */
    ValueTemplate lookUp(String name, OutputMap table) {
        return patterns.output.addMap(name, table);
    }

    /** Returns a group of an expression that matches the whole of a text. */
    ValueTemplate group(String name, ValueTemplate text, String whole, int number) {
        return lookUp(
                name,
                new OutputTable(text)
                        .pattern(whole, ValueTemplate.variable(String.valueOf(number)))
                        .build());
    }

    /** Returns the expression whose groups are the variables of the route. */
    Optional<SearchRegex> captured() {
        return capturing instanceof RequestCondition.PathMatches(var regex) ? Optional.of(regex) : Optional.empty();
    }

    /** Whether a condition holds for one of the values of a header. */
    boolean holdsForAnyValue(RequestCondition.FieldIs condition) {
        if (assumed == null) {
            return run.holdsForAnyValue(condition);
        }
        return holds(condition);
    }

    /** Returns the start of the path, in lower case. */
    KnownText known() {
        return known;
    }

    /** Whether any of the patterns matches. */
    boolean matches(List<PathGlob> globs) {
        List<PathGlob> open = globs.stream().filter(this::isPossible).toList();
        if (open.stream().anyMatch(glob -> glob.matches(known) == Truth.ALWAYS)
                || holding.stream().anyMatch(fact -> implies(fact, open))) {
            return true;
        }
        List<PathGlob> batch = new ArrayList<>();
        for (PathGlob glob : open) {
            if (!batch.isEmpty() && alternatives(batch).length() + glob.regex().length() > MAX_JOINED_CHARACTERS) {
                if (test(List.copyOf(batch))) {
                    return true;
                }
                batch.clear();
            }
            batch.add(glob);
        }
        return test(batch);
    }

    private boolean isPossible(PathGlob glob) {
        return glob.matches(known) != Truth.NEVER
                && !isRuledOut(glob)
                && holding.stream()
                        .noneMatch(any ->
                                any.stream().allMatch(fact -> glob.matches(fact) == Truth.NEVER || isRuledOut(fact)));
    }

    private boolean isRuledOut(PathGlob glob) {
        String start = glob.known().start();
        for (int length = 0; length <= start.length(); length++) {
            for (var tested : patterns.byStart.getOrDefault(start.substring(0, length), List.of())) {
                if (run.fails(tested.getValue()) && tested.getKey().matches(glob) == Truth.ALWAYS) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean test(List<PathGlob> globs) {
        if (globs.isEmpty() || !holds(patterns.conditionFor(List.copyOf(globs)))) {
            return false;
        }
        learn(globs);
        return true;
    }

    private void learn(List<PathGlob> globs) {
        holding.add(globs);
        if (globs.size() == 1) {
            learn(globs.getFirst().known());
        }
    }

    private void learn(KnownText text) {
        if (text.isComplete() || text.start().length() > known.start().length()) {
            known = text;
        }
    }

    private static RequestCondition condition(List<PathGlob> globs) {
        boolean hasLetters = globs.stream().anyMatch(glob -> glob.pattern().matches(".*[a-z].*"));
        if (globs.equals(List.of(new PathGlob("/")))) {
            return new RequestCondition.PathIs("/");
        }
        return new RequestCondition.PathMatches(regex(alternatives(globs), hasLetters));
    }

    private static String alternatives(List<PathGlob> globs) {
        Set<String> regexes = globs.stream().map(PathGlob::regex).collect(Collectors.toCollection(LinkedHashSet::new));
        // A pattern and the same one with a final slash become one alternative.
        Predicate<String> hasSlashVariant = regex -> !regex.endsWith("/") && regexes.contains(regex + "/");
        return regexes.stream()
                .filter(regex -> !regex.endsWith("/")
                        || !regexes.contains(regex.substring(0, regex.length() - 1))
                        || regex.endsWith("//"))
                .map(regex -> "^" + regex + (hasSlashVariant.test(regex) ? "/?$" : "$"))
                .collect(joining("|"));
    }

    static SearchRegex regex(String source, boolean ignoreCase) {
        return SearchRegex.of(source, ignoreCase)
                .orElseThrow(() -> new NoEquivalentException("Rewrite the expression " + source + " for Java."));
    }

    /** Whether a regular expression matches. */
    boolean matches(SearchRegex regex) {
        String start = new PathGlob(regex.literalStart()).pattern();
        if (!isPossible(new PathGlob(start + "*")) || !holds(new RequestCondition.PathMatches(regex))) {
            return false;
        }
        learn(new KnownText(start, /* isComplete= */ false));
        return true;
    }

    /** Makes group 1 the rest of the path behind a prefix that it is known to have. */
    void captureRest(String prefix) {
        String rest =
                known.start().substring(Math.min(prefix.length(), known.start().length()));
        String any = known.isComplete() ? "" : ".*";
        SearchRegex regex = regex("^" + WholeRegex.quote(prefix) + "(" + WholeRegex.quote(rest) + any + ")$", true);
        patterns.meanings.put(capture(regex), List.of(new PathGlob(prefix + rest + (known.isComplete() ? "" : "*"))));
    }

    /** Makes the groups of an expression that is known to match the variables of the route. */
    RequestCondition capture(SearchRegex regex) {
        var condition = new RequestCondition.PathMatches(regex);
        if (capturing != null && !capturing.equals(condition)) {
            throw new NoEquivalentException(
                    "A route can use the parts of only one path pattern. Combine them in one path_regexp.");
        }
        capturing = condition;
        return condition;
    }
}
