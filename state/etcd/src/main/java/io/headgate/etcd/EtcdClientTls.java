package io.headgate.etcd;

import io.grpc.netty.GrpcSslContexts;
import io.headgate.pki.Authorities;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.Renewed;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Files in PEM of a client that speaks TLS.
 *
 * @param authority who has to have signed the server's certificate; null, or {@link Authorities#SYSTEM}, for those that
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
            throw new IllegalArgumentException("key " + key + " (expected: a certificate with it)");
        }
    }

    private Path trusted() {
        return authority == null ? Authorities.SYSTEM : authority;
    }

    /** What new connections are to speak as long as the files do not change. */
    SslContext context() throws IOException {
        SslContextBuilder builder = GrpcSslContexts.forClient()
                .trustManager(Authorities.read(trusted()).certificates());
        if (certificate != null) {
            builder.keyManager(CertifiedKey.read(certificate, key));
        }
        return builder.build();
    }

    /**
     * What new connections are to speak, whatever becomes of the files. To be closed when there are no more of them.
     */
    Renewed<SslContext> renewed() throws IOException {
        return Renewed.of(Arrays.asList(Authorities.file(trusted()), certificate, key), this::context);
    }
}
