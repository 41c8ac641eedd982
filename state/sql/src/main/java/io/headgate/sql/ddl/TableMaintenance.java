package io.headgate.sql.ddl;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.StoredCatalog;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.TableStatistics;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlNotice;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.storage.TableScans;
import io.headgate.sql.syntax.tree.SchemaStatement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;

/** Executes {@code TRUNCATE}, {@code ANALYZE}, {@code VACUUM} and {@code REINDEX}. */
final class TableMaintenance {
    private final SchemaEdit edit;

    TableMaintenance(SchemaEdit edit) {
        this.edit = edit;
    }

    void truncate(SchemaStatement.Truncate truncate) {
        var tables = new LinkedHashSet<Integer>();
        truncate.tables().forEach(name -> tables.add(edit.lookup().table(name).oid()));
        var queue = new ArrayDeque<>(tables);
        for (Integer next = queue.poll(); next != null; next = queue.poll()) {
            TableDefinition table = edit.table(next);
            edit.requireNoPendingChecks(table, "TRUNCATE");
            for (StoredCatalog.Reference reference : edit.catalog().references(table)) {
                TableDefinition child = reference.child();
                if (tables.add(child.oid())) {
                    if (!truncate.cascade()) {
                        throw new SqlException(
                                        SqlState.FEATURE_NOT_SUPPORTED,
                                        "cannot truncate a table referenced in a foreign key constraint")
                                .withDetail("Table \"" + child.name() + "\" references \"" + table.name() + "\".");
                    }
                    edit.notice("truncate cascades to table \"" + child.name() + "\"");
                    queue.add(child.oid());
                }
            }
        }
        tables.forEach(oid -> edit.put(new TableRewrite(edit).withNewStorage(edit.table(oid))));
        if (truncate.restartIdentity()) {
            edit.all(SequenceDefinition.class).stream()
                    .filter(sequence -> tables.contains(sequence.ownerTable()))
                    .forEach(sequence -> edit.put(sequence.restarted(
                            edit.newId(sequence.schema()), sequence.options().start())));
        }
    }

    /** Only checks the statement: the entries of an index are keys in the store, and do not bloat. */
    void reindex(SchemaStatement.Reindex reindex) {
        if (reindex.needsOwnTransaction()) {
            edit.requireNoBlock("REINDEX");
        }
        if (reindex.kind() == SchemaStatement.ObjectKind.SCHEMA) {
            edit.lookup().schema(reindex.name().name(), false);
        } else if (reindex.kind() != null) {
            CatalogRelation relation = edit.lookup().readable(reindex.name());
            if (relation instanceof VirtualTable) {
                throw SqlException.unsupported("REINDEX of a system table");
            }
            ObjectLookup.requireKind(relation, reindex.kind());
        } else if (!reindex.name().name().equals(SchemaCatalog.DATABASE)) {
            throw SqlException.unsupported("REINDEX of another database");
        }
    }

    /** Collects statistics. {@code VACUUM} has nothing to do, because the store's compaction frees old rows. */
    void analyze(SchemaStatement.Analyze analyze) {
        if (analyze.vacuum()) {
            edit.requireNoBlock("VACUUM");
        }
        var tables = new ArrayList<>(analyze.tables().isEmpty() ? edit.all(TableDefinition.class) : List.of());
        if (!analyze.analyze()
                && analyze.tables().stream().anyMatch(named -> !named.columns().isEmpty())) {
            throw SqlException.unsupported("a column list without ANALYZE");
        }
        // A missing table is reported before a missing column of an earlier one.
        analyze.tables().forEach(named -> edit.lookup().readable(named.name()));
        for (SchemaStatement.AnalyzedTable named : analyze.tables()) {
            CatalogRelation relation = edit.lookup().readable(named.name());
            if (relation instanceof TableDefinition table) {
                ColumnCreation.requireDistinctNames(named.columns().stream()
                        .map(name -> ObjectLookup.column(table, name))
                        .toList());
                tables.add(table);
            } else if (!(relation instanceof VirtualTable)) {
                edit.context()
                        .notice(SqlNotice.warning(
                                SqlState.WARNING, "skipping \"" + relation.name() + "\", which is not a table"));
            }
        }
        if (analyze.analyze()) {
            tables.forEach(this::analyze);
        }
    }

    private void analyze(TableDefinition table) {
        TableStatistics found = TableScans.analyze(edit.context(), table);
        if (edit.catalog().statistics(table).filter(found::equals).isEmpty()) {
            edit.change(table.oid(), catalog -> {
                var statistics = new HashMap<>(catalog.statistics());
                statistics.put(table.oid(), found);
                return catalog.withStatistics(statistics);
            });
        }
    }
}
