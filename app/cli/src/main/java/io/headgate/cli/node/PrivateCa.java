package io.headgate.cli.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.headgate.base.PrivateFiles;
import io.headgate.configuration.read.AddressReader;
import io.headgate.configuration.tls.ClientAuthReader;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A private CA that signs the certificates with which nodes and store members authenticate one another.
 *
 * @param folder the directory with the public certificate, {@code ca.pem}, and the private key, {@code authority.p12},
 *     which must not be shared
 */
public record PrivateCa(Path folder) {
    private static final String ALIAS = "authority";
    /** Not a secret: only the key store's file permissions protect the key. */
    private static final char[] PASSWORD = "not a secret".toCharArray();

    private static final int DAYS = 3650;
    private static final int MAX_NAME = 63;
    private static final Pattern HOST = Pattern.compile("(\\*\\.)?[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*");

    Path certificate() {
        return folder.resolve("ca.pem");
    }

    private Path keys() {
        return folder.resolve("authority.p12");
    }

    /**
     * Makes it.
     *
     * @throws IOException if there is one already, or the folder cannot be written
     */
    void create() throws IOException, GeneralSecurityException {
        if (Files.exists(keys()) || Files.exists(certificate())) {
            throw new IOException(folder + " already contains a CA. Use another directory.");
        }
        CertificateIssuer made =
                CertificateIssuer.create(ClientAuthReader.STORE_CA_NAME, Instant.now(), Duration.ofDays(DAYS));
        PrivateFiles.replace(keys(), packed(made.own()));
        Files.writeString(certificate(), made.own().certificatesPem());
    }

    private static byte[] packed(CertifiedKey own) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry(ALIAS, own.privateKey(), PASSWORD, new Certificate[] {own.leaf()});
        var packed = new ByteArrayOutputStream();
        store.store(packed, PASSWORD);
        return packed.toByteArray();
    }

    /** Opens the CA with its key. */
    public CertificateIssuer issuer() throws IOException, GeneralSecurityException {
        if (!Files.exists(keys())) {
            throw new IOException(keys() + " does not exist (expected: a directory that headgate certs init created)");
        }
        KeyStore store = KeyStore.getInstance(keys().toFile(), PASSWORD);
        return CertificateIssuer.of(CertifiedKey.of(
                (PrivateKey) store.getKey(ALIAS, PASSWORD), List.of((X509Certificate) store.getCertificate(ALIAS))));
    }

    /**
     * Writes {@code NAME.pem}, a certificate for servers and clients, and {@code NAME.key} into the folder, in place of
     * those that are there.
     *
     * @param names DNS names and IP addresses that it is for; at least one
     * @throws IOException if there is no authority
     */
    void issue(String name, List<String> names, int days) throws IOException, GeneralSecurityException {
        if (!TextRule.NAME.accepts(name) || name.length() > MAX_NAME) {
            throw new IOException("name " + name + " (expected: " + TextRule.NAME.expected() + ")");
        }
        // Some file systems know no case.
        if (certificate().getFileName().toString().equalsIgnoreCase(name + ".pem")) {
            throw new IOException(
                    "name " + name + ": " + certificate() + " is the CA's own certificate. Choose another name.");
        }
        for (String host : names) {
            if (AddressReader.unbracketed(host) == null && !HOST.matcher(host).matches()) {
                throw new IOException(host + " (expected: a DNS name or an IP address)");
            }
        }
        if (!Files.exists(keys())) {
            throw new IOException(keys() + " does not exist. Create the CA with headgate certs init first.");
        }
        CertifiedKey made = issuer().issue(name, names, Instant.now(), Duration.ofDays(days));
        PrivateFiles.replace(folder.resolve(name + ".key"), made.keyPem().getBytes(US_ASCII));
        Files.writeString(folder.resolve(name + ".pem"), made.certificatesPem());
    }
}
