package io.headgate.history;

import io.headgate.history.Dependency.Kind;
import java.util.BitSet;

/**
 * The walks through a subset of the dependency graph that could be part of a cycle which a rule forbids. A vertex (a
 * place) is a transaction together with whether the walk reached it by an {@code rw} edge: the product of the graph
 * with the automaton that rejects two consecutive {@code rw} edges. A walk that returns to its vertex is a cycle under
 * the rule, because the automaton is then in the state that it had before the first step.
 */
record ForbiddenWalkGraph(DependencyGraph graph, CycleRule rule, OrderingScope scope, BitSet members) {
    /** No place: this arc cannot be walked from here. */
    static final int NOWHERE = -1;

    /** One more than the highest place. */
    int places() {
        return 2 * graph.transactions();
    }

    static int transaction(int place) {
        return place >> 1;
    }

    static int start(int transaction) {
        return transaction << 1;
    }

    /** Where the walk at {@code place} comes to by {@code arc}, or {@link #NOWHERE}. */
    int follow(int place, int arc) {
        var kind = graph.kind(arc);
        var target = graph.target(arc);
        if (!members.get(target) || !scope.includes(kind) || !rule.follows((place & 1) == 1, kind)) {
            return NOWHERE;
        }
        return target << 1 | (rule.hasMemory() && kind == Kind.RW ? 1 : 0);
    }
}
