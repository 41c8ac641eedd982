package io.headgate.apiclient;

import io.headgate.pki.CertifiedKey;
import io.headgate.pki.FileReloader;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.TrustedCas;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of a {@link JsonApiClient}: the trusted CAs and the client certificate. Files are read only for
 * HTTPS, so a machine without CA certificates can still query an {@code http:} server.
 *
 * @param files lists the files that {@code context} reads; the context is rebuilt when one of them changes
 */
public record RemoteApiTls(FileReloader.Loader<List<Path>> files, FileReloader.Loader<SSLContext> context) {
    /** Trusts the machine's CAs, and presents no client certificate. */
    public static RemoteApiTls ofMachine() {
        return ofFiles(TrustedCas.SYSTEM, /* certificate= */ null, /* key= */ null);
    }

    /**
     * Reads the settings from PEM files.
     *
     * @param authority the CAs that may sign the server's certificate; {@link TrustedCas#SYSTEM} for the machine's
     * @param certificate the client certificate; null for none
     * @param key null if the key is in the certificate's file, or there is no certificate
     */
    public static RemoteApiTls ofFiles(Path authority, @Nullable Path certificate, @Nullable Path key) {
        return new RemoteApiTls(
                () -> files(authority, certificate, key),
                () -> JdkClientTls.context(
                        TrustedCas.read(authority), certificate == null ? null : CertifiedKey.read(certificate, key)));
    }

    private static List<Path> files(Path authority, @Nullable Path certificate, @Nullable Path key) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path file : Arrays.asList(TrustedCas.file(authority), certificate, key)) {
            if (file != null) {
                files.add(file);
            }
        }
        return files;
    }
}
