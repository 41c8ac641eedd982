package io.headgate.sql.plan;

import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Memo;
import io.headgate.sql.execute.runtime.OuterBinding;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.PlanVariable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The slots of the outer variables at one place in a plan. Every place that binds a variable has its own slot: with
 * batches, a join and an operator above it are at different rows at the same moment.
 */
final class PlanScope {
    private final PathFinder finder;
    private final @Nullable PlanScope parent;
    private final PlanScope root;
    private final Map<PlanVariable, Integer> slots = new HashMap<>();
    private final IdentityHashMap<Expr.Subquery, Evaluator> subqueries = new IdentityHashMap<>(0);
    private final boolean isRepeated;
    private boolean isInCommonTable;

    /** The slot of the row that the variables of this scope are from, or -1. */
    private int rowSlot = -1;

    /** Used in the root only. */
    private int slotCount;

    /** A nested scope, and the copying of a row's columns to its slots. */
    record Nested(PlanScope scope, OuterBinding binding) {}

    private PlanScope(PathFinder finder, @Nullable PlanScope parent, boolean isRepeated) {
        this.finder = finder;
        this.parent = parent;
        this.isRepeated = isRepeated;
        root = parent == null ? this : parent.root;
        isInCommonTable = parent != null && parent.isInCommonTable;
    }

    static PlanScope root(PathFinder finder) {
        return new PlanScope(finder, null, /* isRepeated= */ false);
    }

    PathFinder finder() {
        return finder;
    }

    /** Returns whether operators in this scope may be opened more than once. */
    boolean isRepeated() {
        return isRepeated;
    }

    /** Returns the scope for the definition of a common table expression, whose changes the command tag omits. */
    PlanScope inCommonTable() {
        var nested = new PlanScope(finder, this, isRepeated);
        nested.isInCommonTable = true;
        return nested;
    }

    boolean isInCommonTable() {
        return isInCommonTable;
    }

    int slotCount() {
        return root.slotCount;
    }

    /** Returns a nested scope with a new slot for a variable. */
    PlanScope with(PlanVariable variable) {
        var nested = new PlanScope(finder, this, isRepeated);
        nested.slots.put(variable, root.slotCount++);
        return nested;
    }

    /** Returns the scope of something that runs for each row, and uses some variables that may be in that row. */
    Nested forEachRow(RowLayout row, Collection<PlanVariable> used) {
        var nested = new PlanScope(finder, this, /* isRepeated= */ true);
        int firstSlot = root.slotCount;
        List<PlanVariable> bound = used.stream().filter(row::has).toList();
        bound.forEach(variable -> nested.slots.put(variable, root.slotCount++));
        nested.rowSlot = root.slotCount++;
        return new Nested(
                nested, new OuterBinding(bound.stream().mapToInt(row::position).toArray(), firstSlot));
    }

    int slot(PlanVariable variable) {
        PlanScope scope = scopeOf(variable);
        if (scope == null) {
            throw new IllegalStateException("variable " + variable + " is not defined");
        }
        return Objects.requireNonNull(scope.slots.get(variable));
    }

    private @Nullable PlanScope scopeOf(PlanVariable variable) {
        PlanScope scope = this;
        while (scope != null && !scope.slots.containsKey(variable)) {
            scope = scope.parent;
        }
        return scope;
    }

    /**
     * Returns a memo for a result that depends on those of some variables that are outer ones here. A volatile result
     * is computed for each outer row, even if it has the same values as the previous one.
     */
    Memo memo(Collection<PlanVariable> variables, boolean isVolatile) {
        IntStream.Builder dependencies = IntStream.builder();
        for (PlanVariable variable : variables) {
            PlanScope scope = scopeOf(variable);
            if (scope != null) {
                dependencies.add(scope.slot(variable));
                if (isVolatile && scope.rowSlot >= 0) {
                    dependencies.add(scope.rowSlot);
                }
            }
        }
        return new Memo(root.slotCount++, dependencies.build().toArray());
    }

    /** Returns a memo for a result that may depend on any outer variable. */
    Memo memoOfAllVariables() {
        var all = new ArrayList<PlanVariable>();
        for (PlanScope scope = this; scope != null; scope = scope.parent) {
            all.addAll(scope.slots.keySet());
        }
        return memo(all, /* isVolatile= */ true);
    }

    /**
     * Compiles a subquery that uses no column of a row once, although an index scan needs it both as a bound and in its
     * filter. Nested subqueries would otherwise double the work at each level.
     */
    Evaluator shared(Expr.Subquery query, Supplier<Evaluator> compiler) {
        Evaluator evaluator = subqueries.get(query);
        if (evaluator == null) {
            evaluator = compiler.get();
            subqueries.put(query, evaluator);
        }
        return evaluator;
    }
}
