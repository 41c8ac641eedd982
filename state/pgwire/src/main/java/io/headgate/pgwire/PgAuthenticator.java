package io.headgate.pgwire;

import io.headgate.pki.AddressText;
import io.headgate.sql.SqlSession;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/** Authenticates PostgreSQL clients and decides whether to admit them. Called on any thread. */
@FunctionalInterface
public interface PgAuthenticator {
    /** Decides about one visitor, and once more when they have been asked for a password. */
    AuthResult admit(Login visitor);

    /**
     * Somebody who has connected.
     *
     * @param user as they say
     * @param database as they say; the user's name unless they do
     * @param isEncrypted whether nobody else can read what passes
     * @param certificate what they have shown, signed by an authority that the server trusts; null: nothing
     * @param password null: they were not asked for it
     */
    record Login(
            String user,
            String database,
            InetAddress from,
            boolean isEncrypted,
            @Nullable X509Certificate certificate,
            @Nullable String password) {
        /** Without what nobody is to read in a log. */
        @Override
        public String toString() {
            return user + " from " + AddressText.of(from);
        }
    }

    /** What was decided. */
    sealed interface AuthResult {
        /** They may ask. Opened on their own thread. */
        record Welcome(Opening opening) implements AuthResult {}

        /** They are to say their password. */
        record PasswordWanted() implements AuthResult {}

        /** They may not ask. */
        record Refused(String why) implements AuthResult {}
    }

    /** Begins a session. */
    @FunctionalInterface
    interface Opening {
        /** Opens it, unless it throws {@link io.headgate.sql.SqlRefused}. */
        SqlSession open();
    }
}
