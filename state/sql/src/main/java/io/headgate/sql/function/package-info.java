/**
 * The table of functions, operators and casts.
 *
 * <p>The resources of this package list the signatures of PostgreSQL 15, with facts from its {@code pg_proc},
 * {@code pg_operator} and {@code pg_cast}. The binder resolves overloads among all of them, so it chooses what
 * PostgreSQL chooses, or fails as PostgreSQL fails. If the chosen function has no {@link
 * io.headgate.sql.function.FunctionBody}, the statement fails with {@code 0A000}. Resolving among the implemented
 * functions alone would silently pick other overloads.
 *
 * <p>The subpackages attach the bodies, each through one method that takes a {@link
 * io.headgate.sql.function.FunctionTableBuilder}:
 *
 * <pre>{@code
 * table.operator("+", INT4, INT4).binary((Integer a, Integer b) -> add(a, b));
 * table.cast(INT8, INT4).unary((Long value) -> toInt4(value));
 * table.function("concat", ANY).general(arguments -> ...);
 * table.function("sum", INT4).aggregate(_ -> new IntegerSum());
 * }</pre>
 *
 * <p>The result type, volatility, strictness, defaults and output columns come from the signature. An operator or cast
 * shares its body with the function behind it, such as {@code int4pl}.
 *
 * <p>Some operations have no body, because the type's codec does the work: casts through the text format, and
 * casts to a modifier. It also serves the comparisons within one type, and the {@code send} functions.
 */
@NullMarked
package io.headgate.sql.function;

import org.jspecify.annotations.NullMarked;
