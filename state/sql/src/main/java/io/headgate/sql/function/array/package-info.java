/**
 * Functions, operators and aggregates on arrays, rows and enums. {@link
 * io.headgate.sql.function.array.ArraySubscripts} has the operations that are syntax rather than functions.
 *
 * <p>Code that builds an array calls {@link io.headgate.sql.type.ArrayValue#checkedSize} before it allocates.
 */
@NullMarked
package io.headgate.sql.function.array;

import org.jspecify.annotations.NullMarked;
