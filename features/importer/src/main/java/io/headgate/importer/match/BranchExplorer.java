package io.headgate.importer.match;

import io.headgate.importer.match.RequestCondition.FieldIs;
import io.headgate.importer.match.RequestCondition.ListenerIn;
import io.headgate.importer.match.RequestCondition.MethodIn;
import io.headgate.importer.match.RequestCondition.Unless;
import io.headgate.importer.source.SourceException;
import io.headgate.importer.source.SourceLine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a translation once for each combination of the conditions that it tests, and joins the results into one list of
 * routes. The translation can therefore be written as if it handled a single request. This is symbolic execution by
 * replay (J. C. King, Symbolic execution and program testing, 1976).
 *
 * <p>In each run, a condition that is still open does not hold. Then the translation runs again for each of those
 * conditions, with that one holding. {@code if (A) { return 1; } if (B) { return 2; } return 3;} takes three runs, and
 * gives the routes {@code A: 1}, {@code B: 2} and {@code 3}. Because the first match wins, they need no negations. A
 * condition that makes no difference to the result is left out.
 *
 * <p>An instance is one run. Confined to one import.
 */
public final class BranchExplorer {
    /** For one server. Independent conditions multiply, so twenty of them would take a million runs. */
    private static final int MAX_RUNS = 50_000;

    /** How many runs each directive adds to {@link #MAX_RUNS}, so that a long list of conditions is no error. */
    private static final int RUNS_PER_DIRECTIVE = 4;

    /** The limit on runs and the settings, which all runs for a server share. */
    private static final class Budget {
        private final SourceLine server;
        private final long limit;
        private final boolean rejectsFirst;
        private int runs;

        Budget(SourceLine server, long limit, boolean rejectsFirst) {
            this.server = server;
            this.limit = limit;
            this.rejectsFirst = rejectsFirst;
        }

        void spend() {
            if (++runs > limit) {
                throw new SourceException(
                        server,
                        "the conditions of this block have more than " + limit
                                + " combinations. Remove some, and port them by hand.");
            }
        }
    }

    /**
     * The conditions that fail at some point of a run: those of the run that it branched from, and the first {@code
     * count} of its own. A view, because a copy for each branch would make the cost quadratic.
     */
    private record Failing(@Nullable Failing outer, Map<RequestCondition, Integer> positions, int count) {
        boolean contains(RequestCondition condition) {
            return positions.getOrDefault(condition, count) < count || (outer != null && outer.contains(condition));
        }
    }

    /** A condition that was open when a run tested it, with what the run knew until then. */
    private record Assumption(
            RequestCondition condition,
            Failing failing,
            List<String> listeners,
            @Nullable Checkpoint checkpoint) {}

    /** The latest state of each part of the translation that has saved one. */
    private record Checkpoint(@Nullable Checkpoint earlier, Object start, Object state) {}

    private final Budget budget;
    private final List<RequestCondition> holding;
    private final KnownText path;
    private final List<Assumption> assumptions = new ArrayList<>();
    private final Map<RequestCondition, Integer> positions = new HashMap<>();
    private Failing failing;
    private List<String> listeners;
    private @Nullable Checkpoint checkpoint;

    private BranchExplorer(
            Budget budget, List<RequestCondition> holding, @Nullable Failing inherited, List<String> listeners) {
        this.budget = budget;
        this.holding = List.copyOf(holding);
        failing = new Failing(inherited, positions, 0);
        this.listeners = new ArrayList<>(listeners);
        for (RequestCondition condition : holding) {
            if (condition instanceof ListenerIn(var names)) {
                this.listeners.retainAll(names);
            }
        }
        path = RequestCondition.knownPath(holding);
    }

    /** Returns the starting point for a server, where nothing is known but its listeners. */
    public static BranchExplorer of(SourceLine server, List<String> listeners) {
        return new BranchExplorer(new Budget(server, MAX_RUNS, /* rejectsFirst= */ false), List.of(), null, listeners);
    }

    /**
     * Like {@link #of}, for a server with any number of directives. If all requests that fail a condition get the same
     * route, that route comes first, with {@code not}, and the other routes do without the condition.
     */
    public static BranchExplorer ofScript(SourceLine server, List<String> listeners, int directives) {
        var budget = new Budget(server, MAX_RUNS + (long) RUNS_PER_DIRECTIVE * directives, /* rejectsFirst= */ true);
        return new BranchExplorer(budget, List.of(), null, listeners);
    }

    /**
     * Returns the routes for the requests of this run that meet further conditions.
     *
     * @param translation deterministic; its routes cover every request of the run that it gets
     */
    public List<ConditionalRoute> explore(
            List<RequestCondition> conditions, Function<BranchExplorer, List<ConditionalRoute>> translation) {
        if (conditions.stream().anyMatch(condition -> known(condition) == Truth.NEVER)) {
            return List.of();
        }
        return explore(conditions, failing, listeners, checkpoint, translation);
    }

    private List<ConditionalRoute> explore(
            List<RequestCondition> conditions,
            Failing excluded,
            List<String> possibleListeners,
            @Nullable Checkpoint saved,
            Function<BranchExplorer, List<ConditionalRoute>> translation) {
        budget.spend();
        List<RequestCondition> all = new ArrayList<>(holding);
        all.addAll(conditions);
        var run = new BranchExplorer(budget, all, excluded, possibleListeners);
        run.checkpoint = saved;
        @SuppressWarnings("JdkObsolete") // Grows at the front, and is compared with lists.
        List<ConditionalRoute> routes = new LinkedList<>(translation.apply(run));
        for (Assumption assumption : run.assumptions.reversed()) {
            List<RequestCondition> condition = List.of(assumption.condition());
            List<ConditionalRoute> branch = run.explore(
                    condition, assumption.failing(), assumption.listeners(), assumption.checkpoint(), translation);
            if (budget.rejectsFirst && isRejection(assumption.condition(), branch, routes)) {
                routes.set(0, routes.getFirst().under(List.of(new Unless(assumption.condition()))));
                branch.forEach(route -> routes.add(route.withoutFirstCondition()));
            } else if (branch.size() != routes.size() || !branch.equals(under(condition, routes))) {
                routes.addAll(0, branch);
            }
        }
        return under(conditions, routes);
    }

    /** A path under {@code not} would reject its other spellings, and listeners are not part of {@code match}. */
    private static boolean isRejection(
            RequestCondition condition, List<ConditionalRoute> holding, List<ConditionalRoute> failing) {
        return holding.size() > 2
                && failing.size() == 1
                && failing.getFirst().conditions().isEmpty()
                && condition.isAboutHead();
    }

    /**
     * Saves how far a part of the translation has come. Runs that branch off later can {@link #resume} there, so a list
     * of conditions takes linear time.
     *
     * @param start everything that the part depends on, apart from the conditions
     */
    public void save(Object start, Object state) {
        boolean replaces = checkpoint != null && checkpoint.start().equals(start);
        checkpoint = new Checkpoint(checkpoint != null && replaces ? checkpoint.earlier() : checkpoint, start, state);
    }

    /** Returns the state that was last saved for an equal start, before this run branched off or since. */
    public <T> Optional<T> resume(Object start, Class<T> type) {
        for (Checkpoint each = checkpoint; each != null; each = each.earlier()) {
            if (each.start().equals(start)) {
                return Optional.of(type.cast(each.state()));
            }
        }
        return Optional.empty();
    }

    private static List<ConditionalRoute> under(List<RequestCondition> conditions, List<ConditionalRoute> routes) {
        return routes.stream().map(route -> route.under(conditions)).toList();
    }

    /** Whether a condition holds in this run. */
    public boolean holds(RequestCondition condition) {
        return decide(condition, known(condition));
    }

    /** Like {@link #holds}, but allows for a header that is repeated, and so has several values at once. */
    public boolean holdsForAnyValue(FieldIs condition) {
        if (holding.stream().anyMatch(fact -> implied(fact, condition) == Truth.ALWAYS)) {
            return true;
        }
        return decide(condition, failing.contains(condition) ? Truth.NEVER : Truth.DEPENDS);
    }

    private boolean decide(RequestCondition condition, Truth truth) {
        if (truth == Truth.DEPENDS) {
            assumptions.add(new Assumption(condition, failing, listeners, checkpoint));
            positions.put(condition, positions.size());
            failing = new Failing(failing.outer(), positions, positions.size());
            if (condition instanceof ListenerIn(var names)) {
                listeners =
                        listeners.stream().filter(name -> !names.contains(name)).toList();
            }
        }
        return truth == Truth.ALWAYS;
    }

    /** Returns the conditions that hold in this run, including those that it has yet to test. */
    public List<RequestCondition> holding() {
        return holding;
    }

    /** Whether this run, or one that it branched from, has assumed that a condition does not hold. */
    public boolean fails(RequestCondition condition) {
        return failing.contains(condition);
    }

    /** Returns what the conditions of this run reveal of the path. */
    public KnownText path() {
        return path;
    }

    private Truth known(RequestCondition condition) {
        if (condition instanceof ListenerIn(var names)) {
            return within(listeners, names);
        }
        if (failing.contains(condition)) {
            return Truth.NEVER;
        }
        if (holding.contains(condition)) {
            return Truth.ALWAYS;
        }
        for (RequestCondition fact : holding) {
            Truth truth = implied(fact, condition);
            if (truth != Truth.DEPENDS) {
                return truth;
            }
        }
        return condition.onPath(path);
    }

    private static Truth implied(RequestCondition fact, RequestCondition condition) {
        if (fact instanceof MethodIn(var possible) && condition instanceof MethodIn(var methods)) {
            return within(possible, methods);
        }
        if (fact instanceof FieldIs known
                && condition instanceof FieldIs tested
                && !known.isRegex()
                && known.section().equals(tested.section())
                && known.name().equals(tested.name())) {
            return Truth.of(tested.isRegex() ? known.value().matches(tested.value()) : known.equals(tested));
        }
        return fact.equals(condition) ? Truth.ALWAYS : Truth.DEPENDS;
    }

    private static Truth within(List<String> possible, List<String> tested) {
        if (tested.containsAll(possible)) {
            return Truth.ALWAYS;
        }
        return Collections.disjoint(possible, tested) ? Truth.NEVER : Truth.DEPENDS;
    }
}
