/**
 * The interfaces and state that expressions and operators share while a statement runs.
 *
 * <p>A compiled plan is immutable, so a prepared statement can have several open portals. All mutable state is in the
 * {@link io.headgate.sql.execute.runtime.RowSource}s and in the slots of an {@link
 * io.headgate.sql.execute.runtime.Execution}. A row is an array of values that is not changed once it was returned.
 */
@NullMarked
package io.headgate.sql.execute.runtime;

import org.jspecify.annotations.NullMarked;
