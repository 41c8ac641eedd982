/**
 * Prints bound expressions and the queries of views as SQL, as PostgreSQL's {@code pg_get_expr} and {@code
 * pg_get_viewdef} do. Migration tools compare that text with what they expect, so its casts and parentheses matter.
 */
@NullMarked
package io.headgate.sql.deparse;

import org.jspecify.annotations.NullMarked;
