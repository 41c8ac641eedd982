package io.headgate.sql.storage;

import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.TableStatistics;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.transaction.KeyScan;
import io.headgate.sql.value.ValueCodec;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The passes over all rows of a table that DDL makes. */
public final class TableScans {
    private static final int BATCH = 256;

    /** The bits of a sketch of distinct values. */
    private static final int SKETCH_BITS = 1 << 16;

    /** A second sketch counts one value in so many, for columns that fill the first. */
    private static final int SAMPLING = 256;

    private TableScans() {}

    /** Reads some columns of all rows. Other writers of the table wait until the transaction ends. */
    public static void forEachRow(
            QueryContext context, TableDefinition table, int[] columnNumbers, Consumer<@Nullable Object[]> action) {
        context.transaction().dependOn(table);
        int snapshot = context.transaction().keys().nextCommand();
        RowCursor cursor = new TableReader(table, null, columnNumbers, 0).open(context, snapshot, null, false, null);
        @Nullable Object[][] rows = new Object[BATCH][];
        for (int count = cursor.fill(rows, BATCH); count > 0; count = cursor.fill(rows, BATCH)) {
            for (int i = 0; i < count; i++) {
                context.checkCancelled();
                action.accept(rows[i]);
            }
        }
    }

    /** Reads all columns of all rows. */
    public static void forEachRow(QueryContext context, TableDefinition table, Consumer<@Nullable Object[]> action) {
        forEachRow(
                context,
                table,
                table.columns().stream().mapToInt(ColumnDefinition::number).toArray(),
                action);
    }

    /** Returns whether a table is empty, in which case the commit depends on that. */
    public static boolean isEmpty(QueryContext context, TableDefinition table) {
        context.transaction().tables().lockForScan(table);
        boolean isEmpty = context.transaction().keys().isEmpty(StorageId.of(table));
        if (isEmpty) {
            context.transaction().dependOn(table);
        }
        return isEmpty;
    }

    /**
     * Counts rows, and estimates distinct values by linear counting (Whang and others, 1990): each value sets the bit
     * that its hash selects, and the share of clear bits gives their number within a few percent. The commit does not
     * depend on the rows, so this works on a busy table.
     */
    public static TableStatistics analyze(QueryContext context, TableDefinition table) {
        List<ColumnDefinition> columns = table.columns();
        List<BitSet> all = columns.stream().map(_ -> new BitSet()).toList();
        List<BitSet> sampled = columns.stream().map(_ -> new BitSet()).toList();
        var decoder = new WholeRows(table);
        long rows = 0;
        for (KeyScan scan = context.transaction().keys().scanUnchecked(StorageId.of(table)); scan.next(); rows++) {
            @Nullable Object[] row = decoder.decode(scan.value());
            for (int i = 0; i < row.length; i++) {
                Object value = row[i];
                ValueCodec<Object> codec = columns.get(i).type().codec();
                if (value != null && codec.isOrdered()) {
                    long hash = mix(codec.hash(value));
                    all.get(i).set((int) hash & (SKETCH_BITS - 1));
                    if ((hash >>> Integer.SIZE) % SAMPLING == 0) {
                        sampled.get(i).set((int) hash & (SKETCH_BITS - 1));
                    }
                }
            }
        }
        var distinct = new HashMap<Integer, Long>();
        for (int i = 0; i < columns.size(); i++) {
            boolean isSaturated = all.get(i).cardinality() > SKETCH_BITS * 0.95;
            long estimate = isSaturated ? SAMPLING * estimate(sampled.get(i)) : estimate(all.get(i));
            distinct.put(columns.get(i).number(), Math.min(rows, estimate));
        }
        return new TableStatistics(rows, distinct);
    }

    /** Spreads a hash code over 64 bits, as SplitMix64 does. */
    private static long mix(int hash) {
        long mixed = hash * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ mixed >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 31;
    }

    private static long estimate(BitSet sketch) {
        double clear = Math.max(1, SKETCH_BITS - sketch.cardinality()) / (double) SKETCH_BITS;
        return Math.round(-SKETCH_BITS * Math.log(clear));
    }
}
