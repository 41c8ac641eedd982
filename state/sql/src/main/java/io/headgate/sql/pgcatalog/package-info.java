/**
 * PostgreSQL's {@code pg_catalog} and {@code information_schema}, computed from the session's {@link
 * io.headgate.sql.catalog.SchemaCatalog}, and the functions that describe their objects.
 *
 * <p>A session adds {@link io.headgate.sql.pgcatalog.PgCatalog#relations} to its virtual relations, registers {@link
 * io.headgate.sql.pgcatalog.CatalogFunctions}, and returns a {@link io.headgate.sql.pgcatalog.CatalogSnapshot} as the
 * object names of its statements.
 *
 * <p>{@code relations.tsv} lists all relations of PostgreSQL 15 with their columns, so every query on them binds. One
 * that describes a missing feature, such as {@code pg_trigger}, is empty. One whose rows cannot be computed, such as
 * {@code pg_stat_database}, fails with {@code 0A000}. A resource named after a relation holds its constant rows.
 *
 * <p>There are no roles: the session's user appears as the owner of everything.
 */
@NullMarked
package io.headgate.sql.pgcatalog;

import org.jspecify.annotations.NullMarked;
