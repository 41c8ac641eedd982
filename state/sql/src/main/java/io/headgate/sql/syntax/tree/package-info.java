/**
 * The syntax tree: statements as they were written, before any name is resolved.
 *
 * <p>Identifiers are already folded to lower case and truncated. A position counts UTF-16 units of the parsed text from
 * 1. Lists are unmodifiable, and empty for an absent clause. Positions take part in {@code equals}, so compare bound
 * expressions, not these nodes.
 *
 * <p>SQL's special syntax for functions and types is already translated as in PostgreSQL: {@code EXTRACT(year FROM d)}
 * is {@code pg_catalog.extract('year', d)}, {@code a LIKE b} is {@code a ~~ b}, {@code date '2000-01-01'} is a cast,
 * and {@code integer} is {@code pg_catalog.int4}.
 */
@NullMarked
package io.headgate.sql.syntax.tree;

import org.jspecify.annotations.NullMarked;
