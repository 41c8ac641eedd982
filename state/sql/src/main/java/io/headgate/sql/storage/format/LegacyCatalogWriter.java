package io.headgate.sql.storage.format;

import static io.headgate.sql.storage.format.CatalogFields.writeList;
import static io.headgate.sql.storage.format.CatalogFields.writeOptionalBytes;
import static io.headgate.sql.storage.format.CatalogFields.writeOptionalText;
import static io.headgate.sql.storage.format.CatalogFields.writeText;
import static io.headgate.sql.storage.format.CatalogFields.writeTexts;

import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.TableStatistics;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.SqlLocale;
import io.headgate.store.Bytes;
import java.util.List;
import java.util.Objects;

/** Writes catalog format 1 for nodes of older releases, and rejects the definitions that it cannot express. */
final class LegacyCatalogWriter {
    private final EncodingBuffer out = new EncodingBuffer();
    private final StoredCatalog catalog;
    private final List<SequenceDefinition> sequences;

    LegacyCatalogWriter(StoredCatalog catalog) {
        this.catalog = catalog;
        sequences = catalog.all(SequenceDefinition.class);
    }

    Bytes encode() {
        require(catalog.locale() == SqlLocale.C, "a locale other than C");
        require(catalog.schemas().equals(StoredCatalog.INITIAL.schemas()), "a schema other than public");
        require(catalog.enums().isEmpty(), "an enum type");
        require(catalog.comments().isEmpty(), "a comment");
        out.int8(1);
        out.int32(catalog.nextId());
        writeList(out, catalog.all(TableDefinition.class), this::table);
        writeList(out, catalog.all(ViewDefinition.class), this::view);
        writeList(out, sequences, this::sequence);
        writeList(
                out,
                catalog.statistics().keySet().stream()
                        .filter(oid -> catalog.relation(oid).isPresent())
                        .toList(),
                this::statistics);
        return out.toBytes();
    }

    private static void require(boolean isExpressible, String feature) {
        if (!isExpressible) {
            throw unsupported(feature);
        }
    }

    static SqlException unsupported(String feature) {
        return new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        feature + " is not supported while nodes of an older release are running")
                .withHint("Upgrade all nodes first.");
    }

    private TableDefinition tableOf(int oid) {
        return (TableDefinition) catalog.relation(oid).orElseThrow();
    }

    private void table(TableDefinition table) {
        require(table.options().equals(TableDefinition.Options.DEFAULT), "a storage option");
        out.int32(table.storageId());
        writeText(out, table.name());
        writeList(out, table.columns(), column -> column(table, column));
        out.int32(table.nextColumn());
        out.bool(table.primaryKey().isPresent());
        table.primaryKey().ifPresent(this::index);
        writeList(
                out,
                table.indexes().stream().filter(index -> !index.isPrimary()).toList(),
                this::index);
        writeList(out, table.checks(), check -> {
            require(check.isValid() && !check.isNoInherit(), "a check with NOT VALID or NO INHERIT");
            writeText(out, check.name());
            writeText(out, check.sql());
        });
        writeList(out, table.foreignKeys(), this::foreignKey);
    }

    private void column(TableDefinition table, ColumnDefinition column) {
        require(column.generatedSql() == null, "a generated column");
        out.int32(column.number());
        writeText(out, column.name());
        require(LegacyType.write(out, column), "type " + column.type().sqlName(column.modifier()));
        out.bool(!column.isNotNull());
        String sequence = sequences.stream()
                .filter(each -> each.ownerTable() == table.oid() && each.ownerColumn() == column.number())
                .filter(each -> isDefaultOf(each, column))
                .map(SequenceDefinition::name)
                .findFirst()
                .orElse(null);
        writeOptionalText(out, sequence == null ? column.defaultSql() : null);
        writeOptionalText(out, sequence);
        out.bool(column.identity() == ColumnDefinition.Identity.ALWAYS);
        writeOptionalBytes(out, column.missing());
    }

    private static boolean isDefaultOf(SequenceDefinition sequence, ColumnDefinition column) {
        return column.identitySequence() == sequence.oid()
                || sequence.nextvalSql().equals(column.defaultSql());
    }

    private void index(IndexDefinition index) {
        require(index.predicateSql() == null, "a partial index");
        require(
                index.included().isEmpty()
                        && !index.nullsNotDistinct()
                        && !index.deferral().isDeferrable()
                        && index.options().equals(IndexDefinition.Options.DEFAULT)
                        && index.keyFormat() == 1,
                "an index with options");
        out.int32(index.storageId());
        writeText(out, index.name());
        writeList(out, index.keys(), key -> {
            require(key.expressionSql() == null, "an index on an expression");
            require(key.nullsFirst() == key.isDescending(), "an index with NULLS FIRST or NULLS LAST");
            out.int32(key.column());
            out.bool(key.isDescending());
        });
        out.bool(index.isUnique());
        out.bool(index.isConstraint());
        out.bool(index.isReady());
    }

    private void foreignKey(ForeignKeyConstraint key) {
        require(!key.deferral().isDeferrable(), "a deferrable foreign key");
        require(key.isValid() && !key.isMatchFull() && key.onDeleteColumns().isEmpty(), "a foreign key with options");
        writeText(out, key.name());
        writeList(out, key.columns(), out::int32);
        out.int32(tableOf(key.parent()).storageId());
        writeList(out, key.parentColumns(), out::int32);
        writeText(out, key.onDelete().name());
        writeText(out, key.onUpdate().name());
    }

    private void view(ViewDefinition view) {
        require(view.parameters().isEmpty(), "a view with options");
        require(view.columns().stream().allMatch(column -> column.defaultSql() == null), "a default on a view");
        writeText(out, view.name());
        writeTexts(out, view.columns().stream().map(ColumnDefinition::name).toList());
        writeText(out, view.querySql());
    }

    private void sequence(SequenceDefinition sequence) {
        SequenceDefinition.Options options = sequence.options();
        TableDefinition owner = sequence.ownerTable() == 0 ? null : tableOf(sequence.ownerTable());
        require(owner == null || isDefaultOf(sequence, owner.column(sequence.ownerColumn())), "OWNED BY");
        DataType type = owner == null ? Types.INT8 : options.type();
        require(
                options.equals(LegacyCatalogReader.options(type, options.start(), options.increment()))
                        && sequence.first() == options.start(),
                "a sequence with options other than START and INCREMENT");
        out.int32(sequence.storageId());
        writeText(out, sequence.name());
        out.int64(options.start());
        out.int64(options.increment());
        writeOptionalText(out, owner == null ? null : owner.name());
    }

    private void statistics(int table) {
        TableStatistics statistics = Objects.requireNonNull(catalog.statistics().get(table));
        out.int32(tableOf(table).storageId());
        out.int64(statistics.rows());
        writeList(out, statistics.distinctByColumn().entrySet(), column -> {
            out.int32(column.getKey());
            out.int32(Math.clamp(Math.round(100.0 * column.getValue() / Math.max(1, statistics.rows())), 1, 100));
        });
    }
}
