package io.headgate.server.reference;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/**
 * The backends, the identity provider and the clients of portal.yaml, which run until the process exits. Ordinary
 * traffic includes missing pages and expired tokens. Thread-safe.
 */
final class PortalTraffic {
    private static final String OFFICE = "10.3.1.10";
    private static final int SLOW_PORT = 9202;
    private static final int USUAL_MILLIS = 20;
    private static final int CHECKOUT_MILLIS = 400;
    private static final int SLOW_MILLIS = 1_500;
    private static final String WWW = "https://www.example.com";

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ECKey key = new ECKeyGenerator(Curve.P_256).keyID("portal").generate();
    private final HttpClient client = client(Path.of("root.pem"));
    private volatile boolean isSlow;

    PortalTraffic() throws IOException, GeneralSecurityException, JOSEException {
        System.setProperty("sun.net.httpserver.nodelay", "true");
        for (int port : List.of(9201, 9202, 9203, 9204, 9301, 9302, 9303, 9304)) {
            var _ = StubBackend.start(new InetSocketAddress(OFFICE, port), request -> {
                if (!request.path().equals("/healthz")) {
                    int usual = port == 9301 || port == 9302 ? CHECKOUT_MILLIS : USUAL_MILLIS;
                    Thread.sleep(isSlow && port == SLOW_PORT ? SLOW_MILLIS : usual);
                }
                return request.path().contains(".") ? Reply.of(404) : Reply.of(200, "ok");
            });
        }
        String keys = new JWKSet(key.toPublicJWK()).toString();
        var _ = StubBackend.start(
                new InetSocketAddress(OFFICE, 9400),
                request -> request.path().equals("/keys") ? Reply.of(200, keys) : Reply.of(404));
    }

    private static HttpClient client(Path root) throws IOException, GeneralSecurityException {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, ReferenceClients.trusting(root), null);
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(tls)
                .build();
    }

    /** Returns whether a URL of a host with a local certificate is served. */
    boolean serves(String url) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.discarding())
                        .statusCode()
                < 500;
    }

    void startClients() throws IOException, GeneralSecurityException, JOSEException {
        repeat(client, 150, WWW + "/");
        repeat(client, 1_500, WWW + "/favicon.ico");
        repeat(client, 500, WWW + "/checkout");
        repeat(client, 700, WWW + "/search", "x-api-key", "live_7c1d90e2aa4b4f35");
        repeat(client, 900, WWW + "/search", "x-api-key", "live_03f6b8a1c57e49d2");
        repeat(client, 400, "https://api.example.com/me", "authorization", bearer(Duration.ofDays(30)));
        repeat(client, 3_000, "https://api.example.com/me", "authorization", bearer(Duration.ofDays(-1)));
        repeat(client(Path.of("blog-root.pem")), 1_000, "https://blog.example.com/");
    }

    void slowDownOneEndpoint() {
        isSlow = true;
    }

    void exceedOneCustomersLimit() {
        repeat(client, 125, WWW + "/search", "x-api-key", "live_03f6b8a1c57e49d2");
    }

    private String bearer(Duration validity) throws JOSEException {
        var token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(),
                new JWTClaimsSet.Builder()
                        .issuer("https://login.example.com")
                        .audience("portal")
                        .subject("alice")
                        .claim("scope", "account")
                        .expirationTime(Date.from(Instant.now().plus(validity)))
                        .build());
        token.sign(new ECDSASigner(key));
        return "Bearer " + token.serialize();
    }

    /** Sends a request at an interval, whatever becomes of the earlier ones. The headers are names and values. */
    private void repeat(HttpClient sender, int intervalMillis, String url, String... headers) {
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofSeconds(10));
        HttpRequest request = (headers.length == 0 ? builder : builder.headers(headers)).build();
        var _ = timer.scheduleWithFixedDelay(
                () -> {
                    var _ = sender.sendAsync(request, HttpResponse.BodyHandlers.discarding());
                },
                0,
                intervalMillis,
                TimeUnit.MILLISECONDS);
    }
}
