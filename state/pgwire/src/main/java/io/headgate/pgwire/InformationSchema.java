package io.headgate.pgwire;

import static io.headgate.pgwire.PostgresCatalog.row;

import io.headgate.sql.SystemTable;
import io.headgate.sql.TableShape;
import io.headgate.sql.TableShape.Column;
import io.headgate.sql.TableShape.Kind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The tables of the SQL standard's {@code information_schema}, with the columns that PostgreSQL gives them. */
final class InformationSchema {
    private static final String DATABASE = "headgate";

    private InformationSchema() {}

    static List<SystemTable> tables() {
        return List.of(
                PgCatalogTable.of(
                        "information_schema.schemata",
                        "catalog_name schema_name schema_owner",
                        _ -> List.of(row(DATABASE, "public", DATABASE), row(DATABASE, "headgate", DATABASE))),
                PgCatalogTable.of(
                        "information_schema.tables",
                        "table_catalog table_schema table_name table_type is_insertable_into",
                        InformationSchema::tables),
                PgCatalogTable.of(
                        "information_schema.columns",
                        "table_catalog table_schema table_name column_name ordinal_position:integer column_default"
                                + " is_nullable data_type udt_schema udt_name is_identity identity_generation",
                        InformationSchema::columns));
    }

    private static List<List<@Nullable Object>> tables(List<TableShape> tables) {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (TableShape table : tables) {
            rows.add(row(
                    DATABASE,
                    table.schema(),
                    table.name(),
                    table.kind() == Kind.VIEW ? "VIEW" : "BASE TABLE",
                    table.kind() == Kind.TABLE ? "YES" : "NO"));
        }
        return rows;
    }

    private static List<List<@Nullable Object>> columns(List<TableShape> tables) {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (TableShape table : tables) {
            for (Column column : table.columns()) {
                boolean isIdentity = !column.identity().isEmpty();
                rows.add(row(
                        DATABASE,
                        table.schema(),
                        table.name(),
                        column.name(),
                        column.number(),
                        column.defaultSql(),
                        column.isNullable() ? "YES" : "NO",
                        column.type().postgresName(),
                        "pg_catalog",
                        PgCatalogFunctions.internalName(column.type()),
                        isIdentity ? "YES" : "NO",
                        !isIdentity ? null : column.identity().equals("a") ? "ALWAYS" : "BY DEFAULT"));
            }
        }
        return rows;
    }
}
