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

    private record Cached(List<SystemTable> tables, RelationIndex index) {}

    private final Supplier<List<SystemTable>> source;

    /** Written and read by all sessions. */
    private volatile @Nullable Cached cached;

    VirtualTables(Supplier<List<SystemTable>> source) {
        this.source = source;
    }

    RelationIndex current() {
        List<SystemTable> tables = source.get();
        Cached last = cached;
        if (last == null || !last.tables().equals(tables)) {
            var all = new ArrayList<CatalogRelation>(PgCatalog.relations());
            for (int i = 0; i < tables.size(); i++) {
                all.add(new SystemTableAdapter(FIRST_OID + i * ObjectIds.BLOCK, tables.get(i)));
            }
            last = new Cached(List.copyOf(tables), new RelationIndex(all));
            cached = last;
        }
        return last.index();
    }
}
