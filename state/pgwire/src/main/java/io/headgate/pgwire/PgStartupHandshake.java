package io.headgate.pgwire;

import io.headgate.pgwire.PgAuthenticator.AuthResult;
import io.headgate.pgwire.PgAuthenticator.Login;
import io.headgate.pgwire.PgClientMessage.StartUp;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a PostgreSQL connection's start-up: TLS negotiation, cancel requests and authentication.
 * Sans-I/O; confined to the connection's thread.
 */
final class PgStartupHandshake {
    private final PgAuthenticator authenticator;
    private final InetAddress from;
    private final boolean hasTls;

    private boolean isEncrypted;
    private @Nullable X509Certificate certificate;
    private boolean hasAskedForGss;
    private @Nullable StartUp startUp;

    /** The next action of the connection. */
    sealed interface Step {
        /** Accept the SSLRequest. */
        record StartTls() implements Step {}

        /** Decline the request for encryption. The client continues without it, or disconnects. */
        record Decline() implements Step {}

        record AskPassword() implements Step {}

        /** Cancel a statement. The client gets no response, so it cannot test keys. */
        record Cancel(CancelKey key) implements Step {}

        record Admit(PgAuthenticator.SessionFactory sessions, StartUp startUp) implements Step {}

        record Reject(SqlException error) implements Step {}
    }

    /** @param hasTls whether the server has a certificate */
    PgStartupHandshake(PgAuthenticator authenticator, InetAddress from, boolean hasTls) {
        this.authenticator = authenticator;
        this.from = from;
        this.hasTls = hasTls;
    }

    /** @param shown the client's verified certificate; null for none */
    void encrypted(@Nullable X509Certificate shown) {
        isEncrypted = true;
        certificate = shown;
    }

    /** @throws PgProtocolViolation if the message is not allowed before authentication */
    Step step(PgClientMessage message) throws PgProtocolViolation {
        return switch (message) {
            case PgClientMessage.SslRequest _ -> {
                if (isEncrypted) {
                    throw new PgProtocolViolation("SSL request on a connection that already uses TLS");
                }
                yield hasTls ? new Step.StartTls() : new Step.Decline();
            }
            case PgClientMessage.GssRequest _ -> {
                if (hasAskedForGss) {
                    throw new PgProtocolViolation("repeated GSSAPI encryption request");
                }
                hasAskedForGss = true;
                yield new Step.Decline();
            }
            case PgClientMessage.Cancel(var key) -> new Step.Cancel(key);
            case StartUp request -> begin(request);
            case PgClientMessage.Password(var password) when startUp != null -> decide(startUp, password);
            default -> throw new PgProtocolViolation("unexpected message before authentication");
        };
    }

    private Step begin(StartUp request) {
        if (request.major() != 3) {
            return reject(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "unsupported frontend protocol " + request.major() + "." + request.minor(),
                    "Use protocol version 3.");
        }
        if (request.settings().getOrDefault("user", "").isEmpty()) {
            return reject(SqlState.INVALID_PASSWORD, "no user name in the startup packet", "Specify a user name.");
        }
        if (!request.settings().getOrDefault("replication", "off").matches("(?i)off|false|no|0")) {
            return reject(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "replication connections are not supported",
                    "Connect without the replication parameter.");
        }
        if (!isEncrypted && !from.isLoopbackAddress()) {
            return reject(
                    SqlState.INVALID_PASSWORD,
                    "remote connections must use TLS",
                    "Connect with sslmode=require or stricter.");
        }

        startUp = request;
        return decide(request, null);
    }

    private Step decide(StartUp request, @Nullable String password) {
        String user = request.settings().getOrDefault("user", "");
        var login = new Login(
                user, request.settings().getOrDefault("database", user), from, isEncrypted, certificate, password);
        return switch (authenticator.admit(login)) {
            case AuthResult.Admitted(var sessions) -> new Step.Admit(sessions, request);
            case AuthResult.PasswordRequired _ when password == null -> new Step.AskPassword();
            case AuthResult.PasswordRequired _ ->
                reject(SqlState.INVALID_PASSWORD, "password authentication failed for user \"" + user + "\"", null);
            case AuthResult.Rejected(var reason) -> reject(SqlState.INVALID_PASSWORD, reason, null);
        };
    }

    private static Step reject(SqlState state, String message, @Nullable String hint) {
        var error = new SqlException(state, message);
        return new Step.Reject(hint == null ? error : error.withHint(hint));
    }
}
