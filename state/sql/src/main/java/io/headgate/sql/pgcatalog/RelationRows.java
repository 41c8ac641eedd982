package io.headgate.sql.pgcatalog;

import io.headgate.sql.bind.Binder;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.TableStatistics;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.storage.SequenceTable;
import io.headgate.sql.syntax.SqlParser;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of the catalogs that describe relations and their columns. */
final class RelationRows {
    private static final int DESCENDING = 1;
    private static final int NULLS_FIRST = 2;

    private static final List<ColumnDefinition> SYSTEM_COLUMNS = List.of(
            systemColumn(-6, "tableoid", "oid"),
            systemColumn(-5, "cmax", "cid"),
            systemColumn(-4, "xmax", "xid"),
            systemColumn(-3, "cmin", "cid"),
            systemColumn(-2, "xmin", "xid"),
            systemColumn(-1, "ctid", "tid"));

    /** A row of {@code pg_attrdef}. */
    record ColumnDefault(long oid, TableDefinition table, ColumnDefinition column) {}

    private RelationRows() {}

    /** Returns {@code relkind}. */
    static char kind(CatalogRelation relation) {
        return switch (relation) {
            case TableDefinition _ -> 'r';
            case ViewDefinition _ -> 'v';
            case IndexDefinition _ -> 'i';
            case SequenceDefinition _ -> 'S';
            case VirtualTable table -> table.isSystemView() ? 'v' : 'r';
        };
    }

    static boolean hasRowType(CatalogRelation relation) {
        return relation.oid() >= ObjectIds.FIRST
                && (relation instanceof TableDefinition || relation instanceof ViewDefinition);
    }

    static void classes(CatalogScan scan) {
        SchemaCatalog catalog = scan.catalog();
        for (CatalogRelation relation : scan.relations(CatalogRelation.class)) {
            char kind = kind(relation);
            CatalogRow row = scan.add()
                    .set("oid", relation.oid())
                    .set("relname", relation.name())
                    .set("relnamespace", scan.snapshot().schemaOid(relation.schema()))
                    .set("reltype", hasRowType(relation) ? ObjectIds.rowType(relation.oid()) : 0)
                    .set("relowner", CatalogOids.OWNER)
                    .set("relam", kind == 'r' ? CatalogOids.HEAP : 0)
                    .set("relfilenode", kind == 'v' ? 0 : relation.oid())
                    .set("reltuples", -1)
                    .set("relpersistence", persistence(relation, catalog))
                    .set("relkind", kind)
                    .set("relnatts", relation.columns().size())
                    .set("relhasrules", kind == 'v')
                    .set("relispopulated", true)
                    .set("relreplident", kind == 'r' ? 'd' : 'n');
            switch (relation) {
                case TableDefinition table ->
                    row.set("relnatts", table.nextColumn() - 1)
                            .set(
                                    "reltuples",
                                    catalog.statistics(table)
                                            .map(TableStatistics::rows)
                                            .orElse(-1L))
                            .set("relhasindex", !table.indexes().isEmpty())
                            .set("relchecks", table.checks().size())
                            .set("relhastriggers", hasTriggers(table, catalog))
                            .set("reloptions", nullIfEmpty(table.options().parameters()));
                case IndexDefinition index ->
                    row.set("relam", CatalogFacts.accessMethod(index))
                            .set("reltuples", 0)
                            .set(
                                    "relnatts",
                                    index.keys().size() + index.included().size())
                            .set("reloptions", nullIfEmpty(index.options().parameters()));
                case ViewDefinition view -> row.set("reloptions", nullIfEmpty(view.parameters()));
                case SequenceDefinition _ ->
                    row.set("relnatts", columns(relation, catalog).size())
                            .set("reltuples", 1)
                            .set("relpages", 1);
                case VirtualTable _ -> {}
            }
        }
    }

    static void attributes(CatalogScan scan) {
        for (CatalogRelation relation : scan.relations(CatalogRelation.class)) {
            for (ColumnDefinition column : systemColumns(relation)) {
                attribute(scan, relation, column).set("attstattarget", 0);
            }
            int next = 1;
            for (ColumnDefinition column : columns(relation, scan.catalog())) {
                droppedAttributes(scan, relation, next, column.number());
                attribute(scan, relation, column);
                next = column.number() + 1;
            }
            if (relation instanceof TableDefinition table) {
                droppedAttributes(scan, table, next, table.nextColumn());
            }
        }
    }

    static List<ColumnDefault> columnDefaults(CatalogScan scan) {
        var defaults = new ArrayList<ColumnDefault>();
        for (TableDefinition table : scan.relations(TableDefinition.class)) {
            for (ColumnDefinition column : table.columns()) {
                if (hasDefault(column)) {
                    defaults.add(new ColumnDefault(CatalogOids.FIRST_DEFAULT + defaults.size(), table, column));
                }
            }
        }
        return defaults;
    }

    static void defaults(CatalogScan scan) {
        for (ColumnDefault each : columnDefaults(scan)) {
            int table = each.table().oid();
            int number = each.column().number();
            scan.add()
                    .set("oid", each.oid())
                    .set("adrelid", table)
                    .set("adnum", number)
                    .set("adbin", new NodeTree(NodeTree.Kind.DEFAULT, table, number));
        }
    }

    static void indexes(CatalogScan scan) {
        for (TableDefinition table : scan.relations(TableDefinition.class)) {
            table.indexes().forEach(index -> index(scan, index));
        }
    }

    static void sequences(CatalogScan scan) {
        for (SequenceDefinition sequence : scan.relations(SequenceDefinition.class)) {
            SequenceDefinition.Options options = sequence.options();
            scan.add()
                    .set("seqrelid", sequence.oid())
                    .set("seqtypid", options.type().oid())
                    .set("seqstart", options.start())
                    .set("seqincrement", options.increment())
                    .set("seqmax", options.max())
                    .set("seqmin", options.min())
                    .set("seqcache", options.cache())
                    .set("seqcycle", options.isCycling());
        }
    }

    static void rules(CatalogScan scan) {
        for (ViewDefinition view : scan.relations(ViewDefinition.class)) {
            scan.add()
                    .set("oid", CatalogOids.rule(view))
                    .set("rulename", "_RETURN")
                    .set("ev_class", view.oid())
                    .set("ev_type", '1')
                    .set("ev_enabled", 'O')
                    .set("is_instead", true)
                    .set("ev_qual", "<>")
                    .set("ev_action", new NodeTree(NodeTree.Kind.QUERY, view.oid(), 0));
        }
    }

    static void tableNames(CatalogScan scan) {
        for (CatalogRelation relation : scan.tablesAndViews()) {
            if (kind(relation) == 'r') {
                scan.add()
                        .set("schemaname", relation.schema())
                        .set("tablename", relation.name())
                        .set("tableowner", scan.snapshot().user())
                        .set(
                                "hasindexes",
                                relation instanceof TableDefinition table
                                        && !table.indexes().isEmpty())
                        .set(
                                "hastriggers",
                                relation instanceof TableDefinition table && hasTriggers(table, scan.catalog()))
                        .set("hasrules", false)
                        .set("rowsecurity", false);
            }
        }
    }

    static void viewNames(CatalogScan scan) {
        for (CatalogRelation relation : scan.tablesAndViews()) {
            if (kind(relation) == 'v') {
                scan.add()
                        .set("schemaname", relation.schema())
                        .set("viewname", relation.name())
                        .set("viewowner", scan.snapshot().user())
                        .set(
                                "definition",
                                relation instanceof ViewDefinition view
                                        ? scan.printer().view(view)
                                        : null);
            }
        }
    }

    static void indexNames(CatalogScan scan) {
        for (TableDefinition table : scan.relations(TableDefinition.class)) {
            for (IndexDefinition index : table.indexes()) {
                scan.add()
                        .set("schemaname", table.schema())
                        .set("tablename", table.name())
                        .set("indexname", index.name())
                        .set("indexdef", scan.printer().index(index));
            }
        }
    }

    private static void index(CatalogScan scan, IndexDefinition index) {
        List<IndexKey> keys = index.keys();
        List<Integer> columns = Stream.concat(index.columnNumbers().stream(), index.included().stream())
                .toList();
        scan.add()
                .set("indexrelid", index.oid())
                .set("indrelid", index.table())
                .set("indnatts", columns.size())
                .set("indnkeyatts", keys.size())
                .set("indisunique", index.isUnique())
                .set("indnullsnotdistinct", index.nullsNotDistinct())
                .set("indisprimary", index.isPrimary())
                .set("indimmediate", !index.deferral().isDeferrable())
                .set("indisvalid", index.isReady())
                .set("indisready", true)
                .set("indislive", true)
                .set("indkey", columns)
                .set(
                        "indcollation",
                        keys.stream()
                                .map(key -> CatalogFacts.collation(key.type()))
                                .toList())
                .set(
                        "indclass",
                        keys.stream()
                                .map(key -> CatalogFacts.operatorClass(index, key)
                                        .map(row -> CatalogFacts.number(row, "oid"))
                                        .orElse(0))
                                .toList())
                .set(
                        "indoption",
                        keys.stream()
                                .map(key ->
                                        (key.isDescending() ? DESCENDING : 0) | (key.nullsFirst() ? NULLS_FIRST : 0))
                                .toList())
                .set("indexprs", columns.contains(0) ? new NodeTree(NodeTree.Kind.KEYS, index.oid(), 0) : null)
                .set(
                        "indpred",
                        index.predicateSql() == null ? null : new NodeTree(NodeTree.Kind.PREDICATE, index.oid(), 0));
    }

    private static CatalogRow attribute(CatalogScan scan, CatalogRelation relation, ColumnDefinition column) {
        DataType type = column.type();
        Map<String, String> facts = CatalogFacts.type(type);
        String identity = switch (column.identity()) {
            case NONE -> "";
            case BY_DEFAULT -> "d";
            case ALWAYS -> "a";
        };
        return scan.add()
                .set("attrelid", relation.oid())
                .set("attname", column.name())
                .set("atttypid", type.oid())
                .set("attstattarget", -1)
                .set("attlen", type.definition().length())
                .set("attnum", column.number())
                .set("attndims", type.isArray() && relation instanceof TableDefinition ? 1 : 0)
                .set("attcacheoff", -1)
                .set("atttypmod", column.modifier())
                .set("attbyval", facts.get("typbyval"))
                .set("attalign", facts.get("typalign"))
                .set("attstorage", facts.get("typstorage"))
                .set("attnotnull", column.isNotNull())
                .set("atthasdef", hasDefault(column))
                .set("attidentity", identity)
                .set("attgenerated", column.generatedSql() == null ? "" : "s")
                .set("attislocal", true)
                .set("attcollation", column.isCollatedC() ? CatalogOids.C_COLLATION : CatalogFacts.collation(type));
    }

    /** Adds the placeholders of dropped columns: pg_dump requires the numbers of a table to have no gaps. */
    private static void droppedAttributes(CatalogScan scan, CatalogRelation relation, int first, int end) {
        for (int number = first; number < end; number++) {
            scan.add()
                    .set("attrelid", relation.oid())
                    .set("attname", "........pg.dropped." + number + "........")
                    .set("attnum", number)
                    .set("attlen", -1)
                    .set("attcacheoff", -1)
                    .set("atttypmod", -1)
                    .set("attalign", 'i')
                    .set("attstorage", 'p')
                    .set("attisdropped", true)
                    .set("attislocal", true);
        }
    }

    /** Returns the columns that PostgreSQL adds to every table and sequence. They are listed, but cannot be read. */
    static List<ColumnDefinition> systemColumns(CatalogRelation relation) {
        return "rS".indexOf(kind(relation)) >= 0 ? SYSTEM_COLUMNS : List.of();
    }

    private static ColumnDefinition systemColumn(int number, String name, String type) {
        return ColumnDefinition.of(number, name, Types.byName(type).orElseThrow(), ValueCodec.NO_MODIFIER)
                .withNotNull(true);
    }

    static List<ColumnDefinition> columns(CatalogRelation relation, SchemaCatalog catalog) {
        return switch (relation) {
            case IndexDefinition index -> indexColumns(index, catalog.table(index.table()));
            case SequenceDefinition sequence -> new SequenceTable(sequence).columns();
            case TableDefinition _, ViewDefinition _, VirtualTable _ -> relation.columns();
        };
    }

    private static List<ColumnDefinition> indexColumns(IndexDefinition index, TableDefinition table) {
        var columns = new ArrayList<ColumnDefinition>();
        var names = new HashSet<String>();
        for (IndexKey key : Stream.concat(
                        index.keys().stream(),
                        index.included().stream().map(table::column).map(IndexKey::of))
                .toList()) {
            String sql = key.expressionSql();
            String base = sql == null
                    ? table.column(key.column()).name()
                    : Binder.columnName(SqlParser.expression(sql)).replace("?column?", "expr");
            String name = base;
            for (int suffix = 1; !names.add(name); suffix++) {
                name = base + suffix;
            }
            columns.add(ColumnDefinition.of(
                    columns.size() + 1,
                    name,
                    key.type(),
                    sql == null ? table.column(key.column()).modifier() : ValueCodec.NO_MODIFIER));
        }
        return columns;
    }

    private static char persistence(CatalogRelation relation, SchemaCatalog catalog) {
        CatalogRelation owner = switch (relation) {
            case IndexDefinition index -> catalog.table(index.table());
            case SequenceDefinition sequence ->
                catalog.relation(sequence.ownerTable()).orElse(sequence);
            default -> relation;
        };
        return relation.isTemporary()
                ? 't'
                : owner instanceof TableDefinition table && table.options().isUnlogged() ? 'u' : 'p';
    }

    /** PostgreSQL enforces foreign keys with triggers, and psql lists the keys only of a table that has triggers. */
    private static boolean hasTriggers(TableDefinition table, SchemaCatalog catalog) {
        return !table.foreignKeys().isEmpty() || !catalog.references(table).isEmpty();
    }

    private static boolean hasDefault(ColumnDefinition column) {
        return column.defaultSql() != null || column.generatedSql() != null;
    }

    static @Nullable List<?> nullIfEmpty(List<?> list) {
        return list.isEmpty() ? null : list;
    }
}
