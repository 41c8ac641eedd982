package io.headgate.probe;

import io.headgate.pki.Authorities;
import io.headgate.pki.ClientTls;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Whom a client trusts, read when it first speaks TLS. Guarded by itself. */
final class Trust {
    private final Path authority;
    private @Nullable SSLContext context;

    Trust(Path authority) {
        this.authority = authority;
    }

    synchronized SSLContext context() throws IOException {
        SSLContext made = context;
        if (made == null) {
            made = ClientTls.context(Authorities.read(authority), /* shown= */ null);
            context = made;
        }
        return made;
    }
}
