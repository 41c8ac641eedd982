package io.headgate.sql.pgcatalog;

import static java.util.Map.entry;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.logical.ImplicitCollation;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.FactTable;
import io.headgate.sql.value.ValueCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The relations of {@code pg_catalog} and {@code information_schema}, and the source of each one's rows. */
public final class PgCatalog {
    /** The name of the only database. */
    public static final String DATABASE = SchemaCatalog.DATABASE;

    public static final int DATABASE_OID = CatalogOids.DATABASE;

    private static final Map<String, Consumer<CatalogScan>> SOURCES = Map.ofEntries(
            entry("pg_class", RelationRows::classes),
            entry("pg_attribute", RelationRows::attributes),
            entry("pg_attrdef", RelationRows::defaults),
            entry("pg_index", RelationRows::indexes),
            entry("pg_sequence", RelationRows::sequences),
            entry("pg_rewrite", RelationRows::rules),
            entry("pg_tables", RelationRows::tableNames),
            entry("pg_views", RelationRows::viewNames),
            entry("pg_indexes", RelationRows::indexNames),
            entry("pg_constraint", ConstraintRows::constraints),
            entry("pg_depend", DependencyRows::dependencies),
            entry("pg_description", DatabaseRows::descriptions),
            entry("pg_namespace", DatabaseRows::namespaces),
            entry("pg_database", DatabaseRows::databases),
            entry("pg_extension", DatabaseRows::extensions),
            entry("pg_authid", DatabaseRows::roles),
            entry("pg_roles", DatabaseRows::roles),
            entry("pg_user", DatabaseRows::users),
            entry("pg_shadow", DatabaseRows::users),
            entry("pg_stat_activity", ActivityRows::sessions),
            entry("pg_stat_progress_copy", ActivityRows::copies),
            entry("pg_type", TypeRows::types),
            entry("pg_enum", TypeRows::labels),
            entry("pg_proc", TypeRows::functions),
            entry("pg_operator", TypeRows::operators),
            entry("pg_cast", TypeRows::casts),
            entry("information_schema_catalog_name", scan -> scan.add().set("catalog_name", DATABASE)),
            entry("schemata", StandardRows::schemata),
            entry("tables", StandardRows::tables),
            entry("views", StandardRows::views),
            entry("columns", StandardRows::columns),
            entry("view_table_usage", StandardRows::viewTables),
            entry("view_column_usage", StandardRows::viewColumns),
            entry("table_privileges", StandardRows::privileges),
            entry("role_table_grants", StandardRows::privileges),
            entry("column_privileges", StandardRows::columnPrivileges),
            entry("role_column_grants", StandardRows::columnPrivileges),
            entry("column_udt_usage", StandardRows::columnTypes),
            entry("sequences", StandardRows::sequences),
            entry("table_constraints", StandardConstraintRows::constraints),
            entry("check_constraints", StandardConstraintRows::checks),
            entry("referential_constraints", StandardConstraintRows::references),
            entry("key_column_usage", StandardConstraintRows::keyColumns),
            entry("constraint_column_usage", StandardConstraintRows::usedColumns),
            entry("constraint_table_usage", StandardConstraintRows::usedTables));

    private static final Set<String> CONSTANT =
            names("pg_am pg_collation pg_language pg_opclass pg_opfamily pg_range pg_tablespace");

    /** The views whose rows come from functions. */
    private static final Map<String, String> QUERIES = Map.of(
            "pg_settings", "SELECT * FROM pg_catalog.pg_show_all_settings()",
            "pg_prepared_statements", "SELECT * FROM pg_catalog.pg_prepared_statement()",
            "pg_cursors", "SELECT * FROM pg_catalog.pg_cursor()",
            "pg_locks", "SELECT * FROM pg_catalog.pg_lock_status()",
            "pg_timezone_names", "SELECT * FROM pg_catalog.pg_timezone_names()",
            "pg_timezone_abbrevs", "SELECT * FROM pg_catalog.pg_timezone_abbrevs()",
            "pg_sequences", """
            SELECT n.nspname, c.relname, pg_catalog.pg_get_userbyid(c.relowner), s.seqtypid::pg_catalog.regtype,
                s.seqstart, s.seqmin, s.seqmax, s.seqincrement, s.seqcycle, s.seqcache,
                pg_catalog.pg_sequence_last_value(s.seqrelid)
            FROM pg_catalog.pg_sequence s
            JOIN pg_catalog.pg_class c ON c.oid = s.seqrelid
            JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace""");

    /** The relations that describe objects of which Headgate has none. */
    private static final Set<String> EMPTY = names("""
            pg_amop pg_amproc pg_auth_members pg_conversion pg_db_role_setting pg_default_acl pg_event_trigger
            pg_foreign_data_wrapper pg_foreign_server pg_foreign_table pg_inherits pg_init_privs pg_largeobject
            pg_largeobject_metadata pg_parameter_acl pg_partitioned_table pg_policy pg_publication
            pg_publication_namespace pg_publication_rel pg_replication_origin pg_seclabel pg_shdepend pg_shdescription
            pg_shseclabel pg_statistic_ext pg_statistic_ext_data pg_subscription pg_subscription_rel pg_transform
            pg_trigger pg_ts_config pg_ts_config_map pg_ts_dict pg_ts_parser pg_ts_template pg_user_mapping
            pg_available_extensions pg_available_extension_versions pg_matviews pg_policies pg_prepared_xacts
            pg_publication_tables pg_replication_origin_status pg_replication_slots pg_rules pg_seclabels
            pg_stat_replication pg_stat_subscription pg_stat_user_functions pg_stat_wal_receiver pg_stats_ext
            pg_stats_ext_exprs pg_user_mappings attributes check_constraint_routine_usage column_domain_usage
            column_options domain_constraints domain_udt_usage domains foreign_data_wrapper_options
            foreign_data_wrappers foreign_server_options foreign_servers foreign_table_options foreign_tables
            parameters routines transforms triggered_update_columns triggers user_defined_types user_mapping_options
            user_mappings""");

    private PgCatalog() {}

    /** Returns all relations. Their oids are below 14,000. */
    public static List<CatalogRelation> relations() {
        return FactTable.rows(PgCatalog.class, "relations.tsv").stream()
                .map(PgCatalog::relation)
                .toList();
    }

    private static CatalogRelation relation(String[] row) {
        int oid = Integer.parseInt(row[0]);
        String name = row[2];
        boolean isTextC = row[3].equals("r") || !row[1].equals(SchemaCatalog.SYSTEM);
        var columns = new ArrayList<ColumnDefinition>();
        for (String column : row[4].split(" ", -1)) {
            ColumnDefinition parsed = column(columns.size() + 1, column);
            columns.add(parsed.withCollatedC(isTextC && ImplicitCollation.isCollatable(parsed.type())));
        }
        String query = QUERIES.getOrDefault(name, StatisticsViews.query(name, columns));
        return query == null
                ? new ComputedRelation(oid, row[1], name, row[3].equals("v"), columns, source(row[1], name))
                : new ViewDefinition(oid, row[1], name, columns, query, List.of());
    }

    /** Parses {@code name:type}, which {@code (modifier)} and {@code !} for not null may follow. */
    private static ColumnDefinition column(int number, String text) {
        String[] parts = text.split("[:()!]", -1);
        // The row types of the catalogs themselves are not listed.
        DataType type = Types.byOid(Integer.parseInt(parts[1])).orElse(Types.RECORD);
        int modifier = text.contains("(") ? Integer.parseInt(parts[2]) : ValueCodec.NO_MODIFIER;
        // No query could use a column of type anyarray, and pg_dump reads one. They are all null.
        return ColumnDefinition.of(number, parts[0], type == Types.ANYARRAY ? Types.TEXT.array() : type, modifier)
                .withNotNull(text.endsWith("!"));
    }

    private static Consumer<CatalogScan> source(String schema, String name) {
        if (CONSTANT.contains(name)) {
            List<Map<String, String>> rows = CatalogFacts.rows(name);
            return scan -> rows.forEach(row -> scan.add().setAll(row));
        }
        return SOURCES.getOrDefault(name, _ -> {
            if (!EMPTY.contains(name)) {
                throw SqlException.unsupported(schema + "." + name);
            }
        });
    }

    private static Set<String> names(String list) {
        return Set.of(list.split("\\s+", -1));
    }
}
