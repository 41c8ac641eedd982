package io.headgate.delivery.send;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.SecretText;
import io.headgate.store.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;

/** Converts Standard Webhooks secrets between their text, {@code whsec_} and Base64, and their keys. Stateless. */
public final class WebhookSecrets {
    private static final String PREFIX = "whsec_";

    // The range that the specification gives.
    private static final int MIN_KEY_BYTES = 24;
    private static final int MAX_KEY_BYTES = 64;

    private static final int GENERATED_KEY_BYTES = 32;

    /** Far more than any secret, so that a wrong file is rejected without being read whole. */
    private static final int MAX_FILE_BYTES = 4096;

    private WebhookSecrets() {}

    /** Returns a new random key. */
    public static Bytes generate() {
        byte[] key = new byte[GENERATED_KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return Bytes.wrap(key);
    }

    public static String format(Bytes key) {
        return PREFIX + Base64.getEncoder().encodeToString(key.toArray());
    }

    /**
     * Returns the key of a secret. Ignores a byte order mark, and white space around the secret and between its lines.
     *
     * @throws IllegalArgumentException if the text is not one secret; the message contains no part of it
     */
    public static Bytes parse(String text) {
        String secret = SecretText.of(text).replaceAll("[\r\n]", "");
        if (!secret.startsWith(PREFIX)) {
            throw invalid("does not start with " + PREFIX);
        }
        byte[] key;
        try {
            key = Base64.getDecoder().decode(secret.substring(PREFIX.length()));
        } catch (IllegalArgumentException _) {
            throw invalid("is not valid Base64");
        }
        if (key.length < MIN_KEY_BYTES || key.length > MAX_KEY_BYTES) {
            throw invalid("has " + key.length + " bytes");
        }
        return Bytes.wrap(key);
    }

    /**
     * Returns the key of the one secret in a file.
     *
     * @throws IOException naming the file, if it cannot be read or contains anything else
     */
    public static Bytes read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return parse(new String(in.readNBytes(MAX_FILE_BYTES), UTF_8));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    private static IllegalArgumentException invalid(String problem) {
        return new IllegalArgumentException("the secret " + problem + " (expected: " + PREFIX + " followed by "
                + MIN_KEY_BYTES + ".." + MAX_KEY_BYTES + " bytes in Base64)");
    }
}
