package io.headgate.proxy.tls;

import io.headgate.proxy.io.IoTransport;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * The library that speaks TLS: BoringSSL where there is one for this machine, else Java's own. To load and try it is a
 * good part of a start, so whoever reads a certificate says so, and it is loaded while the rest is read. Any thread.
 */
public final class TlsLibrary {
    private static final AtomicBoolean IS_EXPECTED = new AtomicBoolean();

    /** Loaded once, by who comes first; others wait. */
    private static final class Loaded {
        static final SslProvider PROVIDER = OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
    }

    private TlsLibrary() {}

    /** TLS will be spoken soon. Returns at once. */
    public static void expect() {
        if (!IS_EXPECTED.getAndSet(true)) {
            Thread.ofPlatform().daemon().name("headgate-tls").start(TlsLibrary::load);
        }
    }

    private static void load() {
        try {
            // Netty asks Java's own TLS what it can, for half of the time. That need not wait for the event loops.
            SSLContext own = SSLContext.getInstance("TLS");
            own.init(/* km= */ null, new TrustManager[0], /* random= */ null);
            var _ = own.getDefaultSSLParameters();
        } catch (GeneralSecurityException _) {
            // Whoever needs TLS is told.
        }
        provider();
    }

    public static SslProvider provider() {
        synchronized (IoTransport.BEGINNING) {
            return Loaded.PROVIDER;
        }
    }
}
