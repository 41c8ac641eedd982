package io.headgate.bench.proxy;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/**
 * Starts Headgate as an HTTP proxy under test.
 *
 * @param isPlain whether to omit the routes for limits, ties and files, so that all versions get one configuration
 */
public record HeadgateHttp(HeadgateBuild headgate, boolean isPlain, int workers) implements ProxySubject {
    public HeadgateHttp(HeadgateBuild headgate, boolean isPlain) {
        this(headgate, isPlain, /* workers= */ 1);
    }

    public HeadgateHttp(HeadgateBuild headgate) {
        this(headgate, /* isPlain= */ false);
    }

    @Override
    public Optional<ProxySubject> withWorkers(int count) {
        return Optional.of(new HeadgateHttp(headgate, isPlain, count));
    }

    @Override
    public String name() {
        return workers == 1 ? headgate.name() : headgate.name() + "-" + workers;
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return headgate.version();
    }

    @Override
    public int warmUpSeconds() {
        return headgate.warmUpSeconds();
    }

    @Override
    public boolean isPeer() {
        return false;
    }

    @Override
    public ServerLaunch configure(ProxyEnvironment site) throws IOException {
        var file = site.folder().resolve("front.yaml");
        Files.writeString(
                file,
                """
                listeners:
                  web: { bind: "127.0.0.1:%d", protocol: http }
                  tls: { bind: "127.0.0.1:%d", protocol: https, certificates: [{ cert: %s, key: %s }] }
                %s
                pools:
                  b: { policy: round-robin, endpoints: ["127.0.0.1:%d"] }
                  b2: { policy: round-robin, protocol: http2, endpoints: ["127.0.0.1:%d"] }
                """.formatted(
                                        site.httpPort(),
                                        site.tlsPort(),
                                        site.certificate().chain(),
                                        site.certificate().key(),
                                        mutualTlsListener(site)
                                                + http3Listener(site)
                                                + (knowsLogFormats() ? LoggedBody.headgateListener(site) : "")
                                                + routes()
                                                + queuedRoute()
                                                + tiedRoute()
                                                + (knowsBuffering() ? BufferedUpload.HEADGATE_ROUTE : "")
                                                + fileRoutes(site)
                                                + (knowsLogFormats() ? LoggedBody.headgateHost() : "")
                                                + protectedHost(site),
                                        site.backendPort(),
                                        site.backendHttp2Port())
                        + queuedPool(site)
                        + tiedPool(site));
        // The cache of verified tokens grows with the heap. A large one would hold all tokens of jwt-uncached.
        HeadgateBuild build = BenchTokens.areUsedAt(site) ? headgate.withDefault("-Xmx512m") : headgate;
        return build.launch(List.of(file.toString(), "--workers", Integer.toString(workers)));
    }

    private String mutualTlsListener(ProxyEnvironment site) {
        if (!site.certificate().hasClient() || !knowsMutualTls()) {
            return "";
        }
        return """
                  mutual:
                    bind: "%s"
                    protocol: https
                    certificates: [{ cert: %s }]
                    tls: { client-auth: { ca: %s } }
                """.formatted(
                        site.mutualTlsAuthority(),
                        site.certificate().both(),
                        site.certificate().chain());
    }

    private String http3Listener(ProxyEnvironment site) {
        return site.hasHttp3() && knowsHttp3()
                ? "  quic: { bind: '127.0.0.1:%d', protocol: https, http3: true, certificates: [{ cert: %s }] }\n"
                        .formatted(site.http3Port(), site.certificate().both())
                : "";
    }

    private boolean knowsHttp3() {
        return headgate.documents("guides/http3.md");
    }

    private boolean knowsMutualTls() {
        return headgate.documents("guides/mtls.md");
    }

    private String routes() {
        return """
                %s
                hosts:
                  "*":
                    routes:
                      - { match: { path: { exact: %s } }, pool: b%s }
                      - { match: { path: { exact: %s } }, pool: b2 }
                      - { match: { path: / }, pool: b }""".formatted(
                        knowsLimits() ? "limits: { clients: { rate: 1000000/s, burst: 1000000 } }" : "",
                        NginxBackend.Body.LIMITED.path(),
                        knowsLimits() ? ", limits: [clients]" : "",
                        NginxBackend.Body.BY_HTTP2.path());
    }

    private String queuedRoute() {
        return isPlain
                ? ""
                : "\n      - { match: { path: { exact: %s } }, pool: queued }"
                        .formatted(NginxBackend.Body.QUEUED.path());
    }

    private String queuedPool(ProxyEnvironment site) {
        return isPlain
                ? ""
                : "  queued: { policy: round-robin, limits: { connections: 4 }, endpoints: ['127.0.0.1:%d'] }\n"
                        .formatted(site.backendPort());
    }

    private String tiedRoute() {
        return knowsTies()
                ? "\n      - { match: { path: { exact: %s } }, follows: orders, pool: tied }"
                        .formatted(NginxBackend.Body.TIED.path())
                : "";
    }

    /** The standby's endpoint speaks another protocol, so a request to it would fail. */
    private String tiedPool(ProxyEnvironment site) {
        if (!knowsTies()) {
            return "";
        }
        return """
              tied: { policy: round-robin, endpoints: { east: ["127.0.0.1:%d"], west: ["127.0.0.1:%d"] } }
            sites: { east: {}, west: {} }
            data-stores: { orders: { initial-writer: east } }
            """.formatted(site.backendPort(), site.backendHttp2Port());
    }

    private boolean knowsBuffering() {
        return !isPlain && headgate.documents("reference/configuration/buffering.md");
    }

    private boolean knowsTies() {
        return !isPlain && headgate.documents("reference/configuration/data-stores.md");
    }

    private String fileRoutes(ProxyEnvironment site) throws IOException {
        if (!knowsFiles()) {
            return "";
        }
        return """

                      - { match: { path: /files }, files: %1$s }
                      - { match: { path: /gzip }, files: %1$s, compress: { encodings: [gzip], levels: { gzip: %2$d } } }
                """.formatted(ServedFile.writeAll(site.folder()), ServedFile.GZIP_LEVEL);
    }

    private String protectedHost(ProxyEnvironment site) {
        if (!BenchTokens.areUsedAt(site) || !knowsAuthentication()) {
            return "";
        }
        return """

                  %s:
                    routes:
                      - { match: { path: { exact: %s } }, pool: b, auth: tokens }
                      - { match: { path: { exact: %s } }, pool: b, auth: service }
                authenticators:
                  tokens: { jwt: { issuer: "%s", audience: [%s], keys: %s, algorithms: [RS256] } }
                  service: { forward: { pool: b, path: %s, responses: status } }
                """.formatted(
                        ProtectedBody.HOST,
                        ProtectedBody.JWT.path(),
                        ProtectedBody.FORWARD_AUTH.path(),
                        BenchTokens.ISSUER,
                        BenchTokens.AUDIENCE,
                        BenchTokens.publicKey(site.certificate()),
                        NginxBackend.AUTH_PATH);
    }

    private boolean knowsAuthentication() {
        return headgate.documents("reference/configuration/auth-jwt.md");
    }

    private boolean knowsLogFormats() {
        return !isPlain && headgate.documents("guides/access-logs.md");
    }

    private boolean knowsFiles() {
        return !isPlain && headgate.documents("guides/static-files.md");
    }

    /** Another checkout may be an older one that rejects rate limits. */
    private boolean knowsLimits() {
        return !isPlain && headgate.documents("examples/limits.yaml");
    }

    @Override
    public boolean serves(ProxyScenario row) {
        if (row.transport() == ProxyScenario.Transport.MUTUAL_TLS) {
            return knowsMutualTls();
        }
        if (row.isHttp3()) {
            return knowsHttp3();
        }
        if (row.body() == NginxBackend.Body.TIED) {
            return knowsTies();
        }
        if (row.body() instanceof BufferedUpload(int chunks)) {
            return knowsBuffering() && (chunks == 0 || headgate.documents("operations/clocks.md"));
        }
        if (row.body() == LoggedBody.COMBINED) {
            return knowsLogFormats();
        }
        if (row.body() instanceof ProtectedBody) {
            return knowsAuthentication();
        }
        return row.reachesBackend() ? row.body() != NginxBackend.Body.LIMITED || knowsLimits() : knowsFiles();
    }
}
