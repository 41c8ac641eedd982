package io.headgate.sql.execute.operator;

import io.headgate.sql.execute.runtime.EqualityKeys;
import io.headgate.sql.execute.runtime.Evaluator;
import io.headgate.sql.execute.runtime.Execution;
import io.headgate.sql.execute.runtime.KeyTable;
import io.headgate.sql.execute.runtime.Memo;
import io.headgate.sql.execute.runtime.MemoryAccount;
import io.headgate.sql.execute.runtime.Operator;
import io.headgate.sql.execute.runtime.RowReader;
import io.headgate.sql.execute.runtime.RowShape;
import io.headgate.sql.execute.runtime.RowSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds a hash table of the inner side when the first outer row arrives, and probes it with each outer row. */
public record HashJoinOperator(
        Operator outer, Operator inner, EqualityKeys keys, JoinRule rule, RowShape innerShape, Memo memo)
        implements Operator {
    private static final long LINK_BYTES = 24;

    /** An inner row, in the chain of those with its key. */
    private static final class Link {
        private final @Nullable Object[] row;
        private final int number;
        private @Nullable Link next;

        Link(@Nullable Object[] row, int number) {
            this.row = row;
            this.number = number;
        }
    }

    /** The inner rows in their order, and by the number of a key the first link of its chain. */
    private record Table(KeyTable keys, List<Link> chains, List<Link> rows) {}

    @Override
    public RowSource open(Execution execution) {
        return new Run(execution);
    }

    private Table build(Execution execution, MemoryAccount memory) {
        var table = new Table(new KeyTable(keys.shape(), memory), new ArrayList<>(), new ArrayList<>());
        var tails = new ArrayList<Link>();
        @Nullable Object[] key = new Object[keys.inner().length];
        RowReader.forEach(inner, execution, row -> {
            memory.reserve(LINK_BYTES + innerShape.heapBytes(row));
            var link = new Link(row, table.rows().size());
            table.rows().add(link);
            if (Evaluator.into(key, keys.inner(), row, execution)) {
                int number = table.keys().intern(key);
                if (number == tails.size()) {
                    table.chains().add(link);
                    tails.add(link);
                } else {
                    tails.set(number, link).next = link;
                }
            }
        });
        return table;
    }

    private final class Run extends JoinRun {
        private final @Nullable Object[] key = new Object[keys.outer().length];
        private final BitSet matched = new BitSet();
        private @Nullable Table table;
        private @Nullable Link next;
        private int lastNumber;
        private int unmatchedFrom;

        Run(Execution execution) {
            super(outer, rule, execution);
        }

        private Table table() {
            if (table == null) {
                table = memo.get(execution, memory -> build(execution, memory));
            }
            return table;
        }

        @Override
        void startCandidates(@Nullable Object[] outerRow) {
            Table built = table();
            boolean mayMatch = !built.chains().isEmpty() && Evaluator.into(key, keys.outer(), outerRow, execution);
            int number = mayMatch ? built.keys().find(key) : KeyTable.ABSENT;
            next = number == KeyTable.ABSENT ? null : built.chains().get(number);
        }

        @Override
        @Nullable
        Object @Nullable [] nextCandidate() {
            Link link = next;
            if (link == null) {
                return null;
            }
            next = link.next;
            lastNumber = link.number;
            return link.row;
        }

        @Override
        void markMatched() {
            if (rule.result().padsInner()) {
                matched.set(lastNumber);
            }
        }

        @Override
        @Nullable
        Object @Nullable [] nextUnmatched() {
            int number = matched.nextClearBit(unmatchedFrom);
            unmatchedFrom = number + 1;
            return number < table().rows().size() ? table().rows().get(number).row : null;
        }
    }
}
