/**
 * PostgreSQL's protocol in front of {@link io.headgate.sql.SqlSession}s: any client of PostgreSQL may ask.
 *
 * <pre>{@code
 * var engine = new SqlEngine(store, PostgresCatalog::tables, PostgresCatalog.functions());
 * PgAuthenticator gatekeeper = visitor -> isKnown(visitor.user(), visitor.password())
 *         ? new Ruling.Welcome(() -> engine.open(new SqlUser(visitor.user(), true, false)))
 *         : new Ruling.PasswordWanted();
 * var settings = new Settings(100, tls, false);
 * var server = new PgWireServer(socket, settings, gatekeeper, CancelKey.node("edge-1"), _ -> {});
 * }</pre>
 *
 * <h2>What it promises</h2>
 * <ul>
 *   <li>Nothing is opened for a client before the {@link io.headgate.pgwire.PgAuthenticator} has admitted it. Without
 *       TLS only this machine is answered.
 *   <li>Whatever a stranger controls has a limit: the length of messages, how many clients there are, how long they
 *       take to say who they are, and how long an answer waits for its reader.
 *   <li>A client that goes leaves nothing: its transaction is rolled back.
 * </ul>
 *
 * <h2>How it is made</h2>
 * <p>{@code PgMessageReader} makes messages of bytes, {@code PgStartupHandshake} decides what becomes of a connection
 * until it is known whose it is, {@code PgQueryProtocol} answers who may ask. None of them knows a socket; {@code
 * PgClientConnection} reads, steps and carries out, on a virtual thread for each connection, as the engine blocks.
 *
 * <h2>Why it is so</h2>
 * <p>Clients do not ask for tables by words that the engine has, but by PostgreSQL's catalog. {@link
 * io.headgate.pgwire.PostgresCatalog} shows the engine's tables in that form, and {@code CatalogQueryRewriter} says
 * what only PostgreSQL understands in other words, by rules for what psql, pgJDBC and Grafana send. A rule changes
 * nothing between quotes. Whoever meets a client that sends something else adds a rule, and the client's statement to
 * {@code ClientsTest}.
 *
 * <p>Passwords come in clear text inside of TLS: the configuration has hashes of tokens, from which no answer to a
 * challenge can be made.
 */
@NullMarked
package io.headgate.pgwire;

import org.jspecify.annotations.NullMarked;
