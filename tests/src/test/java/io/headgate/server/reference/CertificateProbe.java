package io.headgate.server.reference;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Records the certificates that every node and clone presents, whether or not DNS sends clients there. Each probe is a
 * new handshake, because a resumed session shows no certificate. The log is guarded by this.
 */
final class CertificateProbe {
    private static final int TIMEOUT_MILLIS = 2_000;

    private final List<ServedCertificate> log = new ArrayList<>();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(6);
    private final X509Certificate root;

    CertificateProbe(Path rootFile) throws IOException, CertificateException {
        try (InputStream pem = Files.newInputStream(rootFile)) {
            root = (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
        }
    }

    X509Certificate root() {
        return root;
    }

    /** Starts to request a host's certificate from each machine once a second. */
    void start(String host) throws GeneralSecurityException {
        for (String site : ReferenceDeployment.SITES) {
            start(ReferenceDeployment.node(site), ReferenceDeployment.nodeAddress(site), host);
            start(site + "-clone", ReferenceDeployment.cloneAddress(site), host);
        }
    }

    private void start(String machine, String address, String host) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {new Recorder(machine, host)}, null);
        threads.scheduleWithFixedDelay(() -> probe(context, address, host), 0, 1, TimeUnit.SECONDS);
    }

    private static void probe(SSLContext context, String address, String host) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, 443), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            ((SSLSocket) context.getSocketFactory().createSocket(socket, host, 443, /* autoClose= */ true))
                    .startHandshake();
        } catch (IOException _) {
            // The recorder has ended the handshake, or the machine does not serve.
        }
    }

    /** Returns when the probes in flight have ended. */
    void stop() {
        threads.close();
    }

    synchronized List<ServedCertificate> log() {
        return List.copyOf(log);
    }

    private synchronized void add(ServedCertificate served) {
        log.add(served);
    }

    /** Records a server's chain, and then rejects it, so that no session is established. */
    private final class Recorder implements X509TrustManager {
        private final String machine;
        private final String host;

        Recorder(String machine, String host) {
            this.machine = machine;
            this.host = host;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            add(new ServedCertificate(machine, host, Instant.now(), List.of(chain)));
            throw new CertificateException("only a probe");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("not a server");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
