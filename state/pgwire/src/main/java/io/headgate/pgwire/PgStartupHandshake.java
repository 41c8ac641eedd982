package io.headgate.pgwire;

import io.headgate.pgwire.PgAuthenticator.AuthResult;
import io.headgate.pgwire.PgAuthenticator.Login;
import io.headgate.pgwire.PgClientMessage.StartUp;
import io.headgate.sql.SqlRefused;
import io.headgate.sql.SqlState;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a PostgreSQL connection's start-up: TLS negotiation, cancel requests and authentication.
 * Sans-I/O; confined to the connection's thread.
 */
final class PgStartupHandshake {
    private final PgAuthenticator gatekeeper;
    private final InetAddress from;
    private final boolean hasTls;

    private boolean isEncrypted;
    private @Nullable X509Certificate certificate;
    private boolean hasAskedForGss;
    private @Nullable StartUp startUp;

    /** What to do next. */
    sealed interface Step {
        /** Say yes, and go on with TLS. */
        record SpeakTls() implements Step {}

        /** Say no; the client goes on without what it asked for, or goes. */
        record Decline() implements Step {}

        record AskPassword() implements Step {}

        /** There is nothing to say: whoever may cancel a statement is not told whether there was one. */
        record Cancel(CancelKey key) implements Step {}

        record Welcome(PgAuthenticator.Opening opening, String user, StartUp startUp) implements Step {}

        record Refuse(SqlRefused why) implements Step {}
    }

    /** @param hasTls whether the server has a certificate */
    PgStartupHandshake(PgAuthenticator gatekeeper, InetAddress from, boolean hasTls) {
        this.gatekeeper = gatekeeper;
        this.from = from;
        this.hasTls = hasTls;
    }

    /** @param shown a certificate that was checked; null: none */
    void encrypted(@Nullable X509Certificate shown) {
        isEncrypted = true;
        certificate = shown;
    }

    /** @throws PgProtocolViolation if nobody who begins says this */
    Step step(PgClientMessage message) throws PgProtocolViolation {
        return switch (message) {
            case PgClientMessage.TlsWanted _ -> {
                if (isEncrypted) {
                    throw new PgProtocolViolation("SSL request on a connection that already uses TLS");
                }
                yield hasTls ? new Step.SpeakTls() : new Step.Decline();
            }
            case PgClientMessage.GssWanted _ -> {
                if (hasAskedForGss) {
                    throw new PgProtocolViolation("repeated GSSAPI encryption request");
                }
                hasAskedForGss = true;
                yield new Step.Decline();
            }
            case PgClientMessage.Cancel(var key) -> new Step.Cancel(key);
            case StartUp its -> begin(its);
            case PgClientMessage.Password(var password) when startUp != null -> decide(startUp, password);
            default -> throw new PgProtocolViolation("unexpected message before authentication");
        };
    }

    private Step begin(StartUp its) {
        if (its.major() != 3) {
            return refuse(
                    SqlState.NOT_SUPPORTED,
                    "unsupported frontend protocol " + its.major() + "." + its.minor(),
                    "Use protocol version 3.");
        }
        if (its.settings().getOrDefault("user", "").isEmpty()) {
            return refuse(SqlState.INVALID_PASSWORD, "no user name in the startup packet", "Specify a user name.");
        }
        if (!its.settings().getOrDefault("replication", "off").matches("(?i)off|false|no|0")) {
            return refuse(
                    SqlState.NOT_SUPPORTED,
                    "replication connections are not supported",
                    "Connect without the replication parameter.");
        }
        if (!isEncrypted && !from.isLoopbackAddress()) {
            return refuse(
                    SqlState.INVALID_PASSWORD,
                    "remote connections must use TLS",
                    "Connect with sslmode=require or stricter.");
        }
        try {
            PgSessionParameters.checkEncoding(its.settings());
        } catch (SqlRefused refused) {
            return new Step.Refuse(refused);
        }
        startUp = its;
        return decide(its, null);
    }

    private Step decide(StartUp its, @Nullable String password) {
        String user = its.settings().getOrDefault("user", "");
        var visitor = new Login(
                user, its.settings().getOrDefault("database", user), from, isEncrypted, certificate, password);
        return switch (gatekeeper.admit(visitor)) {
            case AuthResult.Welcome(var opening) -> new Step.Welcome(opening, user, its);
            case AuthResult.PasswordWanted _ when password == null -> new Step.AskPassword();
            case AuthResult.PasswordWanted _ ->
                refuse(SqlState.INVALID_PASSWORD, "password authentication failed for user \"" + user + "\"", null);
            case AuthResult.Refused(var why) -> refuse(SqlState.INVALID_PASSWORD, why, null);
        };
    }

    private static Step refuse(SqlState state, String what, @Nullable String expected) {
        return new Step.Refuse(new SqlRefused(state, what, 0, expected));
    }
}
