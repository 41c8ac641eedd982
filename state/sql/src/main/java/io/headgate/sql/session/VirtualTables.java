package io.headgate.sql.session;

import io.headgate.sql.catalog.CatalogRelation;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.RelationIndex;
import io.headgate.sql.pgcatalog.PgCatalog;
import io.headgate.sql.spi.SystemTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The tables of {@code pg_catalog} and the system tables. Thread-safe. */
final class VirtualTables {
    /** The object id of the first system table: above those of the catalog's tables, and below those of the user's. */
    private static final int FIRST_OID = 14_000;

    private final Supplier<List<SystemTable>> source;

    /** Null until the first session. Guarded by this. */
    private @Nullable RelationIndex index;

    VirtualTables(Supplier<List<SystemTable>> source) {
        this.source = source;
    }

    synchronized RelationIndex index() {
        if (index == null) {
            var all = new ArrayList<CatalogRelation>(PgCatalog.relations());
            int oid = FIRST_OID;
            for (SystemTable table : source.get()) {
                all.add(new SystemTableAdapter(oid, table));
                oid += ObjectIds.BLOCK;
            }
            index = new RelationIndex(all);
        }
        return index;
    }
}
