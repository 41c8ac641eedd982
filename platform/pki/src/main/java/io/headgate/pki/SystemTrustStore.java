package io.headgate.pki;

import io.headgate.base.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Locates the operating system's trusted CA certificates, including those added by administrators. The Java runtime has
 * its own list, {@code cacerts}, but a bundled runtime's list is as old as the package.
 *
 * @param files the first that exists counts; empty where there is a key store
 * @param keyStore the type of Java's view of the system's store; null where there are files
 */
record SystemTrustStore(List<Path> files, @Nullable String keyStore) {
    /** By the package ca-certificates, or whatever a distribution calls it. */
    private static final List<Path> USUAL = List.of(
            Path.of("/etc/ssl/certs/ca-certificates.crt"), // Debian, Ubuntu, Arch, Gentoo
            Path.of("/etc/pki/tls/certs/ca-bundle.crt"), // Fedora, Red Hat
            Path.of("/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem"), // Red Hat, without the older name
            Path.of("/etc/ssl/ca-bundle.pem"), // SUSE
            Path.of("/etc/ssl/cert.pem")); // Alpine

    SystemTrustStore {
        files = List.copyOf(files);
    }

    /**
     * Those of a machine.
     *
     * @param environment by {@code SSL_CERT_FILE}, as with OpenSSL and Go, somebody may name another file
     * @param system as Java calls it
     */
    static SystemTrustStore of(Map<String, String> environment, String system) {
        String named = environment.getOrDefault("SSL_CERT_FILE", "");
        if (!named.isEmpty()) {
            return new SystemTrustStore(List.of(Path.of(named)), /* keyStore= */ null);
        }
        if (system.startsWith("Mac")) {
            return new SystemTrustStore(List.of(), "KeychainStore-ROOT");
        }
        return system.startsWith("Windows")
                ? new SystemTrustStore(List.of(), "Windows-ROOT")
                : new SystemTrustStore(USUAL, /* keyStore= */ null);
    }

    /** The file that they are in; null if they are in a key store. */
    @Nullable
    Path file() throws IOException {
        return keyStore == null ? first() : null;
    }

    private Path first() throws IOException {
        for (Path file : files) {
            if (Files.exists(file)) {
                return file;
            }
        }
        throw new IOException("no system CA certificates found in "
                + files.stream().map(Path::toString).collect(Collectors.joining(", "))
                + ". Install the package ca-certificates, set SSL_CERT_FILE, or name a PEM file instead of system.");
    }

    PemFile read() throws IOException {
        if (keyStore == null) {
            return PemFile.read(first());
        }
        try {
            KeyStore store = KeyStore.getInstance(keyStore);
            store.load(null, null);
            return ofStore(keyStore, store);
        } catch (GeneralSecurityException e) {
            throw new IOException(
                    "cannot read the system's CA certificates from " + keyStore + ": " + ErrorText.of(e), e);
        }
    }

    /** The certificates of a key store, as if they were in a file of this name. */
    static PemFile ofStore(String name, KeyStore store) throws GeneralSecurityException {
        var text = new StringBuilder();
        for (String alias : Collections.list(store.aliases())) {
            if (store.isCertificateEntry(alias)) {
                text.append("-----BEGIN CERTIFICATE-----\n")
                        .append(Base64.getMimeEncoder()
                                .encodeToString(store.getCertificate(alias).getEncoded()))
                        .append("\n-----END CERTIFICATE-----\n");
            }
        }
        return new PemFile(Path.of(name), text.toString());
    }
}
