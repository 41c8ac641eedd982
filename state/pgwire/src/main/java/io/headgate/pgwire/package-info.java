/**
 * The PostgreSQL wire protocol in front of {@link io.headgate.sql.session.SqlSession}s, so that any PostgreSQL client
 * can query Headgate.
 *
 * <pre>{@code
 * var engine = new SqlEngine(store, List::of);
 * PgAuthenticator authenticator = login -> isKnown(login.user(), login.password())
 *         ? new AuthResult.Admitted(client -> engine.open(new SqlUser(login.user(), true, false), client))
 *         : new AuthResult.PasswordRequired();
 * var settings = new Settings(100, tls, false);
 * var server = new PgWireServer(socket, settings, authenticator, CancelKey.node("edge-1"), _ -> {});
 * }</pre>
 *
 * <h2>Guarantees</h2>
 *
 * <ul>
 *   <li>No session is opened before the {@code PgAuthenticator} has admitted the client. Without TLS, only clients on
 *       the same machine are served.
 *   <li>Everything that an untrusted client controls is limited: the message length, the number of clients, the time to
 *       authenticate, and the time for which a response waits to be read.
 *   <li>A client that disconnects leaves nothing behind: its transaction is rolled back.
 * </ul>
 *
 * <h2>Structure</h2>
 *
 * <p>{@code PgMessageReader} decodes bytes into messages, {@code PgStartupHandshake} handles a connection until the
 * client is authenticated, and {@code PgQueryProtocol} then serves its queries. None of them uses a socket.
 * {@code PgClientConnection} drives them and performs the I/O, on one thread per connection because the engine
 * blocks.
 *
 * <h2>Design notes</h2>
 *
 * <p>The text and binary formats of values come from the engine's codecs, and the engine has PostgreSQL's system
 * catalog. This module only frames messages.
 *
 * <p>Passwords are sent in clear text inside TLS. The configuration stores only hashes of tokens, which are not enough
 * for challenge-response authentication.
 */
@NullMarked
package io.headgate.pgwire;

import org.jspecify.annotations.NullMarked;
