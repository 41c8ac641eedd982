/**
 * Evaluators of expressions, with PostgreSQL's rules for nulls and for the order of evaluation. Each factory takes the
 * evaluators of the operands.
 */
@NullMarked
package io.headgate.sql.execute.expression;

import org.jspecify.annotations.NullMarked;
