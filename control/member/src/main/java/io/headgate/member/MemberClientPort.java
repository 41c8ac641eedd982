package io.headgate.member;

import io.headgate.etcd.EtcdClientTls;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.TrustedCas;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;

/** The client port of one member of a store, Headgate's or etcd's. Each method connects once, and blocks. */
public record MemberClientPort(StoreConnectionSettings settings, StoreEndpoint endpoint, Duration timeout) {
    private static final int MAX_RESPONSE_BYTES = 16 << 10;
    private static final Pattern DATE = Pattern.compile("(?im)^date: *([^\r\n]+)");

    /** Returns the certificate of an endpoint with TLS. */
    public X509Certificate certificate() throws IOException {
        try (var socket = (SSLSocket) connect()) {
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    /** Reads the clock from the {@code Date} header of {@code /version}, which has whole seconds. */
    public ClockOffset clock() throws IOException {
        try (Socket socket = connect()) {
            Instant sent = Instant.now();
            socket.getOutputStream()
                    .write(("GET /version HTTP/1.1\r\nHost: " + endpoint + "\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            Matcher date = DATE.matcher(
                    new String(socket.getInputStream().readNBytes(MAX_RESPONSE_BYTES), StandardCharsets.ISO_8859_1));
            if (!date.find()) {
                throw new IOException("its release does not report the time");
            }
            Instant there =
                    DateTimeFormatter.RFC_1123_DATE_TIME.parse(date.group(1).strip(), Instant::from);
            return new ClockOffset(
                    Duration.between(Instant.now(), there), Duration.between(sent, there.plusSeconds(1)));
        } catch (DateTimeParseException e) {
            throw new IOException("its Date header is malformed", e);
        }
    }

    private Socket connect() throws IOException {
        Socket socket = endpoint.isTls() ? tlsSocket() : new Socket();
        try {
            int millis = (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
            socket.connect(endpoint.address(), millis);
            socket.setSoTimeout(millis);
            if (socket instanceof SSLSocket secured) {
                secured.startHandshake();
            }
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private Socket tlsSocket() throws IOException {
        EtcdClientTls tls = Objects.requireNonNullElse(settings.tls(), new EtcdClientTls(null, null, null));
        return JdkClientTls.context(
                        TrustedCas.read(Objects.requireNonNullElse(tls.authority(), TrustedCas.SYSTEM)),
                        tls.certificate() == null ? null : CertifiedKey.read(tls.certificate(), tls.key()))
                .getSocketFactory()
                .createSocket();
    }
}
