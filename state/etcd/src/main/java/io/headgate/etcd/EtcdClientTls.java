package io.headgate.etcd;

import io.grpc.netty.GrpcSslContexts;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.FileReloader;
import io.headgate.pki.TrustedCas;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files that an etcd client uses for TLS.
 *
 * @param authority who has to have signed the server's certificate; null, or {@link TrustedCas#SYSTEM}, for those that
 *     the machine trusts
 * @param certificate what the client shows; null for nothing
 * @param key the certificate's private key; null if it stands in the same file, or there is no certificate
 */
public record EtcdClientTls(
        @Nullable Path authority,
        @Nullable Path certificate,
        @Nullable Path key) {

    public EtcdClientTls {
        if (certificate == null && key != null) {
            throw new IllegalArgumentException("key " + key + " was given without a certificate");
        }
    }

    private Path trusted() {
        return authority == null ? TrustedCas.SYSTEM : authority;
    }

    /** What new connections are to speak as long as the files do not change. */
    SslContext context() throws IOException {
        SslContextBuilder builder = GrpcSslContexts.forClient()
                .trustManager(TrustedCas.read(trusted()).certificates());
        if (certificate != null) {
            builder.keyManager(CertifiedKey.read(certificate, key));
        }
        return builder.build();
    }

    /**
     * What new connections are to speak, whatever becomes of the files. To be closed when there are no more of them.
     */
    FileReloader<SslContext> renewed() throws IOException {
        return FileReloader.of(Arrays.asList(TrustedCas.file(trusted()), certificate, key), this::context);
    }
}
