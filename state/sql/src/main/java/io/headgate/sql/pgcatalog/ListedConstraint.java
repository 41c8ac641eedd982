package io.headgate.sql.pgcatalog;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.CheckConstraint;
import io.headgate.sql.catalog.Deferral;
import io.headgate.sql.catalog.ForeignKeyConstraint;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.TableDefinition;
import java.util.ArrayList;
import java.util.List;

/** A constraint of any kind, as the catalogs list it. */
sealed interface ListedConstraint {
    TableDefinition table();

    int oid();

    String name();

    Deferral deferral();

    /** A primary key or unique constraint. */
    record Key(TableDefinition table, IndexDefinition index) implements ListedConstraint {
        @Override
        public int oid() {
            return ObjectIds.constraint(index.oid());
        }

        @Override
        public String name() {
            return index.name();
        }

        @Override
        public Deferral deferral() {
            return index.deferral();
        }
    }

    record Check(TableDefinition table, CheckConstraint check) implements ListedConstraint {
        @Override
        public int oid() {
            return check.oid();
        }

        @Override
        public String name() {
            return check.name();
        }

        @Override
        public Deferral deferral() {
            return Deferral.NOT_DEFERRABLE;
        }
    }

    record Foreign(TableDefinition table, ForeignKeyConstraint key, TableDefinition parent)
            implements ListedConstraint {
        @Override
        public int oid() {
            return key.oid();
        }

        @Override
        public String name() {
            return key.name();
        }

        @Override
        public Deferral deferral() {
            return key.deferral();
        }
    }

    /** Returns the constraints of the tables among some relations. */
    static List<ListedConstraint> of(List<? extends CatalogRelation> relations, SchemaCatalog catalog) {
        var all = new ArrayList<ListedConstraint>();
        for (CatalogRelation relation : relations) {
            if (relation instanceof TableDefinition table) {
                table.checks().forEach(check -> all.add(new Check(table, check)));
                table.indexes().stream()
                        .filter(IndexDefinition::isConstraint)
                        .forEach(index -> all.add(new Key(table, index)));
                table.foreignKeys().forEach(key -> all.add(new Foreign(table, key, catalog.table(key.parent()))));
            }
        }
        return all;
    }

    static List<ListedConstraint> of(CatalogScan scan) {
        return of(scan.relations(TableDefinition.class), scan.catalog());
    }
}
