package io.headgate.sql.bind;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.syntax.tree.SqlExpression;
import io.headgate.sql.syntax.tree.SqlQuery;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Stream;

/**
 * A bound {@code GROUP BY} clause.
 *
 * @param sets indexes into {@code keys}; one empty set if the clause is absent
 */
record GroupingSets(List<SelectList.Entry> keys, List<List<Integer>> sets) {
    static GroupingSets bind(SqlQuery.Select select, SelectList list, QueryLevel level) {
        var expansion = new Expansion(list, level.statement());
        List<BitSet> sets = List.of(new BitSet());
        for (SqlQuery.GroupingElement element : select.groupBy()) {
            sets = expansion.product(sets, expansion.sets(element));
        }
        Stream<BitSet> kept = select.groupByDistinct() ? sets.stream().distinct() : sets.stream();
        return new GroupingSets(
                List.copyOf(expansion.indexes.keySet()),
                kept.map(set -> set.stream().boxed().toList()).toList());
    }

    /** Expands {@code ROLLUP}, {@code CUBE} and {@code GROUPING SETS} into lists of sets. */
    private static final class Expansion {
        private final SelectList list;
        private final StatementState statement;
        private final SequencedMap<SelectList.Entry, Integer> indexes = new LinkedHashMap<>();

        Expansion(SelectList list, StatementState statement) {
            this.list = list;
            this.statement = statement;
        }

        List<BitSet> sets(SqlQuery.GroupingElement element) {
            return switch (element) {
                case SqlQuery.GroupingElement.Key(SqlExpression key) -> List.of(set(key));
                case SqlQuery.GroupingElement.Empty() -> List.of(new BitSet());
                case SqlQuery.GroupingElement.Rollup(List<SqlExpression> keys) -> rollup(keys);
                case SqlQuery.GroupingElement.Cube(List<SqlExpression> keys) -> cube(keys);
                case SqlQuery.GroupingElement.Sets(List<SqlQuery.GroupingElement> elements) -> {
                    var all = new ArrayList<BitSet>();
                    for (SqlQuery.GroupingElement each : elements) {
                        all.addAll(sets(each));
                        checkCount(all.size());
                    }
                    yield all;
                }
            };
        }

        List<BitSet> product(List<BitSet> left, List<BitSet> right) {
            checkCount(left.size() * right.size());
            return left.stream()
                    .flatMap(one -> right.stream().map(other -> union(one, other)))
                    .toList();
        }

        private List<BitSet> rollup(List<SqlExpression> keys) {
            checkCount(keys.size() + 1);
            var prefixes = new ArrayList<>(List.of(new BitSet()));
            keys.forEach(key -> prefixes.add(union(prefixes.getLast(), set(key))));
            return prefixes.reversed();
        }

        private List<BitSet> cube(List<SqlExpression> keys) {
            if (keys.size() > Integer.numberOfTrailingZeros(SqlLimits.MAX_GROUPING_SETS)) {
                throw new SqlException(SqlState.TOO_MANY_COLUMNS, "CUBE has too many elements")
                        .at(keys.getFirst().position());
            }
            List<BitSet> subsets = List.of(new BitSet());
            for (SqlExpression key : keys) {
                subsets = product(subsets, List.of(set(key), new BitSet()));
            }
            return subsets;
        }

        /** Parentheses around several keys only group them. */
        private BitSet set(SqlExpression key) {
            var set = new BitSet();
            if (key instanceof SqlExpression.RowConstructor row && !row.explicit()) {
                row.fields().forEach(field -> set.or(set(field)));
            } else {
                set.set(indexes.computeIfAbsent(list.key(key, Clause.GROUP_BY), _ -> indexes.size()));
            }
            return set;
        }

        private BitSet union(BitSet one, BitSet other) {
            statement.count(1);
            var union = (BitSet) one.clone();
            union.or(other);
            return union;
        }

        private static void checkCount(int sets) {
            if (sets > SqlLimits.MAX_GROUPING_SETS) {
                throw new SqlException(
                        SqlState.STATEMENT_TOO_COMPLEX,
                        "too many grouping sets present (maximum " + SqlLimits.MAX_GROUPING_SETS + ")");
            }
        }
    }
}
