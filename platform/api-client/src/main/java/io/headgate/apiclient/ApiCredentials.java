package io.headgate.apiclient;

import io.headgate.base.SecretText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The source of the credentials for a remote HTTP API. Files are read for each request, so a rotated secret takes
 * effect immediately. Implementations are thread-safe.
 */
public interface ApiCredentials {
    /** Far above the size of a Kubernetes service account token, which is at most 2 KiB. */
    int MAX_SECRET_BYTES = 1 << 16;

    /**
     * Returns the credential for the next request.
     *
     * @throws IOException naming the file or program that did not provide one
     */
    Credential current() throws IOException, InterruptedException;

    /** Reports that the server has rejected a credential, and returns whether {@link #current} may have a new one. */
    default boolean discard(Credential rejected) {
        return false;
    }

    /**
     * The proof of identity of one request.
     *
     * @param authorization the value of the {@code Authorization} header; null for no header
     * @param tls a context with a client certificate; null to use the client's {@link RemoteApiTls}
     */
    record Credential(
            @Nullable String authorization, @Nullable SSLContext tls) {
        /**
         * Returns the credential for a bearer token.
         *
         * @param source the origin of the token, for the message
         * @throws IOException if the token has characters that could end its header
         */
        public static Credential bearer(String token, String source) throws IOException {
            if (!token.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
                throw new IOException(source + ": invalid token (expected: printable ASCII without spaces)");
            }
            return new Credential("Bearer " + token, /* tls= */ null);
        }

        /** Omits the secret. */
        @Override
        public String toString() {
            return "Credential";
        }
    }

    /** No {@code Authorization} header. A client certificate may still identify the client. */
    record Anonymous() implements ApiCredentials {
        @Override
        public Credential current() {
            return new Credential(/* authorization= */ null, /* tls= */ null);
        }
    }

    /** Basic authentication (RFC 7617). */
    record Basic(String user, Path passwordFile) implements ApiCredentials {
        public Basic {
            if (user.isEmpty() || user.indexOf(':') >= 0) {
                throw new IllegalArgumentException("user: \"" + user + "\" (expected: a name without a colon)");
            }
        }

        /** Reads the password, for a client that builds the header itself. */
        public String password() throws IOException {
            return secret(passwordFile);
        }

        @Override
        public Credential current() throws IOException {
            byte[] pair = (user + ":" + password()).getBytes(StandardCharsets.UTF_8);
            return new Credential("Basic " + Base64.getEncoder().encodeToString(pair), /* tls= */ null);
        }
    }

    /** A bearer token in a file. */
    record TokenFile(Path file) implements ApiCredentials {
        @Override
        public Credential current() throws IOException {
            return Credential.bearer(secret(file), file.toString());
        }
    }

    /** A fixed bearer token. */
    record Token(String token) implements ApiCredentials {
        @Override
        public Credential current() throws IOException {
            return Credential.bearer(token, "token");
        }

        /** Omits the token. */
        @Override
        public String toString() {
            return "Token";
        }
    }

    private static String secret(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " does not exist. It must contain the password or token.");
        }
        if (Files.size(file) > MAX_SECRET_BYTES) {
            throw new IOException(
                    file + " is too large for a password or token (expected: at most " + MAX_SECRET_BYTES + " bytes)");
        }
        String secret = SecretText.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
        if (secret.isEmpty()) {
            throw new IOException(file + " is empty. It must contain the password or token.");
        }
        return secret;
    }
}
