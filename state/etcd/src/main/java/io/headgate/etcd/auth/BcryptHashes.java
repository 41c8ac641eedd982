package io.headgate.etcd.auth;

import io.headgate.store.auth.AuthSecret;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/** Generates and verifies bcrypt hashes in the form that etcd stores. Both take tens of milliseconds of CPU. */
public final class BcryptHashes {
    /** bcrypt ignores later bytes. */
    public static final int MAX_PASSWORD_BYTES = 72;

    /** The highest cost of a hash that a client supplies: any client can make a member verify it, for a second. */
    public static final int MAX_COST = 14;

    /** etcd's default. */
    private static final int COST = 10;

    private static final int SALT_BYTES = 16;
    private static final Pattern HASH = Pattern.compile("\\$2[aby]\\$(0[4-9]|[12][0-9]|3[01])\\$[./A-Za-z0-9]{53}");

    private BcryptHashes() {}

    public static AuthSecret hash(byte[] password) {
        byte[] salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        return new AuthSecret(OpenBSDBCrypt.generate("2a", password, salt, COST).getBytes(StandardCharsets.US_ASCII));
    }

    /** A missing or malformed hash matches nothing, and takes as long as a real one, which hides unknown users. */
    static boolean matches(AuthSecret hash, byte[] password) {
        String text = new String(hash.reveal(), StandardCharsets.US_ASCII);
        if (!HASH.matcher(text).matches()) {
            var _ = hash(password);
            return false;
        }
        return OpenBSDBCrypt.checkPassword(text, password);
    }

    /** Parses the {@code hashedPassword} of a request: a hash in base64, with a cost of at most {@link #MAX_COST}. */
    public static Optional<AuthSecret> parse(String base64) {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
        Matcher hash = HASH.matcher(new String(bytes, StandardCharsets.US_ASCII));
        return hash.matches() && Integer.parseInt(hash.group(1)) <= MAX_COST
                ? Optional.of(new AuthSecret(bytes))
                : Optional.empty();
    }
}
