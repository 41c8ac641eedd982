package io.headgate.coordination;

import io.headgate.coordination.ReplicaSearch.Gap;
import io.headgate.coordination.ReplicaSearch.StartBounds;
import io.headgate.coordination.ReplicatedObject.Request;
import io.headgate.coordination.ReplicatedObject.StateTooLarge;
import io.headgate.coordination.ReplicatedObject.Update;
import io.headgate.coordination.StartState.Call;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Collects the states from which a {@link ReplicaSearch} starts, and checks every single operation from each. Used
 * once.
 *
 * <p>It takes the states that serial runs reach, nearest first. If there are too many, it also repeats each call, and
 * all calls in turn, until that leads no further, and adds the last states of these long runs.
 */
final class StartStates<S> {
    /** The most operations of one long run. */
    private static final int MAX_RUN = 20_000;

    /** The operations that all long runs share. */
    private static final int MAX_RUNS_TOTAL = 60_000;

    /** The number of states that are kept from the end of a long run. */
    private static final int KEPT = 8;

    private final ReplicatedObject<S> object;
    private final ConsistencyModel promise;
    private final StartBounds bounds;
    private final Runnable progress;
    private final List<Call<S>> calls = new ArrayList<>();

    private final List<StartState<S>> starts = new ArrayList<>();
    private final Set<S> seen = new HashSet<>();
    private final Set<Gap> gaps = EnumSet.noneOf(Gap.class);

    /** For each call, the nearest state that it changes. */
    private final Map<Call<S>, StartState<S>> firstUses = new LinkedHashMap<>();

    /** The number of operations from a state to one in which its last call no longer has an effect. */
    private final Map<S, Integer> stepsToLimit = new HashMap<>();

    /** An estimate of the histories of two operations from the states checked so far. */
    private long pairs;

    private int far;

    StartStates(
            ReplicatedObject<S> object,
            ConsistencyModel promise,
            int processes,
            StartBounds bounds,
            Runnable progress) {
        this.object = object;
        this.promise = promise;
        this.bounds = bounds;
        this.progress = progress;
        for (int process = 0; process < (object.isAlikeForAll() ? 1 : processes); process++) {
            for (Request<S> request : object.requests()) {
                calls.add(new Call<>(process, request));
            }
        }
    }

    /** Returns the first failure of a serial run. */
    Optional<ReplicaScenario<S>> collect() {
        add(StartState.initial(object.initial()));
        Optional<ReplicaScenario<S>> failure = failure(initial(), CausalHistory.empty());
        for (int i = 0; i < starts.size() && failure.isEmpty(); i++) {
            if (pairs / 2 > bounds.histories()) {
                List<StartState<S>> dropped = starts.subList(i, starts.size());
                dropped.forEach(start -> seen.remove(start.state()));
                dropped.clear();
                gaps.add(Gap.TOO_MANY);
            } else {
                failure = check(starts.get(i), /* addsSuccessors= */ true);
            }
        }
        int near = starts.size();
        if (failure.isEmpty() && !gaps.isEmpty()) {
            addEndsOfLongRuns();
        }
        far = starts.size() - near;
        for (int i = near; i < starts.size() && failure.isEmpty(); i++) {
            failure = check(starts.get(i), /* addsSuccessors= */ false);
        }
        return failure;
    }

    StartState<S> initial() {
        return starts.getFirst();
    }

    /** Returns all but the initial state, in the order in which they were found. */
    List<StartState<S>> later() {
        return starts.subList(1, starts.size());
    }

    /** As {@link #later}, with those first that are nearest to a limit. */
    List<StartState<S>> laterByUrgency() {
        return later().stream()
                .sorted(Comparator.comparingInt(start -> stepsToLimit.getOrDefault(start.state(), Integer.MAX_VALUE)))
                .toList();
    }

    /** Returns how many of the states come from long runs. */
    int far() {
        return far;
    }

    Set<Gap> gaps() {
        return gaps;
    }

    private void add(StartState<S> start) {
        if (seen.add(start.state())) {
            starts.add(start);
        }
    }

    private Optional<ReplicaScenario<S>> check(StartState<S> start, boolean addsSuccessors) {
        progress.run();
        long accepted = 0;
        for (Call<S> call : calls) {
            int process = call.process();
            Request<S> request = call.request();
            Optional<ReplicaScenario<S>> failure =
                    failure(start, new CausalHistory<>(List.of(new CausalEvent<>(process, request, 0, 0))));
            if (failure.isPresent()) {
                return failure;
            }
            Update<S> update = request.issue(start.state(), process, start.serialFor(process, request));
            accepted += update == null ? 0 : 1;
            S next = update == null ? start.state() : update.apply(start.state());
            if (!next.equals(start.state())) {
                firstUses.putIfAbsent(call, start);
                if (addsSuccessors && !seen.contains(next)) {
                    addIfWithinBounds(start.then(process, request, next));
                }
            } else if (start.wasReachedBy(process, request)) {
                int steps = 0;
                for (StartState<S> before : start.latest(SearchBounds.MOST_OPERATIONS)) {
                    stepsToLimit.merge(before.state(), steps++, Math::min);
                }
            }
        }
        pairs += accepted * accepted;
        return Optional.empty();
    }

    private void addIfWithinBounds(StartState<S> start) {
        if (object.growth(start.state()) > ReplicaSearch.MAX_NEAR_GROWTH) {
            gaps.add(Gap.TOO_LARGE);
        } else if (starts.size() > bounds.states()) {
            gaps.add(Gap.TOO_MANY);
        } else {
            add(start);
        }
    }

    private void addEndsOfLongRuns() {
        record Beginning<S>(Request<S> request, Optional<S> next) {}
        // A request that does the same at every process is repeated at only one of them.
        var beginnings = new HashSet<Beginning<S>>();
        List<Call<S>> repeated = firstUses.entrySet().stream()
                .filter(use ->
                        beginnings.add(new Beginning<>(use.getKey().request(), scout(use.getValue(), use.getKey()))))
                .map(Map.Entry::getKey)
                .toList();
        int left = MAX_RUNS_TOTAL;
        int runs = repeated.size() + 1;
        for (Call<S> call : repeated) {
            left -= repeat(List.of(call), firstUses.getOrDefault(call, initial()), left / runs--);
        }
        if (repeated.size() > 1) {
            repeat(repeated, initial(), left);
        }
    }

    /** Repeats a cycle of calls, and keeps the last states if it comes to an end. Returns the operations tried. */
    private int repeat(List<Call<S>> cycle, StartState<S> from, int share) {
        var visited = new HashSet<S>();
        StartState<S> at = from;
        int steps = 0;
        while (visited.add(at.state())) {
            if (steps > Math.min(share, MAX_RUN)) {
                return steps;
            }
            for (Call<S> call : cycle) {
                steps++;
                S next;
                try {
                    next = scout(at, call).orElse(at.state());
                } catch (StateTooLarge _) {
                    gaps.add(Gap.TOO_LARGE);
                    return steps;
                }
                if (object.growth(next) > ReplicaSearch.MAX_FAR_GROWTH) {
                    gaps.add(Gap.TOO_LARGE);
                    return steps;
                }
                at = next.equals(at.state()) ? at : at.then(call.process(), call.request(), next);
            }
        }
        at.latest(KEPT).reversed().forEach(this::add);
        return steps;
    }

    private Optional<S> scout(StartState<S> from, Call<S> call) {
        return object.scout(
                from.state(), call.request(), call.process(), from.serialFor(call.process(), call.request()));
    }

    private Optional<ReplicaScenario<S>> failure(StartState<S> start, CausalHistory<Request<S>> history) {
        return new ReplicatedSpecification<>(object, promise, start).failure(history);
    }
}
