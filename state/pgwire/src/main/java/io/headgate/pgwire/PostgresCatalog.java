package io.headgate.pgwire;

import io.headgate.sql.SqlFunction;
import io.headgate.sql.SqlType;
import io.headgate.sql.SystemTable;
import io.headgate.sql.TableShape;
import io.headgate.sql.TableShape.Column;
import io.headgate.sql.TableShape.Constraint;
import io.headgate.sql.TableShape.Index;
import io.headgate.sql.TableShape.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Emulates the PostgreSQL catalog tables from which clients discover the schema, with the columns that psql, pgJDBC and
 * Grafana query. Features that do not exist here, such as policies, are empty tables. Pass these tables to an engine
 * that serves PostgreSQL clients.
 */
public final class PostgresCatalog {
    private static final Map<String, Long> SCHEMAS =
            Map.of("pg_catalog", 11L, "public", 2200L, "headgate", 2201L, "information_schema", 13_000L);

    /** Who owns everything. */
    private static final long OWNER = 10;

    private static final long BTREE = 403;
    private static final long HEAP = 2;

    /** Constraints have no numbers of their own. */
    private static final long FIRST_CONSTRAINT = 3_000_000_000L;

    private static final int MOST_CONSTRAINTS = 1_000;

    private PostgresCatalog() {}

    /** For {@link io.headgate.sql.SqlEngine}, beside the program's own. */
    public static List<SystemTable> tables() {
        List<SystemTable> tables = new ArrayList<>(List.of(
                PgCatalogTable.of(
                        "pg_catalog.pg_namespace",
                        "oid:oid nspname:name nspowner:oid nspacl:text_array",
                        _ -> SCHEMAS.entrySet().stream()
                                .map(schema -> row(schema.getValue(), schema.getKey(), OWNER, null))
                                .toList()),
                PgCatalogTable.of("pg_catalog.pg_class", CLASS, PostgresCatalog::classes),
                PgCatalogTable.of("pg_catalog.pg_attribute", ATTRIBUTE, PostgresCatalog::attributes),
                PgCatalogTable.of(
                        "pg_catalog.pg_attrdef",
                        "oid:oid adrelid:oid adnum:smallint adbin",
                        each(PostgresCatalog::defaults)),
                PgCatalogTable.of("pg_catalog.pg_index", INDEX, each(PostgresCatalog::indexes)),
                PgCatalogTable.of(
                        "pg_catalog.headgate_indexdef",
                        "indexrelid:oid colno:integer attnum:smallint def",
                        each(PostgresCatalog::indexDefinitions)),
                PgCatalogTable.of(
                        "pg_catalog.pg_constraint",
                        CONSTRAINT,
                        all -> each((table, rows) -> constraints(table, all, rows))
                                .apply(all)),
                PgCatalogTable.of(
                        "pg_catalog.headgate_viewdef",
                        "oid:oid def",
                        each((table, rows) -> rows.accept(table, row((long) table.id(), table.viewSql())))),
                PgCatalogTable.of(
                        "pg_catalog.pg_description",
                        "objoid:oid classoid:oid objsubid:integer description",
                        each((table, rows) -> {
                            if (!table.comment().isEmpty()) {
                                rows.accept(table, row((long) table.id(), 1_259L, 0, table.comment()));
                            }
                        })),
                PgCatalogTable.of("pg_catalog.pg_type", TYPE, _ -> types()),
                PgCatalogTable.of(
                        "pg_catalog.pg_am",
                        "oid:oid amname:name amhandler amtype amcanorder:boolean",
                        _ -> List.of(row(HEAP, "heap", "", "t", false), row(BTREE, "btree", "", "i", true))),
                PgCatalogTable.of(
                        "pg_catalog.pg_settings",
                        "name setting",
                        _ -> List.of(
                                row("max_index_keys", "32"),
                                row("max_identifier_length", "63"),
                                row("default_transaction_isolation", "serializable"))),
                PgCatalogTable.of(
                        "pg_catalog.pg_database",
                        "oid:oid datname:name datdba:oid encoding:integer datlocprovider datistemplate:boolean"
                                + " datallowconn:boolean datconnlimit:integer dattablespace:oid datcollate:name"
                                + " datctype:name daticulocale datcollversion datacl:text_array",
                        _ -> List.of(
                                row(1L, "headgate", OWNER, 6, "c", false, true, -1, 0L, "C", "C", null, null, null))),
                PgCatalogTable.of(
                        "pg_catalog.pg_roles",
                        "oid:oid rolname:name rolsuper:boolean rolinherit:boolean rolcreaterole:boolean"
                                + " rolcreatedb:boolean rolcanlogin:boolean rolconnlimit:integer"
                                + " rolvaliduntil:timestamptz rolreplication:boolean rolbypassrls:boolean",
                        _ -> List.of(row(OWNER, "headgate", true, true, true, true, true, -1, null, false, false)))));
        NOTHING.forEach((name, columns) -> tables.add(PgCatalogTable.empty("pg_catalog." + name, columns)));
        tables.addAll(InformationSchema.tables());
        return tables;
    }

    private static final String CLASS = """
            oid:oid relname:name relnamespace:oid reltype:oid reloftype:oid relowner:oid relam:oid relfilenode:oid
            reltablespace:oid relpages:integer reltuples:real relallvisible:integer reltoastrelid:oid relhasindex:boolean
            relisshared:boolean relpersistence relkind relnatts:smallint relchecks:smallint relhasrules:boolean
            relhastriggers:boolean relhassubclass:boolean relrowsecurity:boolean relforcerowsecurity:boolean
            relispopulated:boolean relreplident relispartition:boolean relacl:text_array reloptions:text_array
            relpartbound""";

    private static final String ATTRIBUTE = """
            attrelid:oid attname:name atttypid:oid attstattarget:integer attlen:smallint attnum:smallint
            attndims:integer atttypmod:integer attbyval:boolean attstorage attcompression attalign attnotnull:boolean
            atthasdef:boolean atthasmissing:boolean attidentity attgenerated attisdropped:boolean attislocal:boolean
            attinhcount:integer attcollation:oid attacl:text_array attoptions:text_array attfdwoptions:text_array""";

    private static final String INDEX = """
            indexrelid:oid indrelid:oid indnatts:smallint indnkeyatts:smallint indisunique:boolean
            indnullsnotdistinct:boolean indisprimary:boolean indisexclusion:boolean indimmediate:boolean
            indisclustered:boolean indisvalid:boolean indcheckxmin:boolean indisready:boolean indislive:boolean
            indisreplident:boolean indkey:text_array indoption:text_array indexprs indpred""";

    private static final String CONSTRAINT = """
            oid:oid conname:name connamespace:oid contype condeferrable:boolean condeferred:boolean convalidated:boolean
            conrelid:oid contypid:oid conindid:oid conparentid:oid confrelid:oid confupdtype confdeltype confmatchtype
            conislocal:boolean coninhcount:integer connoinherit:boolean conkey:text_array confkey:text_array conbin
            headgate_def""";

    private static final String TYPE = """
            oid:oid typname:name typnamespace:oid typowner:oid typlen:smallint typbyval:boolean typtype typcategory
            typispreferred:boolean typisdefined:boolean typdelim typrelid:oid typelem:oid typarray:oid typinput
            typnotnull:boolean typbasetype:oid typtypmod:integer typndims:integer typcollation:oid typdefault""";

    /** What does not exist here. */
    private static final Map<String, String> NOTHING = Map.ofEntries(
            Map.entry(
                    "pg_proc",
                    "oid:oid proname:name pronamespace:oid proowner:oid prokind prorettype:oid"
                            + " proargtypes:text_array proretset:boolean provolatile prosrc"),
            Map.entry("pg_extension", "oid:oid extname:name extowner:oid extnamespace:oid extversion"),
            Map.entry("pg_inherits", "inhrelid:oid inhparent:oid inhseqno:integer inhdetachpending:boolean"),
            Map.entry(
                    "pg_trigger",
                    "oid:oid tgrelid:oid tgname:name tgfoid:oid tgenabled tgisinternal:boolean"
                            + " tgparentid:oid tgconstraint:oid"),
            Map.entry("pg_rewrite", "oid:oid rulename:name ev_class:oid ev_type ev_enabled"),
            Map.entry("pg_collation", "oid:oid collname:name collnamespace:oid"),
            Map.entry("pg_enum", "oid:oid enumtypid:oid enumsortorder:real enumlabel:name"),
            Map.entry("pg_range", "rngtypid:oid rngsubtype:oid"),
            Map.entry("pg_tablespace", "oid:oid spcname:name spcowner:oid spcacl:text_array"),
            Map.entry("pg_auth_members", "roleid:oid member:oid grantor:oid admin_option:boolean"),
            Map.entry("pg_db_role_setting", "setdatabase:oid setrole:oid setconfig:text_array"),
            Map.entry("pg_policy", "oid:oid polname:name polrelid:oid polcmd polpermissive:boolean"),
            Map.entry(
                    "pg_depend",
                    "classid:oid objid:oid objsubid:integer refclassid:oid refobjid:oid"
                            + " refobjsubid:integer deptype"),
            Map.entry("pg_foreign_table", "ftrelid:oid ftserver:oid"),
            Map.entry("pg_event_trigger", "oid:oid evtname:name"),
            Map.entry("pg_matviews", "schemaname:name matviewname:name"),
            Map.entry("pg_subscription", "oid:oid subname:name"),
            Map.entry("pg_publication", "oid:oid pubname:name puballtables:boolean"),
            Map.entry("pg_language", "oid:oid lanname:name"));

    // -----------------------------------------------------------------------------------------------------------------
    // Rows.

    static List<@Nullable Object> row(@Nullable Object... values) {
        return Arrays.asList(values);
    }

    /** Rows of each table. */
    private static Function<List<TableShape>, List<List<@Nullable Object>>> each(
            BiConsumer<TableShape, BiConsumer<TableShape, List<@Nullable Object>>> of) {
        return tables -> {
            List<List<@Nullable Object>> rows = new ArrayList<>();
            tables.forEach(table -> of.accept(table, (_, row) -> rows.add(row)));
            return rows;
        };
    }

    static long schema(String name) {
        return SCHEMAS.getOrDefault(name, 0L);
    }

    private static List<List<@Nullable Object>> classes(List<TableShape> tables) {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (TableShape table : tables) {
            int checks = (int) table.constraints().stream()
                    .filter(constraint -> constraint.kind() == 'c')
                    .count();
            rows.add(relation(
                    table.id(),
                    table.name(),
                    schema(table.schema()),
                    table.kind() == Kind.VIEW ? 0 : HEAP,
                    table.kind() == Kind.VIEW ? "v" : "r",
                    table.columns().size(),
                    checks,
                    !table.indexes().isEmpty(),
                    isKeyed(table, tables)));
            for (Index index : table.indexes()) {
                rows.add(relation(
                        index.id(),
                        index.name(),
                        schema(table.schema()),
                        BTREE,
                        "i",
                        index.columns().size(),
                        0,
                        false,
                        false));
            }
        }
        return rows;
    }

    /** Whether foreign keys lead from it or to it. PostgreSQL holds them by triggers, which psql looks for. */
    private static boolean isKeyed(TableShape table, List<TableShape> tables) {
        return table.constraints().stream().anyMatch(constraint -> constraint.kind() == 'f')
                || tables.stream()
                        .flatMap(each -> each.constraints().stream())
                        .anyMatch(constraint -> constraint.parent() == table.id());
    }

    private static List<@Nullable Object> relation(
            long id,
            String name,
            long schema,
            long method,
            String kind,
            int columns,
            int checks,
            boolean hasIndex,
            boolean hasTriggers) {
        return row(
                id,
                name,
                schema,
                0L,
                0L,
                OWNER,
                method,
                id,
                0L,
                0,
                -1f,
                0,
                0L,
                hasIndex,
                false,
                "p",
                kind,
                (short) columns,
                (short) checks,
                false,
                hasTriggers,
                false,
                false,
                false,
                true,
                "d",
                false,
                null,
                null,
                null);
    }

    private static List<List<@Nullable Object>> attributes(List<TableShape> tables) {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (TableShape table : tables) {
            for (Column column : table.columns()) {
                rows.add(attribute(table.id(), column, column.number()));
            }
            for (Index index : table.indexes()) {
                int number = 1;
                for (int of : index.columns()) {
                    for (Column column : table.columns()) {
                        if (column.number() == of) {
                            rows.add(attribute(index.id(), column, number));
                        }
                    }
                    number++;
                }
            }
        }
        return rows;
    }

    private static List<@Nullable Object> attribute(long relation, Column column, int number) {
        return row(
                relation,
                column.name(),
                (long) column.type().oid(),
                -1,
                (short) PgTypeOids.length(column.type()),
                (short) number,
                0,
                modifier(column),
                false,
                "p",
                "",
                "i",
                !column.isNullable(),
                column.defaultSql() != null,
                false,
                column.identity(),
                "",
                false,
                true,
                0,
                0L,
                null,
                null,
                null);
    }

    /** As PostgreSQL keeps a length, or precision and scale, in one number. */
    private static int modifier(Column column) {
        String[] parts = column.typeName().replaceAll("[^0-9,]", "").split(",", -1);
        if (parts[0].isEmpty() || !column.typeName().contains("(")) {
            return -1;
        }
        int first = Integer.parseInt(parts[0]);
        return switch (column.type()) {
            case NUMERIC -> ((first << 16) | (parts.length > 1 ? Integer.parseInt(parts[1]) : 0)) + 4;
            case VARCHAR, CHAR -> first + 4;
            default -> first;
        };
    }

    private static void defaults(TableShape table, BiConsumer<TableShape, List<@Nullable Object>> rows) {
        for (Column column : table.columns()) {
            if (column.defaultSql() != null) {
                rows.accept(table, row(0L, (long) table.id(), (short) column.number(), column.defaultSql()));
            }
        }
    }

    private static List<String> numbers(List<Integer> columns) {
        return columns.stream().map(String::valueOf).toList();
    }

    private static void indexes(TableShape table, BiConsumer<TableShape, List<@Nullable Object>> rows) {
        for (Index index : table.indexes()) {
            short columns = (short) index.columns().size();
            rows.accept(
                    table,
                    row(
                            (long) index.id(),
                            (long) table.id(),
                            columns,
                            columns,
                            index.isUnique(),
                            false,
                            index.isPrimary(),
                            false,
                            true,
                            false,
                            index.isReady(),
                            false,
                            index.isReady(),
                            true,
                            false,
                            numbers(index.columns()),
                            index.columns().stream().map(_ -> "0").toList(),
                            null,
                            null));
        }
    }

    /** The whole one under 0, and the columns under their places. */
    private static void indexDefinitions(TableShape table, BiConsumer<TableShape, List<@Nullable Object>> rows) {
        for (Index index : table.indexes()) {
            rows.accept(table, row((long) index.id(), 0, null, index.definition()));
            for (int i = 0; i < index.columns().size(); i++) {
                int number = index.columns().get(i);
                for (Column column : table.columns()) {
                    if (column.number() == number) {
                        rows.accept(table, row((long) index.id(), i + 1, (short) number, column.name()));
                    }
                }
            }
        }
    }

    private static void constraints(
            TableShape table, List<TableShape> tables, BiConsumer<TableShape, List<@Nullable Object>> rows) {
        int number = 0;
        for (Constraint constraint : table.constraints()) {
            boolean isForeign = constraint.kind() == 'f';
            // A foreign key goes by the index of the key that it leads to.
            long index = tables.stream()
                    .filter(each -> each.id() == (isForeign ? constraint.parent() : table.id()))
                    .flatMap(each -> each.indexes().stream())
                    .filter(each -> isForeign
                            ? each.isUnique() && each.columns().equals(constraint.parentColumns())
                            : each.name().equals(constraint.name()))
                    .mapToLong(Index::id)
                    .findFirst()
                    .orElse(0);
            rows.accept(
                    table,
                    row(
                            FIRST_CONSTRAINT + (long) table.id() * MOST_CONSTRAINTS + number++,
                            constraint.name(),
                            schema(table.schema()),
                            String.valueOf(constraint.kind()),
                            false,
                            false,
                            true,
                            (long) table.id(),
                            0L,
                            index,
                            0L,
                            (long) constraint.parent(),
                            isForeign ? action(constraint, "ON UPDATE ") : " ",
                            isForeign ? action(constraint, "ON DELETE ") : " ",
                            isForeign ? "s" : " ",
                            true,
                            0,
                            true,
                            numbers(constraint.columns()),
                            isForeign ? numbers(constraint.parentColumns()) : null,
                            null,
                            constraint.definition()));
        }
    }

    private static String action(Constraint constraint, String when) {
        int at = constraint.definition().indexOf(when);
        String what = at < 0 ? "" : constraint.definition().substring(at + when.length());
        return what.startsWith("CASCADE")
                ? "c"
                : what.startsWith("RESTRICT")
                        ? "r"
                        : what.startsWith("SET NULL") ? "n" : what.startsWith("SET DEFAULT") ? "d" : "a";
    }

    private static List<List<@Nullable Object>> types() {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (SqlType type : SqlType.values()) {
            String category = switch (type) {
                case BOOLEAN -> "B";
                case SMALLINT, INTEGER, BIGINT, REAL, DOUBLE, NUMERIC, OID -> "N";
                case DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> "D";
                case TEXT, VARCHAR, CHAR, NAME -> "S";
                case BYTEA, UUID, JSON -> "U";
                case TEXT_ARRAY -> "A";
                case UNKNOWN -> "X";
            };
            boolean isArray = type == SqlType.TEXT_ARRAY;
            rows.add(row(
                    (long) type.oid(),
                    PgCatalogFunctions.internalName(type),
                    11L,
                    OWNER,
                    (short) PgTypeOids.length(type),
                    PgTypeOids.length(type) > 0 && PgTypeOids.length(type) <= 8,
                    "b",
                    category,
                    false,
                    true,
                    ",",
                    0L,
                    isArray ? (long) SqlType.TEXT.oid() : 0L,
                    type == SqlType.TEXT ? (long) SqlType.TEXT_ARRAY.oid() : 0L,
                    isArray ? "pg_catalog.array_in" : PgCatalogFunctions.internalName(type) + "in",
                    false,
                    0L,
                    -1,
                    0,
                    0L,
                    null));
        }
        return rows;
    }

    /** Functions that clients call beside those that the engine has. */
    public static List<SqlFunction> functions() {
        return PgCatalogFunctions.all();
    }
}
