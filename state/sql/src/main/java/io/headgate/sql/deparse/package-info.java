/**
 * Prints bound expressions as SQL, exactly as PostgreSQL's {@code pg_get_expr} does. Migration tools compare that text
 * with what they expect, so its casts and parentheses matter.
 */
@NullMarked
package io.headgate.sql.deparse;

import org.jspecify.annotations.NullMarked;
