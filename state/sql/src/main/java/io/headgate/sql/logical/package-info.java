/**
 * The binder's result: typed expressions and relational algebra, without names to resolve or casts to infer.
 *
 * <p>A {@link io.headgate.sql.logical.PlanVariable} stands for one column. Exactly one place in a statement defines it,
 * so rewrites can move expressions without renumbering. An expression may use the outputs of its node's inputs, and any
 * variable of an enclosing query or of the left side of an enclosing join. That is all there is to correlation and
 * {@code LATERAL}: the planner finds the free variables of a subtree itself.
 */
@NullMarked
package io.headgate.sql.logical;

import org.jspecify.annotations.NullMarked;
