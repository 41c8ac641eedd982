package io.headgate.sql.pgcatalog;

import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.ViewDefinition;

/** The object ids that PostgreSQL fixes, and those of objects that exist only in these catalogs. */
final class CatalogOids {
    static final int OWNER = 10;
    static final int DATABASE_OWNER = 6171;
    static final int DATABASE = 5;
    static final int SYSTEM_SCHEMA = 11;
    static final int C_COLLATION = 950;
    static final int DEFAULT_TABLESPACE = 1663;
    static final int HEAP = 2;
    static final int BTREE = 403;
    static final int INTERNAL_LANGUAGE = 12;

    static final int FIRST_CAST = 10_000;

    /** The extension that contains the system tables, which makes pg_dump leave them out. */
    static final int EXTENSION = 13_003;

    static final int PG_TYPE = 1247;
    static final int PG_CLASS = 1259;
    static final int PG_ATTRDEF = 2604;
    static final int PG_CONSTRAINT = 2606;
    static final int PG_NAMESPACE = 2615;
    static final int PG_REWRITE = 2618;
    static final int PG_EXTENSION = 3079;

    /** Column defaults and enum labels have no stored id, and are numbered upwards from these. */
    static final long FIRST_DEFAULT = 0x8000_0000L;

    static final long FIRST_LABEL = 0xC000_0000L;

    private CatalogOids() {}

    /** Returns the id of the rule that defines a view: the last one of the view's block. */
    static int rule(ViewDefinition view) {
        return view.oid() + ObjectIds.BLOCK - 1;
    }
}
