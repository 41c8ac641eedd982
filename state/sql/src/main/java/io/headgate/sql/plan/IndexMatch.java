package io.headgate.sql.plan;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.execute.operator.IndexRanges;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.logical.Expr;
import io.headgate.sql.logical.SortKey;
import io.headgate.sql.storage.format.IndexLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The part of a scan's conditions that one index can evaluate.
 *
 * @param keys the index's keys as expressions on the scan's variables
 * @param equal the restrictions of the leading keys to single values or one list
 */
record IndexMatch(
        IndexDefinition index,
        List<Expr> keys,
        List<KeyCondition> equal,
        @Nullable KeyCondition lower,
        @Nullable KeyCondition upper) {
    /** The ways in which a scan of the index can give a demanded order. */
    enum Direction {
        NONE,
        FORWARD,
        BACKWARD
    }

    static IndexMatch of(IndexDefinition index, List<Expr> keys, List<KeyCondition> conditions) {
        var equal = new ArrayList<KeyCondition>();
        for (Expr key : keys) {
            boolean hasList = equal.stream().anyMatch(each -> each.test() == KeyCondition.Test.ANY);
            KeyCondition found = find(conditions, key, each -> each.test() == KeyCondition.Test.EQUAL);
            if (found == null) {
                found = find(
                        conditions,
                        key,
                        each -> each.test() == KeyCondition.Test.IS_NULL
                                || (each.test() == KeyCondition.Test.ANY
                                        && !hasList
                                        && IndexLayout.hasDisjointRanges(index, equal.size())));
            }
            if (found == null) {
                return new IndexMatch(
                        index,
                        keys,
                        equal,
                        find(conditions, key, KeyCondition::isLowerBound),
                        find(conditions, key, KeyCondition::isUpperBound));
            }
            equal.add(found);
        }
        return new IndexMatch(index, keys, equal, null, null);
    }

    private static @Nullable KeyCondition find(List<KeyCondition> conditions, Expr key, Predicate<KeyCondition> test) {
        for (KeyCondition condition : conditions) {
            if (test.test(condition) && condition.key().equals(key)) {
                return condition;
            }
        }
        return null;
    }

    boolean isRestricted() {
        return !equal.isEmpty() || lower != null || upper != null;
    }

    /** Returns the conjuncts that the ranges come from. */
    List<Expr> conjuncts() {
        var used = new ArrayList<Expr>();
        equal.forEach(each -> used.add(each.conjunct()));
        if (lower != null) {
            used.add(lower.conjunct());
        }
        if (upper != null && (lower == null || !upper.conjunct().equals(lower.conjunct()))) {
            used.add(upper.conjunct());
        }
        return used;
    }

    double rangeCount() {
        for (KeyCondition each : equal) {
            if (each.test() == KeyCondition.Test.ANY) {
                return RowEstimator.length(each.value());
            }
        }
        return 1;
    }

    /** Returns the share of the index's entries that are in the ranges. */
    double selectivity(RowEstimator estimator) {
        double share =
                rangeCount() * (lower == null ? 1 : RowEstimator.RANGE) * (upper == null ? 1 : RowEstimator.RANGE);
        for (KeyCondition each : equal) {
            share *= each.test() == KeyCondition.Test.IS_NULL ? RowEstimator.RANGE : 1 / estimator.distinct(each.key());
        }
        return Math.min(1, share);
    }

    /** Returns whether each range has at most one row. */
    boolean isUniqueLookup() {
        return index.isUnique()
                && equal.size() == keys.size()
                && equal.stream().noneMatch(each -> each.test() == KeyCondition.Test.IS_NULL);
    }

    /** Returns the direction that gives an order, in which keys that have only one value do not matter. */
    Direction direction(List<SortKey> order, Predicate<Expr> isNotNull) {
        if (order.isEmpty() || equal.stream().anyMatch(each -> each.test() == KeyCondition.Test.ANY)) {
            return Direction.NONE;
        }
        List<Expr> fixed = keys.subList(0, equal.size());
        Direction direction = null;
        int position = equal.size();
        for (SortKey wanted : order) {
            Expr value = KeyCondition.withoutRelabel(wanted.value());
            if (fixed.contains(value)) {
                continue;
            }
            if (position >= IndexLayout.exactlyOrderedKeys(index, equal.size())
                    || !keys.get(position).equals(value)) {
                return Direction.NONE;
            }
            IndexKey key = index.keys().get(position);
            boolean isBackward = key.isDescending() != wanted.isDescending();
            boolean hasNulls = !isNotNull.test(value) && (position > equal.size() || (lower == null && upper == null));
            Direction needed = isBackward ? Direction.BACKWARD : Direction.FORWARD;
            if ((direction != null && direction != needed)
                    || (hasNulls && (key.nullsFirst() != isBackward) != wanted.nullsFirst())) {
                return Direction.NONE;
            }
            direction = needed;
            position++;
        }
        return direction == null ? Direction.FORWARD : direction;
    }

    IndexRanges compile(NodeBuilder node) {
        var values = new ArrayList<IndexRanges.KeyValues>();
        for (KeyCondition each : equal) {
            Evaluator value = node.compile(each.value(), RowLayout.EMPTY);
            values.add(
                    switch (each.test()) {
                        case ANY ->
                            new IndexRanges.AnyOf(value, each.value().type().element());
                        case IS_NULL -> new IndexRanges.OnlyNull();
                        default -> new IndexRanges.One(value);
                    });
        }
        return new IndexRanges(values, limit(lower, node), limit(upper, node));
    }

    private static IndexRanges.@Nullable Limit limit(@Nullable KeyCondition bound, NodeBuilder node) {
        return bound == null
                ? null
                : new IndexRanges.Limit(
                        node.compile(bound.value(), RowLayout.EMPTY),
                        bound.test() == KeyCondition.Test.AT_LEAST || bound.test() == KeyCondition.Test.AT_MOST);
    }
}
