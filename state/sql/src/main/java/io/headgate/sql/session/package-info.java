/**
 * The SQL engine's public interface, and the sessions behind it. Callers start at {@link
 * io.headgate.sql.session.SqlEngine} and {@link io.headgate.sql.session.SqlSession}.
 *
 * <h2>The path of a statement</h2>
 *
 * <p>{@code ClientSession} parses the text, and {@code CommandFactory} turns each statement into an {@code
 * ExecutableCommand}. {@code StatementRunner} executes it: it starts the clock, takes a CPU turn, commits or rolls back
 * a statement outside a transaction block, and retries it after a conflict. A {@code QueryCommand} keeps its plan while
 * the catalog stays the same. Its rows are computed in chunks as the client reads them, and the turn is free in
 * between.
 *
 * <p>{@code SessionContext} is what functions and the executor see of the session. {@code TransactionControl} keeps
 * the transaction block and its savepoints, and rolls back settings, locks and cursors together with the data.
 *
 * <h2>Statements that need no store</h2>
 *
 * <p>The store's transaction begins only when a statement first needs it. A query on nothing but functions and system
 * tables is bound against a catalog without stored objects, so it is answered while the store is unavailable.
 */
@NullMarked
package io.headgate.sql.session;

import org.jspecify.annotations.NullMarked;
