package io.headgate.fleet.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.PrivateFiles;
import io.headgate.configuration.yaml.TextFile;
import io.headgate.fleet.carry.SealingRecipient;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The keys in the file of {@code node.sealing-keys}, which encrypt secrets in the store. Immutable. No message or
 * string form contains a key.
 *
 * <p>A secret is sealed with AES-256-GCM and a random 96-bit nonce, which is safe for 2^32 secrets per key (NIST SP
 * 800-38D, section 8.3). A key's id is derived from the key, so it is the same on every node.
 */
public final class SealingKeys {
    private static final int KEY_BYTES = 32;
    private static final int ID_BYTES = 4;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    /** Room for hundreds of keys. A larger file was named by mistake. */
    private static final int MAX_FILE_BYTES = 64 << 10;

    /** Also splits after base64's padding, where a key was appended to a file without a final newline. */
    private static final Pattern SEPARATOR = Pattern.compile("[\\s\\uFEFF]+|(?<==)");

    private static final Pattern BASE64_KEY = Pattern.compile("[A-Za-z0-9+/_-]{43}=?");
    private static final Pattern HEX_KEY = Pattern.compile("\\p{XDigit}{64}");
    private static final String EXPECTED = "(expected: one key per line, as openssl rand -base64 32 prints it)";
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path file;

    /** By id, in the order of the file. */
    private final Map<String, SecretKeySpec> keys;

    /** Computed on first use. */
    private volatile @Nullable List<SealingRecipient> recipients;

    /**
     * An encrypted secret.
     *
     * @param data the nonce, the ciphertext and the tag, in base64
     */
    public record Sealed(String keyId, String data) {
        public Sealed {
            Objects.requireNonNull(keyId, "keyId");
            Objects.requireNonNull(data, "data");
        }
    }

    private SealingKeys(Path file, Map<String, SecretKeySpec> keys) {
        this.file = file;
        this.keys = keys;
    }

    /** Generates a key, as a line for the file without its line end. */
    public static String generate() {
        byte[] key = new byte[KEY_BYTES];
        RANDOM.nextBytes(key);
        return Base64.getEncoder().encodeToString(key);
    }

    /**
     * Generates a key and appends it to a file, which is created with mode 0600 if it does not exist.
     *
     * @return the id of the new key
     * @throws IOException if the file exists and {@link #read} would reject it; it is then unchanged
     */
    public static String append(Path file) throws IOException {
        String line = generate() + "\n";
        if (Files.exists(file)) {
            String text = readText(file);
            Map<String, SecretKeySpec> _ = parse(file, text);
            String separator = text.isEmpty() || text.endsWith("\n") ? "" : "\n";
            Path target = file.toRealPath();
            PrivateFiles.replaceFor(target, target, (text + separator + line).getBytes(UTF_8));
        } else {
            PrivateFiles.replace(file, line.getBytes(UTF_8));
        }
        return parse(file, line).keySet().iterator().next();
    }

    /**
     * Reads a file with one key per line, in base64 or hexadecimal. Blank lines and comments after {@code #} are
     * ignored.
     *
     * @throws IOException if the file is unreadable, accessible to other users, malformed or without a key
     */
    public static SealingKeys read(Path file) throws IOException {
        Map<String, SecretKeySpec> keys = parse(file, readText(file));
        if (keys.isEmpty()) {
            throw new IOException(file + " contains no key " + EXPECTED);
        }
        return new SealingKeys(file, keys);
    }

    /** Kubernetes mounts a Secret as root's, so a pod that runs as another user can read it only through its group. */
    private static boolean isMountedSecret(Path file) throws IOException {
        return PrivateFiles.permissions(file).equals(PosixFilePermissions.fromString("r--r-----"))
                && Files.getOwner(file).getName().equals("root");
    }

    private static String readText(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " does not exist or is not a file. Copy it from another node, or create it"
                    + " for the first node with headgate certs sealing-key FILE.");
        }
        if (!PrivateFiles.isPrivate(file) && !isMountedSecret(file)) {
            throw new IOException(
                    file + " has permissions " + PosixFilePermissions.toString(PrivateFiles.permissions(file))
                            + " (expected: rw-------). If the keys have not leaked, run chmod 600 on it.");
        }
        if (Files.size(file) > MAX_FILE_BYTES) {
            throw new IOException(file + " is larger than " + MAX_FILE_BYTES + " bytes " + EXPECTED);
        }
        try {
            return TextFile.read(file);
        } catch (TextFile.Undecodable _) {
            throw new IOException(file + " is not a text file " + EXPECTED);
        } catch (AccessDeniedException e) {
            throw new IOException("cannot read " + file + ". It must belong to the user that runs Headgate.", e);
        }
    }

    private static Map<String, SecretKeySpec> parse(Path file, String text) throws IOException {
        Map<String, SecretKeySpec> keys = new LinkedHashMap<>();
        List<String> lines = text.lines().toList();
        for (int index = 0; index < lines.size(); index++) {
            for (String word : SEPARATOR.split(lines.get(index).replaceFirst("#.*", ""), -1)) {
                byte[] key;
                if (word.isEmpty()) {
                    continue;
                } else if (BASE64_KEY.matcher(word).matches()) {
                    key = Base64.getDecoder().decode(word.replace('-', '+').replace('_', '/'));
                } else if (HEX_KEY.matcher(word).matches()) {
                    key = HexFormat.of().parseHex(word);
                } else {
                    throw new IOException(file + ", line " + (index + 1) + ": not a key of 32 bytes " + EXPECTED);
                }
                keys.putIfAbsent(idOf(key), new SecretKeySpec(key, "AES"));
            }
        }
        return keys;
    }

    private static String idOf(byte[] key) {
        return HexFormat.of().formatHex(derive(key, "headgate sealing key id"), 0, ID_BYTES);
    }

    private static byte[] derive(byte[] key, String purpose) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(purpose.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HMAC-SHA256", e);
        }
    }

    /** Returns the file that the keys were read from. */
    public Path file() {
        return file;
    }

    /** Returns the ids of the keys, oldest first. They are not secret. */
    public List<String> ids() {
        return List.copyOf(keys.keySet());
    }

    /** Returns the public keys to which carried secrets can be sealed, oldest first. They are not secret. */
    public List<SealingRecipient> recipients() {
        List<SealingRecipient> known = recipients;
        if (known == null) {
            known = keys.keySet().stream().map(this::recipient).toList();
            recipients = known;
        }
        return known;
    }

    /** The public key is the product of the private key and the base point, whose u is 9 (RFC 7748, section 6.1). */
    private SealingRecipient recipient(String keyId) {
        try {
            var basePoint = new XECPublicKeySpec(NamedParameterSpec.X25519, BigInteger.valueOf(9));
            PublicKey base = KeyFactory.getInstance("X25519").generatePublic(basePoint);
            KeyAgreement agreement = KeyAgreement.getInstance("X25519");
            agreement.init(privateKey(keyId).orElseThrow());
            agreement.doPhase(base, /* lastPhase= */ true);
            // The X.509 encoding ends with the point.
            byte[] encoded = base.getEncoded();
            System.arraycopy(agreement.generateSecret(), 0, encoded, encoded.length - KEY_BYTES, KEY_BYTES);
            return new SealingRecipient(keyId, Base64.getEncoder().encodeToString(encoded));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has X25519", e);
        }
    }

    /** Derives the X25519 key that opens carried secrets; empty if the sealing key is not here. */
    public Optional<PrivateKey> privateKey(String keyId) {
        SecretKeySpec key = keys.get(keyId);
        if (key == null) {
            return Optional.empty();
        }
        var scalar =
                new XECPrivateKeySpec(NamedParameterSpec.X25519, derive(key.getEncoded(), "headgate carried files"));
        try {
            return Optional.of(KeyFactory.getInstance("X25519").generatePrivate(scalar));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has X25519", e);
        }
    }

    /** Encrypts a secret so that it can be unsealed only with the same {@code context}. */
    public Sealed seal(String keyId, Secret secret, String context) {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        try {
            Cipher cipher = cipher(Cipher.ENCRYPT_MODE, Objects.requireNonNull(keys.get(keyId)), nonce, context);
            byte[] encrypted = cipher.doFinal(secret.pem().getBytes(UTF_8));
            ByteBuffer data = ByteBuffer.allocate(NONCE_BYTES + encrypted.length);
            return new Sealed(
                    keyId,
                    Base64.getEncoder()
                            .encodeToString(data.put(nonce).put(encrypted).array()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES-GCM", e);
        }
    }

    /** Decrypts a secret; empty if its key is not here, or if the data or the context differs from what was sealed. */
    public Optional<Secret> unseal(Sealed sealed, String context) {
        SecretKeySpec key = keys.get(sealed.keyId());
        try {
            byte[] data = Base64.getDecoder().decode(sealed.data());
            if (key == null || data.length < NONCE_BYTES + TAG_BYTES) {
                return Optional.empty();
            }
            Cipher cipher = cipher(Cipher.DECRYPT_MODE, key, data, context);
            byte[] pem = cipher.doFinal(data, NONCE_BYTES, data.length - NONCE_BYTES);
            return Optional.of(new Secret(new String(pem, UTF_8)));
        } catch (AEADBadTagException | IllegalArgumentException _) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has AES-GCM", e);
        }
    }

    private static Cipher cipher(int mode, SecretKeySpec key, byte[] startsWithNonce, String context)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, startsWithNonce, 0, NONCE_BYTES));
        cipher.updateAAD(context.getBytes(UTF_8));
        return cipher;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SealingKeys that && file.equals(that.file) && ids().equals(that.ids());
    }

    @Override
    public int hashCode() {
        return Objects.hash(file, ids());
    }

    @Override
    public String toString() {
        return "SealingKeys" + ids();
    }
}
