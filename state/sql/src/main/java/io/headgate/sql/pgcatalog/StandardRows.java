package io.headgate.sql.pgcatalog;

import io.headgate.sql.bind.Binder;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SchemaDefinition;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.catalog.VirtualTable;
import io.headgate.sql.type.DataType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The rows of the views in {@code information_schema} that describe schemas, relations and columns. */
final class StandardRows {
    /** The modifiers of character and numeric types include the size of PostgreSQL's length word. */
    private static final int HEADER = 4;

    private static final int MAX_BYTES_PER_CHARACTER = 4;
    private static final int MAX_TEXT_BYTES = 1 << 30;
    private static final int MAX_SECOND_DIGITS = 6;
    private static final int LOW_HALF = 0xFFFF;
    private static final Map<String, Integer> BITS =
            Map.of("int2", 16, "int4", 32, "int8", 64, "float4", 24, "float8", 53);

    private static final List<String> PRIVILEGES =
            List.of("INSERT", "SELECT", "UPDATE", "DELETE", "TRUNCATE", "REFERENCES", "TRIGGER");

    private static final List<String> COLUMN_PRIVILEGES = List.of("INSERT", "SELECT", "UPDATE", "REFERENCES");

    /** The columns of one table or view that a view reads. */
    private record ViewUsage(ViewDefinition view, CatalogRelation table, Collection<Integer> columns) {
        CatalogRow add(CatalogScan scan) {
            return scan.add().name("view", view.schema(), view.name()).name("table", table.schema(), table.name());
        }
    }

    private StandardRows() {}

    static void schemata(CatalogScan scan) {
        for (SchemaDefinition schema : scan.catalog().schemas()) {
            scan.add()
                    .set("catalog_name", PgCatalog.DATABASE)
                    .set("schema_name", schema.name())
                    .set(
                            "schema_owner",
                            scan.snapshot().roleName(DatabaseRows.owner(schema)).orElseThrow());
        }
    }

    static void tables(CatalogScan scan) {
        for (CatalogRelation relation : scan.tablesAndViews()) {
            String type = relation.isTemporary()
                    ? "LOCAL TEMPORARY"
                    : RelationRows.kind(relation) == 'v' ? "VIEW" : "BASE TABLE";
            scan.add()
                    .name("table", relation.schema(), relation.name())
                    .set("table_type", type)
                    .flag(
                            "is_insertable_into",
                            relation instanceof TableDefinition
                                    || !updatableColumns(scan, relation).isEmpty())
                    .flag("is_typed", false);
        }
    }

    /** Returns the columns through which a view can be changed; none for other relations. */
    private static List<ColumnDefinition> updatableColumns(CatalogScan scan, CatalogRelation relation) {
        return relation instanceof ViewDefinition view
                ? Binder.updatableColumns(view, scan.printer().binding())
                : List.of();
    }

    static void views(CatalogScan scan) {
        for (CatalogRelation relation : scan.tablesAndViews()) {
            if (RelationRows.kind(relation) != 'v') {
                continue;
            }
            boolean isUpdatable = !updatableColumns(scan, relation).isEmpty();
            CatalogRow row = scan.add()
                    .name("table", relation.schema(), relation.name())
                    .set("check_option", "NONE")
                    .flag("is_updatable", isUpdatable)
                    .flag("is_insertable_into", isUpdatable)
                    .flag("is_trigger_updatable", false)
                    .flag("is_trigger_deletable", false)
                    .flag("is_trigger_insertable_into", false);
            if (relation instanceof ViewDefinition view) {
                row.set("view_definition", scan.printer().view(view));
                Stream.of("local", "cascaded")
                        .filter(option -> view.parameters().contains("check_option=" + option))
                        .forEach(option -> row.set("check_option", option.toUpperCase(Locale.ROOT)));
            }
        }
    }

    static void viewTables(CatalogScan scan) {
        for (ViewUsage usage : viewUsages(scan)) {
            usage.add(scan);
        }
    }

    static void viewColumns(CatalogScan scan) {
        for (ViewUsage usage : viewUsages(scan)) {
            usage.columns()
                    .forEach(number -> usage.add(scan)
                            .set("column_name", usage.table().column(number).name()));
        }
    }

    static void privileges(CatalogScan scan) {
        for (CatalogRelation relation : scan.tablesAndViews()) {
            grants(
                    scan,
                    relation,
                    PRIVILEGES,
                    (row, privilege) -> row.flag("with_hierarchy", privilege.equals("SELECT")));
        }
    }

    static void columnPrivileges(CatalogScan scan) {
        for (CatalogRelation relation : scan.tablesAndViews()) {
            for (ColumnDefinition column : relation.columns()) {
                grants(scan, relation, COLUMN_PRIVILEGES, (row, _) -> row.set("column_name", column.name()));
            }
        }
    }

    /** Adds a row for each of some privileges that the user has on a relation, and passes it on to be completed. */
    private static void grants(
            CatalogScan scan, CatalogRelation relation, List<String> privileges, BiConsumer<CatalogRow, String> rest) {
        String user = scan.snapshot().user();
        boolean isWritable = scan.snapshot().mayWrite() && !(relation instanceof VirtualTable);
        for (String privilege : isWritable ? privileges : List.of("SELECT")) {
            rest.accept(
                    scan.add()
                            .set("grantor", user)
                            .set("grantee", user)
                            .name("table", relation.schema(), relation.name())
                            .set("privilege_type", privilege)
                            .flag("is_grantable", true),
                    privilege);
        }
    }

    static void columnTypes(CatalogScan scan) {
        for (CatalogRelation relation : scan.tablesAndViews()) {
            for (ColumnDefinition column : relation.columns()) {
                scan.add()
                        .name(
                                "udt",
                                column.type().definition().schema(),
                                column.type().name())
                        .name("table", relation.schema(), relation.name())
                        .set("column_name", column.name());
            }
        }
    }

    static void columns(CatalogScan scan) {
        for (CatalogRelation relation : scan.tablesAndViews()) {
            List<ColumnDefinition> updatable = updatableColumns(scan, relation);
            for (ColumnDefinition column : relation.columns()) {
                boolean isGenerated = column.generatedSql() != null;
                CatalogRow row = scan.add()
                        .name("table", relation.schema(), relation.name())
                        .set("column_name", column.name())
                        .set("ordinal_position", column.number())
                        .set("dtd_identifier", column.number())
                        .set("collation_catalog", column.isCollatedC() ? PgCatalog.DATABASE : null)
                        .set("collation_schema", column.isCollatedC() ? SchemaCatalog.SYSTEM : null)
                        .set("collation_name", column.isCollatedC() ? "C" : null)
                        .set(
                                isGenerated ? "generation_expression" : "column_default",
                                scan.printer().columnDefault(relation, column))
                        .flag("is_nullable", !column.isNotNull())
                        .flag("is_self_referencing", false)
                        .set("is_generated", isGenerated ? "ALWAYS" : "NEVER")
                        .flag("is_updatable", relation instanceof TableDefinition || updatable.contains(column));
                type(row, column.type(), column.modifier());
                identity(row, column, scan.catalog());
            }
        }
    }

    static void sequences(CatalogScan scan) {
        for (SequenceDefinition sequence : scan.relations(SequenceDefinition.class)) {
            SequenceDefinition.Options options = sequence.options();
            if (!isIdentity(sequence, scan.catalog())) {
                scan.add()
                        .name("sequence", sequence.schema(), sequence.name())
                        .set("data_type", options.type())
                        .set("numeric_precision", BITS.get(options.type().name()))
                        .set("numeric_precision_radix", 2)
                        .set("numeric_scale", 0)
                        .set("start_value", options.start())
                        .set("minimum_value", options.min())
                        .set("maximum_value", options.max())
                        .set("increment", options.increment())
                        .flag("cycle_option", options.isCycling());
            }
        }
    }

    static boolean isIdentity(SequenceDefinition sequence, SchemaCatalog catalog) {
        return catalog.relation(sequence.ownerTable()).stream()
                .flatMap(table -> table.columns().stream())
                .anyMatch(column -> column.identitySequence() == sequence.oid());
    }

    private static List<ViewUsage> viewUsages(CatalogScan scan) {
        var usages = new ArrayList<ViewUsage>();
        for (ViewDefinition view : scan.relations(ViewDefinition.class)) {
            scan.printer().analyze(view).ifPresent(query -> {
                for (int oid : query.relationOids()) {
                    scan.catalog()
                            .relation(oid)
                            .filter(RelationRows::hasRowType)
                            .ifPresent(table -> usages.add(new ViewUsage(view, table, query.columnNumbers(oid))));
                }
            });
        }
        return usages;
    }

    private static void identity(CatalogRow row, ColumnDefinition column, SchemaCatalog catalog) {
        row.flag("is_identity", column.identity() != ColumnDefinition.Identity.NONE)
                .flag("identity_cycle", false);
        if (catalog.relation(column.identitySequence()).orElse(null) instanceof SequenceDefinition sequence) {
            SequenceDefinition.Options options = sequence.options();
            row.set("identity_generation", column.identity().name().replace('_', ' '))
                    .set("identity_start", options.start())
                    .set("identity_increment", options.increment())
                    .set("identity_maximum", options.max())
                    .set("identity_minimum", options.min())
                    .flag("identity_cycle", options.isCycling());
        }
    }

    private static void type(CatalogRow row, DataType type, int modifier) {
        row.set("data_type", type.isArray() ? "ARRAY" : type.oid() < ObjectIds.FIRST ? type.toString() : "USER-DEFINED")
                .name("udt", type.definition().schema(), type.name());
        boolean isModified = modifier >= 0;
        switch (type.oid() < ObjectIds.FIRST ? type.name() : "") {
            case "text", "varchar", "bpchar" ->
                row.set("character_maximum_length", isModified ? modifier - HEADER : null)
                        .set(
                                "character_octet_length",
                                isModified ? (modifier - HEADER) * MAX_BYTES_PER_CHARACTER : MAX_TEXT_BYTES);
            case "bit", "varbit" -> row.set("character_maximum_length", isModified ? modifier : null);
            case "int2", "int4", "int8" ->
                row.set("numeric_precision", BITS.get(type.name()))
                        .set("numeric_precision_radix", 2)
                        .set("numeric_scale", 0);
            case "float4", "float8" ->
                row.set("numeric_precision", BITS.get(type.name())).set("numeric_precision_radix", 2);
            case "numeric" ->
                row.set("numeric_precision", isModified ? (modifier - HEADER) >> Short.SIZE : null)
                        .set("numeric_precision_radix", 10)
                        .set("numeric_scale", isModified ? (modifier - HEADER) & LOW_HALF : null);
            case "date" -> row.set("datetime_precision", 0);
            case "time", "timetz", "timestamp", "timestamptz" ->
                row.set("datetime_precision", isModified ? modifier : MAX_SECOND_DIGITS);
            case "interval" -> {
                String fields = type.sqlName(modifier)
                        .replaceFirst("^interval(\\(\\d\\))? ?", "")
                        .toUpperCase(Locale.ROOT);
                row.set("datetime_precision", Math.min(modifier & LOW_HALF, MAX_SECOND_DIGITS))
                        .set("interval_type", fields.isEmpty() ? null : fields);
            }
            default -> {}
        }
    }
}
