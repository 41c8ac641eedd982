/**
 * The binder: resolves the names and types of a syntax tree, and builds a {@code logical} plan from it.
 *
 * <p>{@link io.headgate.sql.bind.Binder} is the entry point for statements and for the expressions of table
 * definitions. {@link io.headgate.sql.bind.StoredSql} finds and rewrites the references in SQL text that the catalog
 * stores.
 *
 * <p>Each query, subquery and view has a {@code QueryLevel}, which holds the names in scope and collects the aggregate
 * and window calls that belong to it. The classes named after a construct are short-lived objects over one level. All
 * levels of a statement share a {@code StatementState}, and everything is confined to the thread that binds.
 *
 * <p>The cost is linear in the size of the statement and the views that it expands, times the depth of nesting.
 */
@NullMarked
package io.headgate.sql.bind;

import org.jspecify.annotations.NullMarked;
