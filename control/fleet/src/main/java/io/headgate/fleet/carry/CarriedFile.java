package io.headgate.fleet.carry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.Attempt;
import io.headgate.base.Json;
import io.headgate.base.Sha256;
import io.headgate.configuration.file.FileUse;
import io.headgate.pki.SealedBox;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * A carried file as the store has it, in JSON. Immutable.
 *
 * @param format {@link #FORMAT}
 * @param size the length in bytes; of a secret, with its padding
 * @param fingerprint the SHA-256 hash in hexadecimal; of a secret, an HMAC with a key that the store does not have
 * @param includes the names of the files that this zone file includes
 * @param uses the names of the {@link FileUse}s that a secret may be put to, sorted; otherwise empty
 * @param keyId the sealing key of a secret; null if the file is none
 * @param data in base64: the content in zlib format, or a {@link SealedBox} of a secret's length, content and padding
 */
public record CarriedFile(
        int format,
        int size,
        String fingerprint,
        List<String> includes,
        List<String> uses,
        @Nullable String keyId,
        String data) {
    private static final int FORMAT = 1;

    /** Hides the length of a password. */
    private static final int PADDING_BYTES = 256;

    private static final int SHOWN_HASH_CHARS = 12;

    public CarriedFile {
        if (format != FORMAT || size < 0 || size > CarryLimits.MAX_FILE_BYTES) {
            throw new IllegalArgumentException("format " + format + ", size " + size);
        }
        Objects.requireNonNull(fingerprint, "fingerprint");
        Objects.requireNonNull(data, "data");
        includes = List.copyOf(includes);
        uses = List.copyOf(uses);
    }

    /** Packs a file that is no secret. */
    static CarriedFile plain(byte[] content, List<String> includes) {
        try (var packed = new DeflaterInputStream(new ByteArrayInputStream(content))) {
            String data = Base64.getEncoder().encodeToString(packed.readAllBytes());
            return new CarriedFile(FORMAT, content.length, hash(content), includes, List.of(), /* keyId= */ null, data);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Seals a secret. It is not compressed, because its size would then depend on its content. */
    static CarriedFile sealed(
            String name, byte[] content, List<String> uses, SealingRecipient recipient, byte[] fingerprintKey) {
        int size = Math.ceilDiv(Integer.BYTES + content.length, PADDING_BYTES) * PADDING_BYTES;
        byte[] padded =
                ByteBuffer.allocate(size).putInt(content.length).put(content).array();
        String context = context(name, uses);
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(fingerprintKey, "HmacSHA256"));
            mac.update(context.getBytes(UTF_8));
            String fingerprint = HexFormat.of().formatHex(mac.doFinal(content));
            String data = SealedBox.seal(recipient.decode(), padded, context);
            return new CarriedFile(FORMAT, size, fingerprint, List.of(), uses, recipient.keyId(), data);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalStateException("the nodes report an invalid public key for " + recipient.keyId(), e);
        }
    }

    private static String context(String name, List<String> uses) {
        return Json.line(List.of("headgate carried file", name, uses));
    }

    static String hash(byte[] content) {
        return HexFormat.of().formatHex(Sha256.of(content));
    }

    /** Parses {@link #text}; empty if the text is damaged or has a later format. */
    public static Optional<CarriedFile> parse(String text) {
        return Attempt.at(() -> Json.read(text.getBytes(UTF_8), CarriedFile.class))
                        instanceof Attempt.Made<CarriedFile>(var file)
                ? Optional.ofNullable(file)
                : Optional.empty();
    }

    /** Returns what may be shown of a stored file, as a plain value: no content, and nothing derived from a secret. */
    public static Map<String, Object> summary(String text) {
        Map<String, Object> summary = new LinkedHashMap<>();
        CarriedFile file = parse(text).orElse(null);
        if (file == null) {
            summary.put("damaged", true);
        } else if (file.keyId == null) {
            summary.put("bytes", file.size);
            summary.put("sha256", file.fingerprint.substring(0, Math.min(file.fingerprint.length(), SHOWN_HASH_CHARS)));
        } else {
            summary.put("secret", true);
            summary.put("uses", file.uses);
            summary.put("sealing-key", file.keyId);
        }
        return summary;
    }

    public String text() {
        return Json.line(this);
    }

    /** Returns the size in the store, without the overhead of base64. */
    public int packedBytes() {
        return data.length() / 4 * 3;
    }

    /** Returns whether both have the same content, uses and key. Two sealings of one secret differ in their data. */
    public boolean isLike(CarriedFile other) {
        return fingerprint.equals(other.fingerprint)
                && includes.equals(other.includes)
                && uses.equals(other.uses)
                && Objects.equals(keyId, other.keyId);
    }

    /** Returns why this file may not be put to a use; empty if it may. */
    Optional<String> objection(String name, FileUse use) {
        if (use.isNodeLocal()) {
            return Optional.of(name + " is a carried file, so it cannot be a " + use.name()
                    + ". Install that on each node, under another name.");
        }
        if (keyId == null) {
            return use.isSecret()
                    ? Optional.of(name + " is carried without encryption, so it cannot be a secret. Apply this object"
                            + " with --carry, and with a file of its own.")
                    : Optional.empty();
        }
        if (use.equals(FileUse.CONTENT)) {
            return Optional.of(name + " is a carried secret, which is never served or quoted. Name another file.");
        }
        return uses.contains(use.name())
                ? Optional.empty()
                : Optional.of(name + " is a secret that was carried for another use (" + String.join(", ", uses)
                        + "). Apply all objects that name it with --carry, or name another file.");
    }

    /** Returns the content of a file that is no secret. */
    byte[] inflate() throws IOException {
        try (var content = new InflaterInputStream(
                new ByteArrayInputStream(Base64.getDecoder().decode(data)))) {
            byte[] bytes = content.readNBytes(size);
            if (!hash(bytes).equals(fingerprint)) {
                throw new IOException("its checksum is wrong");
            }
            return bytes;
        }
    }

    /** Returns the content of a secret, or throws if its name or its uses differ from those that were sealed. */
    byte[] open(String name, PrivateKey key) throws GeneralSecurityException {
        byte[] padded = SealedBox.open(key, data, context(name, uses));
        int length =
                padded.length < Integer.BYTES ? -1 : ByteBuffer.wrap(padded).getInt();
        if (padded.length != size || length < 0 || length > size - Integer.BYTES) {
            throw new GeneralSecurityException("wrong length");
        }
        return Arrays.copyOfRange(padded, Integer.BYTES, Integer.BYTES + length);
    }

    @Override
    public String toString() {
        return keyId == null ? "CarriedFile[" + size + " bytes]" : "CarriedFile[secret]";
    }
}
