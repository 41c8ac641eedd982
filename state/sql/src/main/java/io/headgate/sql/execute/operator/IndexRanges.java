package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.storage.IndexRange;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Computes the disjoint ranges of an index that a scan reads.
 *
 * @param equal for each leading key, the values that it may have
 */
public record IndexRanges(
        List<KeyValues> equal,
        @Nullable Limit lower,
        @Nullable Limit upper) {
    /** The values that one key may have. */
    public sealed interface KeyValues {}

    /** {@code key = value}. */
    public record One(Evaluator value) implements KeyValues {}

    /** {@code key = ANY (array)}. At most one key of a scan has this form. */
    public record AnyOf(Evaluator array, DataType element) implements KeyValues {}

    /** {@code key IS NULL}. */
    public record OnlyNull() implements KeyValues {}

    /** A bound of the key after the leading ones. */
    public record Limit(Evaluator value, boolean isInclusive) {}

    Iterator<IndexRange> evaluate(Execution execution) {
        IndexRange.Bound from = bound(lower, execution);
        IndexRange.Bound to = bound(upper, execution);
        if ((lower != null && from == null) || (upper != null && to == null)) {
            return Collections.emptyIterator();
        }
        @Nullable Object[] values = new Object[equal.size()];
        int varying = -1;
        for (int i = 0; i < values.length; i++) {
            switch (equal.get(i)) {
                case One(var value) -> {
                    values[i] = execution.evaluate(value);
                    if (values[i] == null) {
                        return Collections.emptyIterator();
                    }
                }
                case AnyOf _ -> varying = i;
                case OnlyNull _ -> {}
            }
        }
        if (varying < 0) {
            return List.of(range(values, from, to)).iterator();
        }
        int position = varying;
        return alternatives((AnyOf) equal.get(position), execution).stream()
                .map(alternative -> {
                    @Nullable Object[] copy = values.clone();
                    copy[position] = alternative;
                    return range(copy, from, to);
                })
                .iterator();
    }

    private static IndexRange range(
            @Nullable Object[] values, IndexRange.@Nullable Bound from, IndexRange.@Nullable Bound to) {
        return new IndexRange(Arrays.<@Nullable Object>asList(values), from, to);
    }

    private static Set<Object> alternatives(AnyOf anyOf, Execution execution) {
        var distinct = new TreeSet<Object>(anyOf.element().codec()::compare);
        if (execution.evaluate(anyOf.array()) instanceof ArrayValue array) {
            for (Object element : array.elements()) {
                execution.checkCancelled();
                if (element != null) {
                    distinct.add(element);
                }
            }
        }
        return distinct;
    }

    private static IndexRange.@Nullable Bound bound(@Nullable Limit limit, Execution execution) {
        if (limit == null) {
            return null;
        }
        Object value = execution.evaluate(limit.value());
        return value == null ? null : new IndexRange.Bound(value, limit.isInclusive());
    }
}
