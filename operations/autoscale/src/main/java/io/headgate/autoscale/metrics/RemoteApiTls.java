package io.headgate.autoscale.metrics;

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
 * @param files names those that {@code making} reads: when they change it is made anew
 */
public record RemoteApiTls(FileReloader.Loader<List<Path>> files, FileReloader.Loader<SSLContext> making) {
    /** Whoever the machine trusts. Nothing is shown. */
    public static RemoteApiTls ofMachine() {
        return ofFiles(TrustedCas.SYSTEM, /* certificate= */ null, /* key= */ null);
    }

    /**
     * Of files in PEM.
     *
     * @param authority signed the server's certificate; {@link TrustedCas#SYSTEM}: one that the machine trusts did
     * @param certificate null: nothing is shown
     * @param key null if it stands beside the certificate, or there is none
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
