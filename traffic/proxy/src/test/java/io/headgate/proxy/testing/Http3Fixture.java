package io.headgate.proxy.testing;

import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.proxy.stats.ConnectionActivity;
import io.headgate.proxy.tls.ServerTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The configuration and the checks that tests of HTTP/3 share. */
public final class Http3Fixture {
    public static final int STREAMS = 100;

    private static final CertifiedKey KEY = selfSigned(StreamClient.HOST);

    private Http3Fixture() {}

    public static CertifiedKey selfSigned(String name) {
        try {
            return CertificateIssuer.selfSigned(name, List.of(name), Instant.now(), Duration.ofDays(1));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a listener for all three versions of HTTP, with a certificate for {@link StreamClient#HOST}. */
    public static SnapshotBuilder https(InetSocketAddress... endpoints) throws IOException {
        SnapshotBuilder builder = new SnapshotBuilder()
                .tls(ServerTls.of(List.of(KEY), ServerTls.MinVersion.TLS_1_2, /* http2= */ true, /* before= */ null))
                .http3(STREAMS);
        for (InetSocketAddress endpoint : endpoints) {
            builder.endpoint(endpoint, /* draining= */ false);
        }
        return builder;
    }

    public static InetSocketAddress quicAddress(RunningProxy proxy) {
        return proxy.proxy().localAddress(SnapshotBuilder.QUIC_LISTENER);
    }

    /** Waits until the proxy has that many requests in flight. */
    public static void awaitStreams(RunningProxy proxy, int count) {
        RunningProxy.await(count + " open streams", () -> {
            ConnectionActivity activity = proxy.proxy().connectionActivity();
            return activity.reading + activity.writing == count;
        });
    }
}
