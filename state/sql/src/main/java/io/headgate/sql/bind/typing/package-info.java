/**
 * PostgreSQL's type rules: casts, common types, polymorphism, and the choice among overloaded functions and operators.
 *
 * <p>The rules are those of the chapter "Type Conversion" in PostgreSQL's manual. They work on bound expressions and
 * know nothing about scopes. A string literal, a null or a parameter has the type {@code unknown} until a cast gives
 * it another; {@link io.headgate.sql.bind.typing.UntypedValues} tracks those.
 *
 * <p>All stateful classes here serve one statement, and are confined to the thread that binds it.
 */
@NullMarked
package io.headgate.sql.bind.typing;

import org.jspecify.annotations.NullMarked;
