package io.headgate.tracing.settings;

import io.headgate.pki.CertifiedKey;
import io.headgate.pki.TrustedCas;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The source of the certificates for connections to a collector. */
public sealed interface CollectorTls {
    /**
     * Reads the certificates, if they are in files.
     *
     * @throws IOException naming the file that is unusable
     */
    Loaded load() throws IOException;

    /** Returns the files that {@link #load} reads. */
    List<Path> files();

    /**
     * Certificates in memory, as the configuration provides them.
     *
     * @param authorities empty for the system's trust store, except in the result of {@link #load}
     */
    record Loaded(
            List<X509Certificate> authorities, @Nullable CertifiedKey clientKey) implements CollectorTls {
        @Override
        public Loaded load() throws IOException {
            return authorities.isEmpty()
                    ? new Loaded(TrustedCas.read(TrustedCas.SYSTEM).certificates(), clientKey)
                    : this;
        }

        @Override
        public List<Path> files() {
            return authorities.isEmpty() ? TrustedCas.systemFiles() : List.of();
        }
    }

    /**
     * The files that the environment names.
     *
     * @param authority a file, or {@link TrustedCas#SYSTEM}
     * @param key null if it is in the file of {@code certificate}
     */
    record InFiles(
            Path authority,
            @Nullable Path certificate,
            @Nullable Path key) implements CollectorTls {
        @Override
        public Loaded load() throws IOException {
            return new Loaded(
                    TrustedCas.read(authority).certificates(),
                    certificate == null ? null : CertifiedKey.read(certificate, key));
        }

        @Override
        public List<Path> files() {
            List<Path> files = new ArrayList<>(
                    authority.equals(TrustedCas.SYSTEM) ? TrustedCas.systemFiles() : List.of(authority));
            Stream.ofNullable(certificate).forEach(files::add);
            Stream.ofNullable(key).forEach(files::add);
            return files;
        }
    }
}
