package io.headgate.delivery.send;

import io.headgate.base.ErrorText;
import io.headgate.pki.PemFile;
import io.headgate.pki.TrustedCas;
import io.headgate.proxy.tls.TlsLibrary;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The TLS client configuration for subscribers' URLs. Immutable. */
sealed interface SubscriberTls {
    /** A context that trusts the CAs in {@code files}. */
    record Loaded(List<PemFile> files, SslContext context) implements SubscriberTls {
        /** Keeps a subscriber that has stopped reading from holding a connection that is being closed. */
        private static final long CLOSE_NOTIFY_MILLIS = 100;

        /** Creates a handler that sends the URL's host by SNI, and verifies the certificate for it on a thread. */
        SslHandler newHandler(ByteBufAllocator allocator, SubscriberUrl url, Executor threads) {
            SslHandler handler = context.newHandler(allocator, url.host(), url.port(), threads);
            // The attempt's deadline applies.
            handler.setHandshakeTimeoutMillis(0);
            handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
            return handler;
        }
    }

    /** The CAs cannot be read, so that every attempt over TLS fails. */
    record Unavailable(String reason) implements SubscriberTls {}

    /** Reads the system's CAs and those in {@code trust}. Returns {@code previous} if they have not changed. */
    static SubscriberTls load(@Nullable Path trust, @Nullable SubscriberTls previous) {
        try {
            List<PemFile> files = read(trust);
            if (previous instanceof Loaded loaded && loaded.files().equals(files)) {
                return previous;
            }
            List<X509Certificate> authorities = new ArrayList<>();
            for (PemFile file : files) {
                authorities.addAll(file.certificates());
            }
            SslContext context = SslContextBuilder.forClient()
                    .sslProvider(TlsLibrary.provider())
                    .protocols("TLSv1.3", "TLSv1.2")
                    .endpointIdentificationAlgorithm("HTTPS")
                    .trustManager(authorities)
                    .build();
            return new Loaded(files, context);
        } catch (IOException e) {
            return new Unavailable("cannot load the trusted CAs: " + ErrorText.of(e));
        }
    }

    private static List<PemFile> read(@Nullable Path trust) throws IOException {
        if (trust == null) {
            return List.of(TrustedCas.read(TrustedCas.SYSTEM));
        }
        PemFile configured = TrustedCas.read(trust);
        try {
            return List.of(configured, TrustedCas.read(TrustedCas.SYSTEM));
        } catch (IOException _) {
            // A machine that delivers only within its company needs no public CAs.
            return List.of(configured);
        }
    }
}
