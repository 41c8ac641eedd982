package io.headgate.autoscale.metrics;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The credentials for a remote HTTP API: none, basic authentication or a bearer token. Files are read for each request,
 * so a rotated secret takes effect immediately.
 */
public sealed interface ApiCredentials {
    /** As nobody, or by a certificate. */
    record Anonymous() implements ApiCredentials {}

    /** By name and password, as RFC 7617 has it. */
    record Basic(String user, Path passwordFile) implements ApiCredentials {
        public Basic {
            if (user.isEmpty() || user.indexOf(':') >= 0) {
                throw new IllegalArgumentException("user: \"" + user + "\" (expected: a name without a colon)");
            }
        }
    }

    /** By a token in a file. */
    record TokenFile(Path file) implements ApiCredentials {}

    /** By a token that is known. */
    record Token(String token) implements ApiCredentials {
        /** Without the token. */
        @Override
        public String toString() {
            return "Token";
        }
    }

    /** Longer ones than those of Kubernetes, which have 2 KiB at most. */
    int MAX_SECRET_BYTES = 1 << 16;

    /**
     * What a request says in {@code Authorization}; null for nothing.
     *
     * @throws IOException naming the file that has no such secret
     */
    default @Nullable String authorization() throws IOException {
        return switch (this) {
            case Anonymous() -> null;
            case Basic(String user, Path file) ->
                "Basic "
                        + Base64.getEncoder()
                                .encodeToString((user + ":" + secret(file)).getBytes(StandardCharsets.UTF_8));
            case TokenFile(Path file) -> "Bearer " + checked(secret(file), file.toString());
            case Token(String token) -> "Bearer " + checked(token, "token");
        };
    }

    private static String secret(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " does not exist. It must contain the password or token.");
        }
        if (Files.size(file) > MAX_SECRET_BYTES) {
            throw new IOException(
                    file + " is too large for a password or token (expected: at most " + MAX_SECRET_BYTES + " bytes)");
        }
        String secret = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
        if (secret.isEmpty()) {
            throw new IOException(file + " is empty. It must contain the password or token.");
        }
        return secret;
    }

    /** It must not end the header that it stands in. */
    private static String checked(String token, String place) throws IOException {
        if (!token.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new IOException(place + ": invalid token (expected: printable ASCII without spaces)");
        }
        return token;
    }
}
