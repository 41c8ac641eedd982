package io.headgate.server.reference;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * Clients that each write an order and publish an event once a second, a tenth of their rate limit. They use only the
 * JDK and the system's resolver, open a connection for each request, and never retry. The log is guarded by this.
 */
final class ReferenceClients {
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    private static final int READ_TIMEOUT_MILLIS = 5_000;

    private final long originNanos = System.nanoTime();
    private final AtomicLong ids = new AtomicLong();
    private final List<ClientRequest> log = new ArrayList<>();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(6);
    private final SSLSocketFactory tls;
    private final PrintWriter file;

    ReferenceClients(Path root, Path logFile) throws IOException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trusting(root), null);
        tls = context.getSocketFactory();
        file = new PrintWriter(Files.newBufferedWriter(logFile), /* autoFlush= */ true);
    }

    /** Returns trust managers that accept only the CA in a PEM file. */
    static TrustManager[] trusting(Path root) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        try (InputStream pem = Files.newInputStream(root)) {
            trusted.setCertificateEntry(
                    "root", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        return trust.getTrustManagers();
    }

    /** Layers TLS over a connection, with verification of the host name. */
    static SSLSocket verifying(SSLSocketFactory tls, Socket socket, String host) throws IOException {
        var secure = (SSLSocket) tls.createSocket(socket, host, 443, /* autoClose= */ true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        return secure;
    }

    long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - originNanos);
    }

    void start(String client, ClientRequest.Kind kind) {
        threads.scheduleWithFixedDelay(() -> add(send(client, kind, client)), 0, 1, TimeUnit.SECONDS);
    }

    /** Returns when the requests in flight have ended. */
    void stop() {
        threads.close();
    }

    private synchronized void add(ClientRequest request) {
        log.add(request);
    }

    synchronized List<ClientRequest> log() {
        return List.copyOf(log);
    }

    /** Sends one request, which appears in the file but not in {@link #log()}. */
    ClientRequest send(String client, ClientRequest.Kind kind, String apiKey) {
        String id = apiKey + "-" + ids.incrementAndGet();
        boolean isWrite = kind == ClientRequest.Kind.WRITE;
        String host = isWrite ? "shop.example.com" : "events.example.com";
        String request = String.join(
                "\r\n",
                (isWrite ? "PUT /orders/" + id : "POST /") + " HTTP/1.1",
                "Host: " + host,
                "X-Api-Key: " + apiKey,
                "Connection: close",
                "Content-Length: " + id.length(),
                "",
                id);
        long sentMillis = nowMillis();
        String address = "-";
        int status = ClientRequest.NO_RESPONSE;
        List<String> response = new ArrayList<>();
        try {
            address = client.equals(ClientRequest.RESOLVING)
                    ? InetAddress.getAllByName(host)[0].getHostAddress()
                    : ReferenceDeployment.nodeAddress(client);
            exchange(address, host, request, response);
        } catch (IOException e) {
            status = e.getCause() instanceof CertificateException ? ClientRequest.BAD_CERTIFICATE : status;
            response.add(e.toString());
        }
        if (!response.isEmpty() && response.getFirst().matches("HTTP/1.1 \\d{3}.*")) {
            status = Integer.parseInt(response.getFirst().substring(9, 12));
        }
        String site = ReferenceDeployment.SITES.stream()
                .filter(each -> response.stream().anyMatch(("x-site: " + each)::equalsIgnoreCase))
                .findAny()
                .orElse("");
        long endedMillis = nowMillis();
        String body = String.join(" ", response.subList(response.indexOf("") + 1, response.size()));
        file.printf(
                "%1$tT.%1$tL %2$s %3$s %4$s %5$dms %6$d %7$s%n",
                LocalTime.now(ZoneOffset.UTC), kind, id, address, endedMillis - sentMillis, status, body);
        return new ClientRequest(client, kind, id, sentMillis, endedMillis, status, site);
    }

    /** Adds each line to {@code response} as it arrives: a status line acknowledges, even if the rest is cut off. */
    private void exchange(String address, String host, String request, List<String> response) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, 443), CONNECT_TIMEOUT_MILLIS);
            socket.setSoTimeout(READ_TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            SSLSocket secure = verifying(tls, socket, host);
            secure.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            var lines = new BufferedReader(new InputStreamReader(secure.getInputStream(), StandardCharsets.UTF_8));
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                response.add(line);
            }
        }
    }
}
