package io.headgate.pki;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.ErrorText;
import io.headgate.base.SecretText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads a key and its chain from a PKCS #12 archive (RFC 7292), also known as PFX. */
final class Pkcs12File {
    /** The INTEGER with which an archive starts: its version, 3. A certificate starts with a SEQUENCE instead. */
    private static final String VERSION = "\2\1\3";

    private static final char SEQUENCE = 0x30;
    private static final int LONG_LENGTH = 0x80;

    // Bits of the key usage (RFC 5280, section 4.2.1.3).
    private static final int DIGITAL_SIGNATURE = 0;
    private static final int KEY_CERT_SIGN = 5;

    private Pkcs12File() {}

    /** Returns whether a file's bytes begin like an archive, whose length may be indefinite. */
    static boolean isArchive(String bytes) {
        if (bytes.length() < 2 || bytes.charAt(0) != SEQUENCE) {
            return false;
        }
        int length = bytes.charAt(1);
        return bytes.startsWith(VERSION, 2 + Math.max(0, length - LONG_LENGTH));
    }

    /**
     * Decrypts an archive.
     *
     * @param passwordFile has the password in its first line; null for an empty password
     */
    static CertifiedKey open(PemFile archive, @Nullable PemFile passwordFile) throws IOException {
        char[] password = passwordFile == null ? new char[0] : password(passwordFile);
        List<CertifiedKey> keys;
        try {
            keys = keys(archive, password);
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            throw new IOException(archive.path() + problem(e, passwordFile), e);
        }
        if (keys.size() != 1) {
            throw new IOException(archive.path() + " contains " + keys.size() + " encrypted private keys with a"
                    + " certificate (expected: one). Export it with its key, or convert it with: openssl pkcs12 -in "
                    + archive.path() + " -noenc -out FILE");
        }
        // Keeps a configuration from presenting the key of the store's CA, whose archive has a known password.
        boolean[] usage = keys.getFirst().leaf().getKeyUsage();
        if (usage != null && usage[KEY_CERT_SIGN] && !usage[DIGITAL_SIGNATURE]) {
            throw new IOException(archive.path() + " contains the key of a CA (expected: that of a server or client)");
        }
        return keys.getFirst();
    }

    private static List<CertifiedKey> keys(PemFile archive, char[] password)
            throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        byte[] bytes = archive.text().getBytes(ISO_8859_1);
        store.load(new ByteArrayInputStream(bytes), password);
        List<X509Certificate> all = allCertificates(bytes, password);
        List<CertifiedKey> keys = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            Certificate[] chain = store.getCertificateChain(alias);
            if (chain != null && store.getKey(alias, password) instanceof PrivateKey key) {
                // The path comes first, because an archive may have any order.
                Set<X509Certificate> certificates = new LinkedHashSet<>();
                for (Certificate certificate : chain) {
                    certificates.add((X509Certificate) certificate);
                }
                certificates.addAll(all);
                keys.add(CertifiedKey.of(key, List.copyOf(certificates)));
            }
        }
        return keys;
    }

    /** Returns none for an archive that is not in DER, of which only the key store's path is served. */
    private static List<X509Certificate> allCertificates(byte[] archive, char[] password) {
        try {
            return Pkcs12Certificates.read(archive, password);
        } catch (IOException | GeneralSecurityException | RuntimeException _) {
            return List.of();
        }
    }

    private static String problem(Exception failure, @Nullable PemFile passwordFile) {
        if (!(failure instanceof UnrecoverableKeyException
                || failure.getCause() instanceof UnrecoverableKeyException)) {
            String reason = failure.getMessage() == null ? "it is truncated or damaged" : ErrorText.of(failure);
            return " cannot be read as a PKCS #12 archive: " + reason;
        }
        if (passwordFile == null) {
            return " is a PKCS #12 archive with a password. Write the password to a file, and configure that"
                    + " as the key.";
        }
        // The JDK's RC2 and 3DES use seven bits of each byte of the password.
        boolean isAscii = new String(password(passwordFile)).chars().allMatch(c -> c < 0x80);
        return " is a PKCS #12 archive whose password is not the first line of " + passwordFile.path()
                + (isAscii ? "" : ", or it has legacy encryption, which can be read only with an ASCII password");
    }

    /** {@link PemFile} has decoded UTF-16, and left anything else as bytes, which are probably UTF-8. */
    private static char[] password(PemFile file) {
        String line = file.text().lines().findFirst().orElse("");
        byte[] bytes = line.getBytes(ISO_8859_1);
        String decoded = new String(bytes, UTF_8);
        boolean isUtf8 = new String(decoded.getBytes(UTF_8), ISO_8859_1).equals(line);
        String password = isUtf8 ? decoded : line;
        return SecretText.withoutByteOrderMark(password).toCharArray();
    }
}
