package io.headgate.probe;

import io.headgate.pki.JdkClientTls;
import io.headgate.pki.TrustedCas;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Lazily loads the CAs that a probe trusts, when it first uses TLS. Guarded by this object's lock. */
final class ProbeTrust {
    private final Path authority;
    private @Nullable SSLContext context;

    ProbeTrust(Path authority) {
        this.authority = authority;
    }

    synchronized SSLContext context() throws IOException {
        SSLContext made = context;
        if (made == null) {
            made = JdkClientTls.context(TrustedCas.read(authority), /* shown= */ null);
            context = made;
        }
        return made;
    }
}
