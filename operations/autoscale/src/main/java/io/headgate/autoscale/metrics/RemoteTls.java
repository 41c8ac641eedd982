package io.headgate.autoscale.metrics;

import io.headgate.pki.Authorities;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.ClientTls;
import io.headgate.pki.Renewed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * By what a {@link RemoteApi} is known, and what it is shown. Files are looked for only where TLS is spoken: a machine
 * without authorities can ask a server at {@code http:}.
 *
 * @param files names those that {@code making} reads: when they change it is made anew
 */
public record RemoteTls(Renewed.Making<List<Path>> files, Renewed.Making<SSLContext> making) {
    /** Whoever the machine trusts. Nothing is shown. */
    public static RemoteTls ofMachine() {
        return ofFiles(Authorities.SYSTEM, /* certificate= */ null, /* key= */ null);
    }

    /**
     * Of files in PEM.
     *
     * @param authority signed the server's certificate; {@link Authorities#SYSTEM}: one that the machine trusts did
     * @param certificate null: nothing is shown
     * @param key null if it stands beside the certificate, or there is none
     */
    public static RemoteTls ofFiles(Path authority, @Nullable Path certificate, @Nullable Path key) {
        return new RemoteTls(
                () -> files(authority, certificate, key),
                () -> ClientTls.context(
                        Authorities.read(authority), certificate == null ? null : CertifiedKey.read(certificate, key)));
    }

    private static List<Path> files(Path authority, @Nullable Path certificate, @Nullable Path key) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path file : Arrays.asList(Authorities.file(authority), certificate, key)) {
            if (file != null) {
                files.add(file);
            }
        }
        return files;
    }
}
