package io.headgate.failover;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The credentials for Patroni's REST API.
 *
 * @param user of {@code restapi.authentication}; null without basic authentication
 * @param password a file with that user's password
 * @param ca the CA of the API's certificates; null for the system's CAs
 * @param certificate a client certificate; null for none
 * @param key its private key; null if it is in the certificate's file
 */
public record PatroniAccess(
        @Nullable String user,
        @Nullable Path password,
        @Nullable Path ca,
        @Nullable Path certificate,
        @Nullable Path key) {
    /** No authentication. */
    public static final PatroniAccess NONE = new PatroniAccess(null, null, null, null, null);

    public PatroniAccess {
        if ((user == null) != (password == null)) {
            throw new IllegalArgumentException("user and password must be set together");
        }
        if (certificate == null && key != null) {
            throw new IllegalArgumentException("key " + key + " is set without cert. Add the client certificate.");
        }
    }
}
