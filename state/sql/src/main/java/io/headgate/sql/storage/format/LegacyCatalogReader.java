package io.headgate.sql.storage.format;

import static io.headgate.sql.storage.format.CatalogFields.list;
import static io.headgate.sql.storage.format.CatalogFields.optionalBytes;
import static io.headgate.sql.storage.format.CatalogFields.optionalText;
import static io.headgate.sql.storage.format.CatalogFields.repeat;
import static io.headgate.sql.storage.format.CatalogFields.text;
import static io.headgate.sql.storage.format.CatalogFields.texts;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.CheckConstraint;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.Deferral;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.TableStatistics;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.syntax.tree.TableElement;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Reads catalog format 1, which has lists of tables, views, sequences and statistics. Numbers have four or eight bytes.
 *
 * <p>The format has one number per table, index and sequence, from which the oid and the storage id derive. Views,
 * checks and foreign keys have none, and get unused ones. The columns of views have no types until the binder has seen
 * their queries.
 */
final class LegacyCatalogReader {
    private final ByteSource in;
    private final Map<String, Numbered> numberedBySequence = new HashMap<>();
    private final Map<Integer, TableDefinition> tables = new TreeMap<>();
    private int nextId;

    /** A column that takes its default from a sequence. */
    private record Numbered(int table, int column, boolean isAlways) {}

    LegacyCatalogReader(ByteSource in) {
        this.in = in;
    }

    StoredCatalog decode() {
        nextId = in.int32();
        list(in, this::table).forEach(table -> tables.put(table.oid(), table));
        List<ViewDefinition> views = list(in, this::view);
        List<SequenceDefinition> sequences = list(in, this::sequence);
        var statistics = new HashMap<Integer, TableStatistics>();
        repeat(in, () -> statistics.put(ObjectIds.of(in.int32()), statistics()));
        var relations = new ArrayList<CatalogRelation>(tables.values());
        relations.addAll(sequences);
        relations.addAll(views);
        return StoredCatalog.INITIAL.withNextId(nextId).withRelations(relations).withStatistics(statistics);
    }

    private TableDefinition table() {
        int id = in.int32();
        int oid = ObjectIds.of(id);
        var table = new TableDefinition(
                oid,
                SchemaCatalog.PUBLIC,
                text(in),
                id,
                list(in, () -> column(oid)),
                in.int32(),
                List.of(),
                List.of(),
                List.of(),
                TableDefinition.Options.DEFAULT);
        var indexes = new ArrayList<IndexDefinition>();
        if (in.bool()) {
            indexes.add(index(table).withKind(IndexDefinition.Kind.PRIMARY_KEY, Deferral.NOT_DEFERRABLE));
        }
        indexes.addAll(list(in, () -> index(table)));
        return table.withIndexes(indexes)
                .withChecks(list(in, () -> new CheckConstraint(newOid(), text(in), text(in), true, false)))
                .withForeignKeys(list(in, this::foreignKey));
    }

    private int newOid() {
        return ObjectIds.of(nextId++);
    }

    private ColumnDefinition column(int table) {
        int number = in.int32();
        String name = text(in);
        LegacyType type = LegacyType.valueOf(text(in));
        ColumnDefinition column = ColumnDefinition.of(number, name, type.type(), type.modifier(in.int32(), in.int32()))
                .withNotNull(!in.bool())
                .withDefault(optionalText(in));
        String sequence = optionalText(in);
        boolean isAlways = in.bool();
        if (sequence != null) {
            numberedBySequence.put(sequence, new Numbered(table, number, isAlways));
        }
        return column.withMissing(optionalBytes(in));
    }

    private IndexDefinition index(TableDefinition table) {
        int id = in.int32();
        String name = text(in);
        List<IndexKey> keys = list(in, () -> {
            ColumnDefinition column = table.column(in.int32());
            boolean isDescending = in.bool();
            return new IndexKey(column.number(), null, column.type(), isDescending, isDescending, null);
        });
        IndexDefinition.Kind kind = in.bool() ? IndexDefinition.Kind.UNIQUE_INDEX : IndexDefinition.Kind.PLAIN;
        if (in.bool()) {
            kind = IndexDefinition.Kind.UNIQUE_CONSTRAINT;
        }
        return new IndexDefinition(
                ObjectIds.of(id),
                SchemaCatalog.PUBLIC,
                name,
                table.oid(),
                kind,
                keys,
                List.of(),
                null,
                false,
                Deferral.NOT_DEFERRABLE,
                IndexDefinition.Options.DEFAULT,
                id,
                1,
                in.bool());
    }

    private ForeignKeyConstraint foreignKey() {
        return new ForeignKeyConstraint(
                newOid(),
                text(in),
                list(in, in::int32),
                ObjectIds.of(in.int32()),
                list(in, in::int32),
                false,
                TableElement.Action.valueOf(text(in)),
                List.of(),
                TableElement.Action.valueOf(text(in)),
                Deferral.NOT_DEFERRABLE,
                true);
    }

    private ViewDefinition view() {
        String name = text(in);
        var columns = new ArrayList<ColumnDefinition>();
        texts(in)
                .forEach(column -> columns.add(
                        ColumnDefinition.of(columns.size() + 1, column, Types.UNKNOWN, ValueCodec.NO_MODIFIER)));
        return new ViewDefinition(newOid(), SchemaCatalog.PUBLIC, name, columns, text(in), List.of());
    }

    private SequenceDefinition sequence() {
        int id = in.int32();
        String name = text(in);
        long start = in.int64();
        long increment = in.int64();
        String _ = optionalText(in);
        var sequence = new SequenceDefinition(
                ObjectIds.of(id), SchemaCatalog.PUBLIC, name, id, start, options(Types.INT8, start, increment), 0, 0);
        Numbered owner = numberedBySequence.get(name);
        if (owner == null) {
            return sequence;
        }
        TableDefinition table = Objects.requireNonNull(tables.get(owner.table()));
        ColumnDefinition column = table.column(owner.column());
        tables.put(
                table.oid(),
                table.with(
                        owner.isAlways()
                                ? column.withDefault(null)
                                        .withIdentity(ColumnDefinition.Identity.ALWAYS, sequence.oid())
                                : column.withDefault(sequence.nextvalSql())));
        DataType type = StoredKind.of(column.type()).isInteger() ? column.type() : Types.INT8;
        return sequence.withOptions(options(type, start, increment)).withOwner(table.oid(), column.number());
    }

    /** Returns the options that a sequence in this format has. */
    static SequenceDefinition.Options options(DataType type, long start, long increment) {
        long min = increment > 0 ? Math.min(1, start) : SequenceDefinition.lowest(type);
        long max = increment > 0 ? SequenceDefinition.highest(type) : Math.max(-1, start);
        return new SequenceDefinition.Options(type, start, increment, min, max, 1, false);
    }

    /** Reads statistics, which have the percentage of distinct values. */
    private TableStatistics statistics() {
        long rows = in.int64();
        var distinct = new HashMap<Integer, Long>();
        repeat(in, () -> distinct.put(in.int32(), rows * in.int32() / 100));
        return new TableStatistics(rows, distinct);
    }
}
