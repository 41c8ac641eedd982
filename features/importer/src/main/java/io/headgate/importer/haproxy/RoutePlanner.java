package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.Negation;
import io.headgate.importer.haproxy.AclCondition.Undecidable;
import io.headgate.importer.haproxy.AclCondition.ValueTest;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs a frontend's rules on all requests at once, as the package's manual describes. Used for one plan. */
final class RoutePlanner {
    /** Each independent condition on a rule that does not end the request can double the routes. */
    private static final int MAX_EXTRA_ROUTES = 512;

    /** The routes that each rule of the frontend may cause in addition, for those of the backend that it selects. */
    private static final int MAX_ROUTES_PER_RULE = 8;

    /** Bounds the recursion. */
    private static final int MAX_CONDITIONS_PER_ROUTE = 64;

    /** With fewer rules left, separate routes for the requests that a limit counts read better than a map. */
    private static final int MIN_RULES_FOR_MAP = 4;

    private record Fork(AclCondition condition, List<PlannedRoute> routes) {}

    private final HaproxyFile file;
    private final RuleActions actions;
    /** The branches that have forked from each branch under exploration, the innermost first. */
    private final Deque<List<Fork>> forks = new ArrayDeque<>();

    private final int maxRoutes;
    private int explored;
    private boolean isTooLarge;

    private RoutePlanner(HaproxyFile file, RuleActions actions, int maxRoutes) {
        this.file = file;
        this.actions = actions;
        this.maxRoutes = maxRoutes;
    }

    /** Returns routes of which the first that matches a request treats it as HAProxy would. The last matches all. */
    static List<PlannedRoute> plan(HaproxyFile file, RuleActions actions, RequestBranch start) {
        var planner = new RoutePlanner(file, actions, MAX_EXTRA_ROUTES + MAX_ROUTES_PER_RULE * start.ruleCount());
        List<PlannedRoute> routes = planner.explore(start.copy());
        if (planner.isTooLarge) {
            start.deny(
                    start.frontend().header().entry(),
                    "Its conditional rules combine to more than " + planner.maxRoutes
                            + " routes. Move rules into the backends that need them.");
            return List.of(start.finish(file.maps()));
        }
        return routes;
    }

    private List<PlannedRoute> explore(RequestBranch branch) {
        forks.push(new ArrayList<>());
        isTooLarge |= ++explored > maxRoutes || branch.facts().guard().size() > MAX_CONDITIONS_PER_ROUTE;
        for (var next = branch.nextRule(); next.isPresent() && !isTooLarge; next = branch.nextRule()) {
            step(next.get(), branch);
        }
        Deque<PlannedRoute> routes = new ArrayDeque<>(List.of(branch.finish(file.maps())));
        for (Fork fork : forks.pop().reversed()) {
            if (!repeats(fork, routes)) {
                for (PlannedRoute route : fork.routes().reversed()) {
                    if (!route.isCoveredBy(routes.getFirst())) {
                        routes.addFirst(route);
                    }
                }
            }
        }
        return List.copyOf(routes);
    }

    /** Returns whether the condition of a fork makes no difference, because the routes that follow do the same. */
    private static boolean repeats(Fork fork, Deque<PlannedRoute> following) {
        if (fork.routes().size() != following.size()) {
            return false;
        }
        Iterator<PlannedRoute> others = following.iterator();
        for (PlannedRoute route : fork.routes()) {
            PlannedRoute other = others.next();
            Set<AclCondition> guard = new HashSet<>(other.guard());
            guard.addAll(fork.condition().conjuncts());
            if (!route.isCoveredBy(other) || !guard.containsAll(route.guard())) {
                return false;
            }
        }
        return true;
    }

    private void step(ProxyRule rule, RequestBranch branch) {
        if (decideEditsBefore(rule, branch)) {
            return;
        }
        Optional<RuleEffect> found = actions.effect(rule, branch);
        if (found.isEmpty()) {
            rule.editedParts().ifPresent(branch::obscure);
            return;
        }
        RuleEffect effect = found.get();
        AclCondition written = branch.facts()
                .simplify(AclCondition.allOf(List.of(
                        CacheActions.forStoredStatus(rule, AclReader.read(file, branch, rule)), effect.requires())));
        if (effect.onlyEditsHeaders() && written.leaves().allMatch(ValueTest.class::isInstance)) {
            editHeaders(rule, effect, written, branch);
            return;
        }
        if (replacesResponse(rule, written, branch)) {
            return;
        }
        if (actions.applyByMap(rule, written, branch)) {
            rule.line().entry().translated();
            return;
        }
        AclCondition condition = withoutRates(rule, written, branch).mapLeaves(RoutePlanner::forRouting);
        if (rule.rejects()
                && condition
                        .leaves()
                        .filter(Undecidable.class::isInstance)
                        .distinct()
                        .toList()
                        .equals(List.of(UrlComparison.DOT_SEGMENTS))) {
            rule.line().entry().differs("It also rejects the paths that have dot segments or start with two slashes.");
            condition = condition.possibly();
        }
        if (rule.line().entry().isUntranslated() || condition.leaves().anyMatch(Undecidable.class::isInstance)) {
            rule.editedParts().ifPresent(branch::obscure);
        }
        boolean tookAll = fork(branch, condition.certainly(), taken -> {
            rule.line().entry().translated();
            if (!rule.action().word(0).matches(ProxyRule.FORWARD + "|set-var.*|track-sc.")) {
                taken.route().source(rule.line().entry());
            }
            effect.action().accept(taken);
        });
        Optional<String> reason = condition
                .leaves()
                .flatMap(leaf -> leaf instanceof Undecidable(var why) ? Stream.of(why) : Stream.<String>empty())
                .findFirst();
        if (!tookAll && reason.isPresent()) {
            rule.line().entry().unsupported(reason.get());
            BiConsumer<RequestBranch, String> fallback = effect.fallback();
            if (fallback != null) {
                fork(branch, condition.possibly(), taken -> fallback.accept(taken, reason.get()));
            }
        }
    }

    /**
     * Splits a branch by the condition of an earlier edit whose header a rule reads. Returns whether it did, and has
     * put the rule back.
     */
    private boolean decideEditsBefore(ProxyRule rule, RequestBranch branch) {
        HeaderRuleEdits edits = branch.requestHeaders();
        Optional<AclCondition> open =
                edits.hasConditions() ? edits.openCondition(rule.headersRead(), branch.facts()) : Optional.empty();
        open.ifPresent(condition -> {
            branch.insertRules(List.of(rule));
            fork(branch, condition, _ -> {});
        });
        return open.isPresent();
    }

    /** Turns a rule that replaces the responses with some statuses into an error page, and returns whether it did. */
    private boolean replacesResponse(ProxyRule rule, AclCondition condition, RequestBranch branch) {
        if (!rule.ruleSet().equals("http-response") || !rule.action().word(0).matches("return|redirect|deny")) {
            return false;
        }
        Map<Boolean, List<AclCondition>> byStatus = condition.conjuncts().stream()
                .collect(Collectors.partitioningBy(part -> !part.statuses().isEmpty()));
        List<Integer> statuses =
                AclCondition.allOf(byStatus.getOrDefault(true, List.of())).statuses();
        AclCondition request = AclCondition.allOf(byStatus.getOrDefault(false, List.of()));
        if (statuses.isEmpty()
                || statuses.getFirst() < 300
                || statuses.contains(304)
                || !request.leaves().map(RoutePlanner::forRouting).allMatch(ValueTest.class::isInstance)) {
            return false;
        }
        Optional<OutputMap> page = actions.replies().replacement(branch, rule.action(), statuses);
        page.ifPresent(entry -> fork(branch, request, taken -> taken.route().add("error-pages", entry.copy())));
        return page.isPresent();
    }

    private static void editHeaders(ProxyRule rule, RuleEffect effect, AclCondition condition, RequestBranch branch) {
        if (rule.line().entry().isUntranslated()) {
            rule.editedParts().ifPresent(branch::obscure);
        }
        if (!condition.equals(AclCondition.never())) {
            rule.line().entry().translated();
            (rule.isForResponse() ? branch.responseHeaders() : branch.requestHeaders())
                    .under(condition, () -> effect.action().accept(branch));
        }
    }

    /** Gives limits to the requests that a rule rejects above a rate, and returns the rest of its condition. */
    private AclCondition withoutRates(ProxyRule rule, AclCondition condition, RequestBranch branch) {
        if (!actions.rejects(rule) || branch.isTcp()) {
            return condition;
        }
        List<AclCondition> others = new ArrayList<>();
        for (AclCondition alternative : withRatesApart(condition)) {
            List<AclCondition> scope = new ArrayList<>(alternative.conjuncts());
            Optional<AclCondition> rate = scope.stream()
                    .filter(AclCondition.RateExceeded.class::isInstance)
                    .findFirst();
            rate.ifPresent(scope::remove);
            if (rate.orElse(null) instanceof AclCondition.RateExceeded(var counter, var limit)
                    && AclCondition.allOf(scope).leaves().allMatch(ValueTest.class::isInstance)) {
                OutputMap settings = limit.copy();
                scope.removeIf(each -> exempt(each, settings));
                if (!scope.isEmpty() && branch.ruleCount() >= MIN_RULES_FOR_MAP && narrowKey(settings, scope)) {
                    scope.clear();
                }
                rule.line().entry().differs("A limit counts the requests that meet the other conditions.");
                String name = actions.limits().declare(counter.table(), settings);
                actions.limits()
                        .add(
                                counter,
                                new TableLimits.LimitUse(
                                        branch.frontend(),
                                        String.valueOf(limit.get("key")),
                                        name,
                                        rule.line().entry()));
                if (!branch.hasLimit(name)) {
                    fork(branch, AclCondition.allOf(scope), taken -> {
                        actions.enforce(name, rule, taken);
                        if (!taken.equals(branch)) {
                            // A new branch has yet to meet the other alternatives.
                            taken.insertRules(List.of(rule));
                        }
                    });
                }
            } else {
                others.add(alternative);
            }
        }
        return AclCondition.anyOf(others);
    }

    /** Returns the alternatives of a condition, with one for each of the rates of which any may be exceeded. */
    private static List<AclCondition> withRatesApart(AclCondition condition) {
        List<AclCondition> alternatives = new ArrayList<>();
        for (AclCondition alternative : condition.alternatives()) {
            AclCondition rates = alternative.conjuncts().stream()
                    .filter(part -> part.leaves().anyMatch(AclCondition.RateExceeded.class::isInstance))
                    .findFirst()
                    .orElse(AclCondition.always());
            for (AclCondition each : rates.alternatives()) {
                alternatives.add(AclCondition.allOf(alternative.conjuncts().stream()
                        .map(part -> part.equals(rates) ? each : part)
                        .toList()));
            }
        }
        return alternatives;
    }

    /** Adds a part to a limit's key that is missing unless some conditions hold, and returns whether there is one. */
    private boolean narrowKey(OutputMap limit, List<AclCondition> scope) {
        Optional<ValueTemplate> counted = file.maps()
                .choice("counted", AclCondition.allOf(scope), ValueTemplate.literal("1"), ValueTemplate.EMPTY);
        counted.ifPresent(map -> limit.put(
                        "key", List.of(String.valueOf(limit.get("key")), StickCounters.mapKey(map, file.maps())))
                .put("missing", "skip"));
        return counted.isPresent();
    }

    /** Moves a condition that only excludes some clients into a limit, and returns whether it was one. */
    private static boolean exempt(AclCondition condition, OutputMap limit) {
        if (StickCounters.isExemption(condition) && condition instanceof Negation(ValueTest clients)) {
            clients.patterns().forEach(network -> limit.add("exempt", network.text()));
            return true;
        }
        return false;
    }

    /** Replaces a test that only a limit or an edit of headers can make. */
    private static AclCondition forRouting(AclCondition leaf) {
        if (leaf instanceof AclCondition.RateExceeded) {
            return new Undecidable("Headgate uses a rate only to reject the requests above it.");
        }
        return leaf instanceof ValueTest test && test.readsResponse()
                ? new Undecidable("Only edits of headers can depend on the response.")
                : leaf;
    }

    /** Applies an action to the requests that meet a condition, and returns whether that is all that remain. */
    private boolean fork(RequestBranch branch, AclCondition condition, Consumer<RequestBranch> action) {
        for (AclCondition alternative : condition.alternatives()) {
            AclCondition open = branch.facts().simplify(alternative);
            if (open.equals(AclCondition.always())) {
                action.accept(branch);
                return true;
            }
            if (!open.equals(AclCondition.never())) {
                RequestBranch taken = branch.copy();
                taken.facts().require(open);
                action.accept(taken);
                List<PlannedRoute> routes = explore(taken);
                forks.getFirst().add(new Fork(open, routes));
                branch.facts().exclude(open);
            }
        }
        return false;
    }
}
