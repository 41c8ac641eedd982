/**
 * A SQL engine over a {@link io.headgate.store.Store}. A statement returns what PostgreSQL 15 returns, or fails with
 * {@code 0A000}. Callers start at {@link io.headgate.sql.session.SqlEngine}.
 *
 * <h2>Packages</h2>
 *
 * <p>Each uses only those above it in this list.
 *
 * <ul>
 *   <li>{@code error}, {@code spi}: errors and limits; the system tables and the clock that a node supplies.
 *   <li>{@code syntax}: text to a syntax tree.
 *   <li>{@code value}, {@code type}: the formats, order and arithmetic of values; the data types.
 *   <li>{@code function}: PostgreSQL's signatures, and the bodies of the supported functions.
 *   <li>{@code catalog}, {@code storage}: definitions of tables; their rows, indexes and transactions.
 *   <li>{@code logical}, {@code deparse}, {@code bind}: typed plans, their text, and the analysis that creates them.
 *   <li>{@code execute}, {@code plan}: the operators, and the choice among them.
 *   <li>{@code activity}: the state of the node's sessions, for monitoring.
 *   <li>{@code ddl}, {@code pgcatalog}: schema changes; {@code pg_catalog} and {@code information_schema}.
 *   <li>{@code session}: statements, transaction blocks, settings and resource limits.
 * </ul>
 *
 * <h2>Design notes</h2>
 *
 * <p>The engine uses no SQL library. An embedded engine such as H2 has its own rules for types, time zones and regular
 * expressions, and each of them is a possible silent difference. Calcite is 31 MB, and compiles Java for every plan.
 * The Java parsers do not follow PostgreSQL's grammar, and PostgreSQL's own parser would be a native library.
 *
 * <p>Wherever a name could denote something that Headgate lacks, the engine knows PostgreSQL's complete list: types,
 * functions, operators, casts, settings and catalogs. That is how it tells an unsupported feature from a user's
 * mistake. The lists are {@code .tsv} resources with facts from the catalogs of PostgreSQL 15, which is published by
 * the PostgreSQL Global Development Group under the PostgreSQL Licence.
 *
 * <p>The tests in {@code differential} hold the engine to its rule, by running the same statements on PostgreSQL.
 */
@NullMarked
package io.headgate.sql;

import org.jspecify.annotations.NullMarked;
