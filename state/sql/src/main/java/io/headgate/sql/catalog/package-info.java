/**
 * The definitions of schema objects, all immutable. {@link io.headgate.sql.catalog.StoredCatalog} holds the objects
 * that statements created, and {@link io.headgate.sql.catalog.SchemaCatalog} resolves names among them, the session's
 * temporary objects and the virtual tables.
 *
 * <p>Defaults, checks, index expressions and view queries are SQL text that means the same under every search path.
 * Dependencies between objects are not stored: DDL finds them by binding that text.
 */
@NullMarked
package io.headgate.sql.catalog;

import org.jspecify.annotations.NullMarked;
