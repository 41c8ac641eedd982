/**
 * The lexer and parser for PostgreSQL 15's grammar. {@link io.headgate.sql.syntax.SqlParser} is the entry point.
 *
 * <p>Invalid text fails with {@code 42601} and a position. A statement that PostgreSQL accepts but the syntax tree
 * cannot express fails with {@code 0A000} at the first unsupported clause; the text after that clause is not checked.
 *
 * <p>The parser is recursive descent, with precedence climbing for operators. It never backtracks, so its cost is
 * linear in the length of the text. Each part of the grammar is a class whose methods consume one construct from a
 * shared {@code TokenCursor}.
 */
@NullMarked
package io.headgate.sql.syntax;

import org.jspecify.annotations.NullMarked;
