package io.headgate.sql.pgcatalog;

import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.Deferral;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import java.util.List;

/** The rows of the views in {@code information_schema} that describe constraints. */
final class StandardConstraintRows {
    private StandardConstraintRows() {}

    static void constraints(CatalogScan scan) {
        for (ListedConstraint constraint : ListedConstraint.of(scan)) {
            String type = switch (constraint) {
                case ListedConstraint.Key key -> key.index().isPrimary() ? "PRIMARY KEY" : "UNIQUE";
                case ListedConstraint.Check _ -> "CHECK";
                case ListedConstraint.Foreign _ -> "FOREIGN KEY";
            };
            CatalogRow row = describe(add(scan, constraint), constraint.table(), type, constraint.deferral());
            if (constraint instanceof ListedConstraint.Key key && !key.index().isPrimary()) {
                row.flag("nulls_distinct", !key.index().nullsNotDistinct());
            }
        }
        for (TableDefinition table : scan.relations(TableDefinition.class)) {
            table.columns().stream()
                    .filter(ColumnDefinition::isNotNull)
                    .forEach(column ->
                            describe(addNotNull(scan, table, column), table, "CHECK", Deferral.NOT_DEFERRABLE));
        }
    }

    static void checks(CatalogScan scan) {
        for (ListedConstraint constraint : ListedConstraint.of(scan)) {
            if (constraint instanceof ListedConstraint.Check) {
                add(scan, constraint)
                        .set(
                                "check_clause",
                                scan.printer().constraint(constraint).substring("CHECK ".length()));
            }
        }
        for (TableDefinition table : scan.relations(TableDefinition.class)) {
            table.columns().stream()
                    .filter(ColumnDefinition::isNotNull)
                    .forEach(column ->
                            addNotNull(scan, table, column).set("check_clause", column.name() + " IS NOT NULL"));
        }
    }

    static void references(CatalogScan scan) {
        for (ListedConstraint constraint : ListedConstraint.of(scan)) {
            if (constraint
                    instanceof ListedConstraint.Foreign(var _, ForeignKeyConstraint key, TableDefinition parent)) {
                CatalogRow row = add(scan, constraint)
                        .set("match_option", key.isMatchFull() ? "FULL" : "NONE")
                        .set("update_rule", DefinitionPrinter.action(key.onUpdate()))
                        .set("delete_rule", DefinitionPrinter.action(key.onDelete()));
                key.parentIndex(parent)
                        .filter(IndexDefinition::isConstraint)
                        .ifPresent(index -> row.name("unique_constraint", index.schema(), index.name()));
            }
        }
    }

    static void keyColumns(CatalogScan scan) {
        for (ListedConstraint constraint : ListedConstraint.of(scan)) {
            List<Integer> numbers = switch (constraint) {
                case ListedConstraint.Key key -> key.index().columnNumbers();
                case ListedConstraint.Check _ -> List.of();
                case ListedConstraint.Foreign foreign -> foreign.key().columns();
            };
            for (int i = 0; i < numbers.size(); i++) {
                CatalogRow row = addColumn(scan, constraint, constraint.table(), numbers.get(i))
                        .set("ordinal_position", i + 1);
                if (constraint
                        instanceof ListedConstraint.Foreign(var _, ForeignKeyConstraint key, TableDefinition parent)) {
                    int referenced = key.parentColumns().get(i);
                    key.parentIndex(parent)
                            .ifPresent(index -> row.set(
                                    "position_in_unique_constraint",
                                    index.columnNumbers().indexOf(referenced) + 1));
                }
            }
        }
    }

    static void usedColumns(CatalogScan scan) {
        for (ListedConstraint constraint : ListedConstraint.of(scan)) {
            List<Integer> numbers = switch (constraint) {
                case ListedConstraint.Key key -> key.index().columnNumbers();
                case ListedConstraint.Check check -> scan.printer().checkedColumns(check);
                case ListedConstraint.Foreign foreign -> foreign.key().parentColumns();
            };
            numbers.forEach(number -> addColumn(scan, constraint, usedTable(constraint), number));
        }
    }

    static void usedTables(CatalogScan scan) {
        for (ListedConstraint constraint : ListedConstraint.of(scan)) {
            if (!(constraint instanceof ListedConstraint.Check)) {
                TableDefinition table = usedTable(constraint);
                add(scan, constraint).name("table", table.schema(), table.name());
            }
        }
    }

    private static TableDefinition usedTable(ListedConstraint constraint) {
        return constraint instanceof ListedConstraint.Foreign foreign ? foreign.parent() : constraint.table();
    }

    private static CatalogRow add(CatalogScan scan, ListedConstraint constraint) {
        return scan.add().name("constraint", constraint.table().schema(), constraint.name());
    }

    private static CatalogRow addColumn(
            CatalogScan scan, ListedConstraint constraint, TableDefinition table, int number) {
        return add(scan, constraint)
                .name("table", table.schema(), table.name())
                .set("column_name", table.column(number).name());
    }

    /** The standard counts {@code NOT NULL} as a check constraint, for which PostgreSQL makes up this name. */
    private static CatalogRow addNotNull(CatalogScan scan, TableDefinition table, ColumnDefinition column) {
        return scan.add()
                .name(
                        "constraint",
                        table.schema(),
                        scan.snapshot().schemaOid(table.schema()) + "_" + table.oid() + "_" + column.number()
                                + "_not_null");
    }

    private static CatalogRow describe(CatalogRow row, TableDefinition table, String type, Deferral deferral) {
        return row.name("table", table.schema(), table.name())
                .set("constraint_type", type)
                .flag("is_deferrable", deferral.isDeferrable())
                .flag("initially_deferred", deferral == Deferral.INITIALLY_DEFERRED)
                .flag("enforced", true);
    }
}
