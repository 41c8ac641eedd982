package io.headgate.etcd;

import io.grpc.netty.GrpcSslContexts;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.FileReloader;
import io.headgate.pki.TrustedCas;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files that an etcd server uses for TLS. They are reloaded when they change.
 *
 * @param certificate the server's, with those between it and the authority
 * @param key its private key; may be the same file
 * @param clientAuthority whose certificates clients have to show; null if anybody may connect
 */
public record EtcdServerTls(
        Path certificate, Path key, @Nullable Path clientAuthority) {

    /**
     * What new connections are to speak. To be closed by who serves them.
     *
     * @throws IOException naming the file that cannot be used
     */
    FileReloader<SslContext> renewed(ClientAuth clientAuth) throws IOException {
        Path trusted = clientAuthority == null ? null : TrustedCas.file(clientAuthority);
        return FileReloader.of(Arrays.asList(certificate, key, trusted), () -> context(clientAuth));
    }

    /**
     * Offers HTTP/1.1 too, after HTTP/2: gRPC clients speak the one, an operator may ask for the other. What it is in
     * the end the {@link GrpcProtocolDetector} say.
     */
    private SslContext context(ClientAuth clientAuth) throws IOException {
        SslContextBuilder builder = GrpcSslContexts.configure(
                        SslContextBuilder.forServer(CertifiedKey.read(certificate, key)))
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        ApplicationProtocolNames.HTTP_2,
                        ApplicationProtocolNames.HTTP_1_1));
        if (clientAuthority != null) {
            builder.trustManager(TrustedCas.read(clientAuthority).certificates())
                    .clientAuth(clientAuth);
        }
        return builder.build();
    }
}
