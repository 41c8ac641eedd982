package io.headgate.sql.pgcatalog;

import io.headgate.sql.bind.StoredSql;
import io.headgate.sql.bind.TableExpressionKind;
import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SequenceDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.catalog.ViewDefinition;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The rows of {@code pg_depend}, by which pg_dump orders a dump and clients find the sequence of a column. */
final class DependencyRows {
    private static final char NORMAL = 'n';
    private static final char AUTOMATIC = 'a';
    private static final char INTERNAL = 'i';
    private static final char EXTENSION = 'e';

    private final CatalogScan scan;

    /** An object: the oid of its catalog, its own oid, and the number of a column or 0. */
    private record Address(int catalog, long oid, int column) {
        Address(int catalog, long oid) {
            this(catalog, oid, 0);
        }
    }

    private DependencyRows(CatalogScan scan) {
        this.scan = scan;
    }

    static void dependencies(CatalogScan scan) {
        var rows = new DependencyRows(scan);
        rows.add(
                rows.schema(SchemaCatalog.HEADGATE),
                new Address(CatalogOids.PG_EXTENSION, CatalogOids.EXTENSION),
                EXTENSION);
        scan.catalog().enums().forEach(rows::enumType);
        scan.relations(CatalogRelation.class).forEach(rows::relation);
        ListedConstraint.of(scan).forEach(rows::constraint);
        RelationRows.columnDefaults(scan).forEach(rows::columnDefault);
    }

    private void enumType(DataType type) {
        add(type(type.oid()), schema(type.definition().schema()), NORMAL);
        add(type(type.array().oid()), type(type.oid()), INTERNAL);
    }

    private void relation(CatalogRelation relation) {
        Address self = column(relation.oid(), 0);
        if (relation.oid() < ObjectIds.FIRST) {
            if (relation.schema().equals(SchemaCatalog.HEADGATE)) {
                add(self, new Address(CatalogOids.PG_EXTENSION, CatalogOids.EXTENSION), EXTENSION);
            }
            return;
        }
        if (relation instanceof IndexDefinition index) {
            index(index);
            return;
        }
        add(self, schema(relation.schema()), NORMAL);
        if (RelationRows.hasRowType(relation)) {
            add(type(ObjectIds.rowType(relation.oid())), self, INTERNAL);
            add(type(ObjectIds.arrayType(relation.oid())), type(ObjectIds.rowType(relation.oid())), INTERNAL);
        }
        for (ColumnDefinition column : relation.columns()) {
            if (column.type().oid() >= ObjectIds.FIRST) {
                add(column(relation.oid(), column.number()), type(column.type().oid()), NORMAL);
            }
        }
        if (relation instanceof SequenceDefinition sequence && sequence.ownerTable() != 0) {
            add(
                    self,
                    column(sequence.ownerTable(), sequence.ownerColumn()),
                    StandardRows.isIdentity(sequence, scan.catalog()) ? INTERNAL : AUTOMATIC);
        } else if (relation instanceof ViewDefinition view) {
            var rule = new Address(CatalogOids.PG_REWRITE, CatalogOids.rule(view));
            add(rule, self, INTERNAL);
            scan.printer().analyze(view).ifPresent(query -> uses(rule, query));
        }
    }

    private void index(IndexDefinition index) {
        Address self = column(index.oid(), 0);
        if (index.isConstraint()) {
            add(self, new Address(CatalogOids.PG_CONSTRAINT, ObjectIds.constraint(index.oid())), INTERNAL);
        } else {
            onColumns(self, index.table(), index.columnNumbers(), AUTOMATIC);
        }
    }

    private void constraint(ListedConstraint constraint) {
        var self = new Address(CatalogOids.PG_CONSTRAINT, constraint.oid());
        TableDefinition table = constraint.table();
        switch (constraint) {
            case ListedConstraint.Key key ->
                onColumns(self, table.oid(), key.index().columnNumbers(), AUTOMATIC);
            case ListedConstraint.Check check -> {
                Optional<StoredSql> sql =
                        scan.printer().analyze(check.check().sql(), table, TableExpressionKind.CHECK, Types.BOOL);
                onColumns(
                        self,
                        table.oid(),
                        sql.isPresent() ? sql.get().columnNumbers(table.oid()) : Set.of(),
                        AUTOMATIC);
                sql.ifPresent(found -> uses(self, found, table));
            }
            case ListedConstraint.Foreign foreign -> {
                onColumns(self, table.oid(), foreign.key().columns(), AUTOMATIC);
                onColumns(self, foreign.parent().oid(), foreign.key().parentColumns(), NORMAL);
                foreign.key()
                        .parentIndex(foreign.parent())
                        .ifPresent(index -> add(self, column(index.oid(), 0), NORMAL));
            }
        }
    }

    private void columnDefault(RelationRows.ColumnDefault each) {
        var self = new Address(CatalogOids.PG_ATTRDEF, each.oid());
        ColumnDefinition column = each.column();
        add(self, column(each.table().oid(), column.number()), column.generatedSql() == null ? AUTOMATIC : INTERNAL);
        if (column.defaultSql() != null) {
            scan.printer()
                    .analyze(column.defaultSql(), each.table(), TableExpressionKind.DEFAULT, column.type())
                    .ifPresent(sql -> uses(self, sql, each.table()));
        }
    }

    private void uses(Address user, StoredSql sql) {
        uses(user, sql, null);
    }

    private void uses(Address user, StoredSql sql, @Nullable TableDefinition owner) {
        for (int relation : sql.relationOids()) {
            if (relation >= ObjectIds.FIRST && (owner == null || relation != owner.oid())) {
                onColumns(user, relation, sql.columnNumbers(relation), NORMAL);
            }
        }
        sql.primaryKeyOids()
                .forEach(index ->
                        add(user, new Address(CatalogOids.PG_CONSTRAINT, ObjectIds.constraint(index)), NORMAL));
        for (int type : sql.typeOids()) {
            if (type >= ObjectIds.FIRST) {
                add(user, type(type), NORMAL);
            }
        }
    }

    /** Adds a dependency on each of some columns, or on the whole relation if there are none. */
    private void onColumns(Address user, int relation, Collection<Integer> numbers, char kind) {
        for (int number : numbers.isEmpty() ? Set.of(0) : new TreeSet<>(numbers)) {
            add(user, column(relation, number), kind);
        }
    }

    private void add(Address user, Address used, char kind) {
        scan.add()
                .set("classid", user.catalog())
                .set("objid", user.oid())
                .set("objsubid", user.column())
                .set("refclassid", used.catalog())
                .set("refobjid", used.oid())
                .set("refobjsubid", used.column())
                .set("deptype", kind);
    }

    private Address schema(String name) {
        return new Address(CatalogOids.PG_NAMESPACE, scan.snapshot().schemaOid(name));
    }

    private static Address column(int relation, int number) {
        return new Address(CatalogOids.PG_CLASS, relation, number);
    }

    private static Address type(int oid) {
        return new Address(CatalogOids.PG_TYPE, oid);
    }
}
