package io.headgate.node.sql;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.admin.DenialThrottle;
import io.headgate.base.AddressText;
import io.headgate.configuration.model.AdminConfig;
import io.headgate.configuration.model.AdminRole;
import io.headgate.pgwire.PgAuthenticator;
import io.headgate.sql.session.SqlEngine;
import io.headgate.sql.session.SqlUser;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates SQL clients by an entry of {@code admin.tokens}, with its name as the user and its token as the
 * password, or by a certificate for the user from {@code client-ca}. If neither is configured, loopback clients get
 * read access, as on the admin endpoint. Thread-safe.
 */
final class SqlAuthenticator implements PgAuthenticator {
    private final Supplier<SqlEngine> engine;
    private final EventLog events;
    private final DenialThrottle denials = new DenialThrottle();

    /** Written by the configuring thread, read by all connections. */
    private volatile Known known = new Known(List.of(), false);

    /** @param hasAuthority whether certificates are another way in */
    private record Known(List<AdminConfig.Token> tokens, boolean hasAuthority) {
        boolean isAnybody() {
            return tokens.isEmpty() && !hasAuthority;
        }
    }

    /** @param engine asked for when the first client may ask */
    SqlAuthenticator(Supplier<SqlEngine> engine, EventLog events) {
        this.engine = engine;
        this.events = events;
    }

    /** Sets the authentication settings for subsequent connections. */
    void know(@Nullable AdminConfig admin, boolean hasAuthority) {
        known = new Known(admin == null ? List.of() : admin.tokens(), hasAuthority);
    }

    @Override
    public AuthResult admit(Login login) {
        Known now = known;
        X509Certificate certificate = login.certificate();
        String password = login.password();
        if (certificate != null && login.user().equals(name(certificate))) {
            return welcome(login, role(now, login.user()).orElse(AdminRole.READ));
        }
        if (now.isAnybody() && login.from().isLoopbackAddress()) {
            return welcome(login, AdminRole.READ);
        }
        if (password == null && !now.tokens.isEmpty()) {
            return new AuthResult.PasswordRequired();
        }
        Optional<AdminConfig.Token> owned = password == null
                ? Optional.empty()
                : AdminConfig.owner(
                        now.tokens.stream()
                                .filter(token -> token.name().equals(login.user()))
                                .toList(),
                        password);
        if (owned.isPresent()) {
            return welcome(login, owned.get().role());
        }
        deny(login);
        return new AuthResult.Rejected("authentication failed for user \"" + login.user() + "\" (expected: "
                + (now.tokens.isEmpty() ? "" : "a name from admin.tokens with its token as the password")
                + (now.tokens.isEmpty() || !now.hasAuthority ? "" : ", or ")
                + (now.hasAuthority ? "a client certificate for this name" : "")
                + ")");
    }

    private static Optional<AdminRole> role(Known now, String user) {
        return now.tokens.stream()
                .filter(token -> token.name().equals(user))
                .map(AdminConfig.Token::role)
                .findFirst();
    }

    private AuthResult welcome(Login login, AdminRole role) {
        var user = new SqlUser(
                login.user(),
                /* mayWrite= */ role.covers(AdminRole.OPERATE),
                /* mayReadAll= */ role.covers(AdminRole.ADMIN));
        return new AuthResult.Admitted(client -> engine.get().open(user, client));
    }

    /** The common name, as PostgreSQL has it; null if there is none. */
    private static @Nullable String name(X509Certificate certificate) {
        try {
            return new LdapName(certificate.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(part -> part.getValue().toString())
                            .findFirst()
                            .orElse(null);
        } catch (InvalidNameException _) {
            return null;
        }
    }

    /** Logs a rejected login, throttled so that untrusted clients cannot flood the log. */
    private void deny(Login login) {
        long untold = denials.add(System.nanoTime());
        if (untold >= 0) {
            String from = AddressText.of(login.from());
            String outcome = "refused: no valid token or certificate"
                    + (untold == 0 ? "" : "; " + untold + " earlier attempts were also refused");
            events.publish(
                    NodeEvent.Kind.AUDIT,
                    login.user() + " from " + from + ": sql: " + outcome,
                    fields(
                            entry("by", login.user()),
                            entry("from", from),
                            entry("request", "sql"),
                            entry("outcome", outcome)));
        }
    }
}
