package io.headgate.bench.proxy;

import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BlockingHttpConnection;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.zip.GZIPInputStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;

/**
 * Verifies a proxy before it is measured: requests each body over each protocol, compares it byte by byte, and checks
 * the headers that the backend receives. This keeps the benchmark from comparing programs that do different jobs.
 */
final class ProxyResponseCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private ProxyResponseCheck() {}

    /**
     * Runs every check on a subject.
     *
     * @param http2 whether HTTP/2 will be measured
     * @throws BenchFailure naming the subject, the request, what came and what was expected
     */
    static void run(ProxyTestbed.Running running, boolean http2) throws IOException, InterruptedException {
        var site = running.site();
        var tls = URI.create("https://127.0.0.1:" + site.tlsPort());
        if (!running.subject().readsRequests()) {
            checkBytes(running);
            if (running.subject().serves(ProxyScenario.TCP_TLS_MESSAGE)) {
                check(running, tls, HttpClient.Version.HTTP_1_1);
            }
            return;
        }
        var plain = URI.create("http://127.0.0.1:" + site.httpPort());
        check(running, plain, HttpClient.Version.HTTP_1_1);
        check(running, tls, HttpClient.Version.HTTP_1_1);
        if (http2) {
            check(running, tls, HttpClient.Version.HTTP_2);
        }
    }

    /** Checks a static file's content and encoding. Reports the compressed size, which shows the level in use. */
    static void checkFile(ProxyTestbed.Running running, ServedFile file) throws IOException, InterruptedException {
        var where = running.subject().name() + " " + file.path() + " ";
        var request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + running.site().httpPort() + file.path()))
                .header("Accept-Encoding", "gzip")
                .timeout(TIMEOUT)
                .build();
        try (var client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var response = client.send(request, HttpResponse.BodyHandlers.ofByteArray());
            boolean gzipped = file == ServedFile.GZIPPED;
            expect(where + "status", response.statusCode(), 200);
            expect(
                    where + "encoding",
                    response.headers().allValues("content-encoding"),
                    gzipped ? List.of("gzip") : List.of());
            byte[] body = response.body();
            if (gzipped) {
                BenchProgress.say(where + "is compressed to " + body.length + " bytes");
                try (var decoded = new GZIPInputStream(new ByteArrayInputStream(body))) {
                    body = decoded.readAllBytes();
                }
            }
            expect(
                    where + "body is the file's",
                    file.content().equals(new String(body, StandardCharsets.ISO_8859_1)),
                    true);
        }
    }

    /** Checks that a subject admits a valid token, and rejects what its scenario has to reject. */
    static void checkAuthentication(ProxyTestbed.Running running, ProxyScenario row, BenchTokens tokens)
            throws IOException, InterruptedException {
        var where = running.subject().name() + " " + row.title() + " status with ";
        var url = URI.create(row.url(running.site()));
        var hour = Duration.ofHours(1);
        var valid = tokens.issue("user", BenchTokens.AUDIENCE, hour);
        try (var client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            expect(where + "a valid token", status(client, url, valid), 200);
            expect(where + "no token", get(client, url).statusCode(), 401);
            if (row.body() == ProtectedBody.JWT) {
                var expired = tokens.issue("user", BenchTokens.AUDIENCE, hour.negated());
                var forged = valid.substring(0, valid.lastIndexOf('.')) + expired.substring(expired.lastIndexOf('.'));
                expect(where + "an expired token", status(client, url, expired), 401);
                expect(where + "a wrong signature", status(client, url, forged), 401);
                expect(where + "a wrong audience", status(client, url, tokens.issue("user", "other", hour)), 401);
            }
        }
    }

    private static int status(HttpClient client, URI url, String token) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(url)
                .header("Authorization", "Bearer " + token)
                .timeout(TIMEOUT)
                .build();
        return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    /** The bodies have to come through unchanged, on one connection. */
    private static void checkBytes(ProxyTestbed.Running running) throws IOException {
        try (var connection = new BlockingHttpConnection(running.site().httpPort())) {
            for (var body : NginxBackend.Body.values()) {
                var answer = connection.get(body.path());
                var where = running.subject().name() + " " + body.path();
                expect(where + " status", answer.status(), 200);
                expect(where + " body is the backend's", body.content().equals(answer.body()), true);
            }
        }
    }

    private static void check(ProxyTestbed.Running running, URI base, HttpClient.Version version)
            throws IOException, InterruptedException {
        var subject = running.subject().name();
        try (var client = HttpClient.newBuilder()
                .sslContext(trusting(running.site().certificate()))
                .version(version)
                .connectTimeout(TIMEOUT)
                .build()) {
            for (var body : NginxBackend.Body.values()) {
                var answer = get(client, base.resolve(body.path()));
                var where = subject + " " + base.resolve(body.path()) + " ";
                expect(where + "status", answer.statusCode(), 200);
                expect(where + "version", answer.version(), version);
                expect(where + "length", answer.body().length(), body.content().length());
                expect(where + "body is the backend's", body.content().equals(answer.body()), true);
                if (base.getScheme().equals("https")) {
                    var protocol =
                            answer.sslSession().map(SSLSession::getProtocol).orElse("none");
                    expect(where + "TLS", protocol, "TLSv1.3");
                }
            }
            if (!running.subject().readsRequests()) {
                return;
            }
            var answer = get(client, base.resolve(NginxBackend.HEADERS_PATH));
            var headers = List.of(answer.body().split("\n", -1));
            expect(subject + " X-Forwarded-For", headers.get(0), "127.0.0.1");
            expect(subject + " X-Forwarded-Proto", headers.get(1), base.getScheme());
            expect(subject + " X-Request-ID is there", !headers.get(2).isEmpty(), true);
        }
    }

    private static HttpResponse<String> get(HttpClient client, URI uri) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(uri).timeout(TIMEOUT).build();
        return client.send(request, HttpResponse.BodyHandlers.ofString(StandardCharsets.ISO_8859_1));
    }

    private static void expect(String what, Object actual, Object expected) {
        if (!actual.equals(expected)) {
            throw new BenchFailure(what + ": " + actual + " (expected: " + expected + ")");
        }
    }

    private static SSLContext trusting(BenchCertificate certificate) throws IOException {
        try (var input = Files.newInputStream(certificate.chain())) {
            var store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            store.setCertificateEntry(
                    "bench", CertificateFactory.getInstance("X.509").generateCertificate(input));
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            var context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException failure) {
            throw new IOException(certificate.chain() + ": cannot be trusted", failure);
        }
    }
}
