package io.headgate.sql.pgcatalog;

import io.headgate.sql.catalog.CommentTarget;
import io.headgate.sql.catalog.ObjectIds;
import io.headgate.sql.catalog.SchemaCatalog;
import io.headgate.sql.catalog.SchemaDefinition;
import io.headgate.sql.catalog.VirtualTable;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** The rows of the catalogs that describe the database as a whole: its schemas, roles and comments. */
final class DatabaseRows {
    private static final int UTF8 = 6;

    /** With any other privileges on {@code public}, pg_dump would write statements that change them. */
    private static final List<String> PUBLIC_ACL =
            List.of("pg_database_owner=UC/pg_database_owner", "=U/pg_database_owner");

    private DatabaseRows() {}

    static void databases(CatalogScan scan) {
        String locale = scan.catalog().stored().locale().label();
        scan.add()
                .set("oid", CatalogOids.DATABASE)
                .set("datname", PgCatalog.DATABASE)
                .set("datdba", CatalogOids.OWNER)
                .set("encoding", UTF8)
                .set("datlocprovider", 'c')
                .set("datallowconn", true)
                .set("datconnlimit", -1)
                .set("dattablespace", CatalogOids.DEFAULT_TABLESPACE)
                .set("datcollate", locale)
                .set("datctype", locale);
    }

    static void namespaces(CatalogScan scan) {
        for (SchemaDefinition schema : scan.catalog().schemas()) {
            scan.add()
                    .set("oid", schema.oid())
                    .set("nspname", schema.name())
                    .set("nspowner", owner(schema))
                    .set("nspacl", isInitialPublic(schema) ? PUBLIC_ACL : null);
        }
    }

    /** With any other owner of {@code public}, pg_dump would write a statement that changes it. */
    static int owner(SchemaDefinition schema) {
        return isInitialPublic(schema) ? CatalogOids.DATABASE_OWNER : CatalogOids.OWNER;
    }

    static void extensions(CatalogScan scan) {
        scan.add()
                .set("oid", CatalogOids.EXTENSION)
                .set("extname", SchemaCatalog.HEADGATE)
                .set("extowner", CatalogOids.OWNER)
                .set("extnamespace", CatalogOids.SYSTEM_SCHEMA)
                .set("extversion", "1.0");
    }

    static void roles(CatalogScan scan) {
        role(scan, CatalogOids.OWNER, scan.snapshot().user(), scan.snapshot().mayWrite())
                .set("rolcanlogin", true);
        role(scan, CatalogOids.DATABASE_OWNER, CatalogSnapshot.DATABASE_OWNER, false)
                .set("rolcanlogin", false);
    }

    static void users(CatalogScan scan) {
        boolean isSuperuser = scan.snapshot().mayWrite();
        scan.add()
                .set("usename", scan.snapshot().user())
                .set("usesysid", CatalogOids.OWNER)
                .set("usecreatedb", false)
                .set("usesuper", isSuperuser)
                .set("userepl", false)
                .set("usebypassrls", false);
    }

    static void descriptions(CatalogScan scan) {
        SchemaCatalog catalog = scan.catalog();
        var targets = new TreeSet<>(catalog.comments().keySet());
        catalog.schemas().forEach(schema -> targets.add(new CommentTarget(schema.oid(), 0)));
        for (VirtualTable table : scan.relations(VirtualTable.class)) {
            for (int column = 0;
                    table.schema().equals(SchemaCatalog.HEADGATE)
                            && column <= table.columns().size();
                    column++) {
                targets.add(new CommentTarget(table.oid(), column));
            }
        }
        for (CommentTarget target : targets) {
            comment(scan.snapshot(), target.oid(), target.column())
                    .ifPresent(text -> scan.add()
                            .set("objoid", target.oid())
                            .set("classoid", catalogOf(scan.snapshot(), target.oid()))
                            .set("objsubid", target.column())
                            .set("description", text));
        }
    }

    static Optional<String> comment(CatalogSnapshot snapshot, long oid, int column) {
        if (snapshot.relation(oid).orElse(null) instanceof VirtualTable table) {
            return column < 0 || column > table.columns().size()
                    ? Optional.empty()
                    : Optional.of(table.comment(column)).filter(text -> !text.isEmpty());
        }
        return snapshot.catalog()
                .comment((int) oid, column)
                .or(() -> snapshot.schema(oid)
                        .filter(schema -> column == 0 && isInitialPublic(schema))
                        .map(_ -> "standard public schema"));
    }

    /** Returns the oid of the catalog that lists an object with a comment. No two such objects share an oid. */
    static int catalogOf(CatalogSnapshot snapshot, long oid) {
        if (snapshot.relation(oid).isPresent()) {
            return CatalogOids.PG_CLASS;
        }
        if (snapshot.schema(oid).isPresent()) {
            return CatalogOids.PG_NAMESPACE;
        }
        return snapshot.type(oid).isPresent() ? CatalogOids.PG_TYPE : CatalogOids.PG_CONSTRAINT;
    }

    private static boolean isInitialPublic(SchemaDefinition schema) {
        return schema.name().equals(SchemaCatalog.PUBLIC) && schema.oid() < ObjectIds.FIRST;
    }

    private static CatalogRow role(CatalogScan scan, int oid, String name, boolean isSuperuser) {
        return scan.add()
                .set("oid", oid)
                .set("rolname", name)
                .set("rolsuper", isSuperuser)
                .set("rolinherit", true)
                .set("rolcreaterole", false)
                .set("rolcreatedb", false)
                .set("rolreplication", false)
                .set("rolbypassrls", false)
                .set("rolconnlimit", -1);
    }
}
