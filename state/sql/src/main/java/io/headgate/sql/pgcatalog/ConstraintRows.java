package io.headgate.sql.pgcatalog;

import io.headgate.sql.catalog.Deferral;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.syntax.tree.TableElement;

/** The rows of {@code pg_constraint}. */
final class ConstraintRows {
    private ConstraintRows() {}

    static void constraints(CatalogScan scan) {
        for (ListedConstraint constraint : ListedConstraint.of(scan)) {
            TableDefinition table = constraint.table();
            CatalogRow row = scan.add()
                    .set("oid", constraint.oid())
                    .set("conname", constraint.name())
                    .set("connamespace", scan.snapshot().schemaOid(table.schema()))
                    .set("condeferrable", constraint.deferral().isDeferrable())
                    .set("condeferred", constraint.deferral() == Deferral.INITIALLY_DEFERRED)
                    .set("convalidated", true)
                    .set("conrelid", table.oid())
                    .set("confupdtype", ' ')
                    .set("confdeltype", ' ')
                    .set("confmatchtype", ' ')
                    .set("conislocal", true)
                    .set("connoinherit", true);
            switch (constraint) {
                case ListedConstraint.Key key ->
                    row.set("contype", key.index().isPrimary() ? 'p' : 'u')
                            .set("conindid", key.index().oid())
                            .set("conkey", key.index().columnNumbers());
                case ListedConstraint.Check check ->
                    row.set("contype", 'c')
                            .set("convalidated", check.check().isValid())
                            .set("connoinherit", check.check().isNoInherit())
                            .set(
                                    "conkey",
                                    RelationRows.nullIfEmpty(scan.printer().checkedColumns(check)))
                            .set("conbin", new NodeTree(NodeTree.Kind.CHECK, table.oid(), check.oid()));
                case ListedConstraint.Foreign foreign -> foreignKey(row, foreign.key(), foreign.parent());
            }
        }
    }

    private static void foreignKey(CatalogRow row, ForeignKeyConstraint key, TableDefinition parent) {
        row.set("contype", 'f')
                .set("convalidated", key.isValid())
                .set(
                        "conindid",
                        key.parentIndex(parent).map(IndexDefinition::oid).orElse(0))
                .set("confrelid", parent.oid())
                .set("confupdtype", letter(key.onUpdate()))
                .set("confdeltype", letter(key.onDelete()))
                .set("confmatchtype", key.isMatchFull() ? 'f' : 's')
                .set("conkey", key.columns())
                .set("confkey", key.parentColumns())
                .set("confdelsetcols", RelationRows.nullIfEmpty(key.onDeleteColumns()));
    }

    private static char letter(TableElement.Action action) {
        return switch (action) {
            case NO_ACTION -> 'a';
            case RESTRICT -> 'r';
            case CASCADE -> 'c';
            case SET_NULL -> 'n';
            case SET_DEFAULT -> 'd';
        };
    }
}
