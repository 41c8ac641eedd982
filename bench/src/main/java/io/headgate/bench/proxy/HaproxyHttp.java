package io.headgate.bench.proxy;

import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Optional;

/**
 * Starts HAProxy as an HTTP proxy under test, in one process. Strict limits are off: HAProxy budgets
 * two descriptors per client and would not start where the limit only suffices for idle clients, which need one.
 */
public record HaproxyHttp(int threads) implements ProxySubject {
    public HaproxyHttp() {
        this(/* threads= */ 1);
    }

    @Override
    public Optional<ProxySubject> withWorkers(int count) {
        return Optional.of(new HaproxyHttp(count));
    }

    @Override
    public String name() {
        return threads == 1 ? "haproxy" : "haproxy-" + threads;
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return ExternalCommand.output("haproxy", "-v").lines().findFirst().orElse("");
    }

    @Override
    public ServerLaunch configure(ProxyEnvironment site) throws IOException {
        var file = site.folder().resolve("haproxy.cfg");
        boolean hasHttp3 = site.hasHttp3() && hasQuic();
        Files.writeString(file, """
                global
                  nbthread %d
                  maxconn %d
                  no strict-limits
                  ssl-default-bind-options ssl-min-ver TLSv1.3
                  %s
                defaults
                  mode http
                  timeout connect 5s
                  timeout client 10m
                  timeout server 10m
                  timeout http-keep-alive 10m
                frontend front
                  bind 127.0.0.1:%d
                  bind 127.0.0.1:%d ssl crt %s alpn h2,http/1.1
                  %s
                  %s
                  option forwardfor
                  http-request set-header X-Forwarded-Proto https if { ssl_fc }
                  http-request set-header X-Forwarded-Proto http if !{ ssl_fc }
                  unique-id-format %%{+X}o\\ %%ci:%%cp_%%fi:%%fp_%%Ts_%%rt:%%pid
                  unique-id-header X-Request-ID
                  stick-table type ip size 100k expire 1m store http_req_rate(1s)
                  acl limited path %s
                  http-request track-sc0 src if limited
                  http-request deny deny_status 429 if limited { sc_http_req_rate(0) gt 1000000 }
                  use_backend back2 if { path %s }
                  use_backend queued if { path %s }
                  default_backend back
                %s
                backend back
                  http-reuse always
                  server one 127.0.0.1:%d
                backend queued
                  http-reuse always
                  server one 127.0.0.1:%d maxconn 4
                backend back2
                  http-reuse always
                  server one 127.0.0.1:%d proto h2
                """.formatted(
                        threads,
                        site.connections(),
                        hasHttp3 ? "limited-quic" : "",
                        site.httpPort(),
                        site.tlsPort(),
                        site.certificate().both(),
                        mutualTlsListener(site),
                        hasHttp3 ? http3Listener(site) : "",
                        NginxBackend.Body.LIMITED.path(),
                        NginxBackend.Body.BY_HTTP2.path(),
                        NginxBackend.Body.QUEUED.path(),
                        jwtBackend(site),
                        site.backendPort(),
                        site.backendPort(),
                        site.backendHttp2Port()));
        return ServerLaunch.of("haproxy", "-db", "-f", file.toString());
    }

    /** Returns the last rule of the frontend, and the backend that it selects. */
    private static String jwtBackend(ProxyEnvironment site) {
        if (!BenchTokens.areUsedAt(site)) {
            return "";
        }
        return """
                  use_backend jwt if { path %s }
                backend jwt
                  http-request set-var(txn.token) http_auth_bearer
                  http-request set-var(txn.now) date
                  acl algorithm var(txn.token),jwt_header_query('$.alg') -m str RS256
                  acl issuer var(txn.token),jwt_payload_query('$.iss') -m str %s
                  acl audience var(txn.token),jwt_payload_query('$.aud') -m str %s
                  acl current var(txn.token),jwt_payload_query('$.exp','int'),sub(txn.now) -m int gt 0
                  acl signed var(txn.token),jwt_verify(RS256,"%s") -m int 1
                  http-request deny deny_status 401 unless algorithm issuer audience current signed
                  http-reuse always
                  server one 127.0.0.1:%d
                """.formatted(
                        ProtectedBody.JWT.path(),
                        BenchTokens.ISSUER,
                        BenchTokens.AUDIENCE,
                        BenchTokens.publicKey(site.certificate()),
                        site.backendPort());
    }

    private static String mutualTlsListener(ProxyEnvironment site) {
        BenchCertificate certificate = site.certificate();
        return certificate.hasClient()
                ? "bind %s ssl crt %s ca-file %s verify required"
                        .formatted(site.mutualTlsAuthority(), certificate.both(), certificate.chain())
                : "";
    }

    /** The load generator cannot limit its cipher suites, and HAProxy would choose AES-256. */
    private static String http3Listener(ProxyEnvironment site) {
        return "bind quic4@127.0.0.1:%d ssl crt %s alpn h3 ciphersuites TLS_AES_128_GCM_SHA256"
                .formatted(site.http3Port(), site.certificate().both());
    }

    private static boolean hasQuic() {
        try {
            return ExternalCommand.output("haproxy", "-vv").contains(" +QUIC ");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public boolean serves(ProxyScenario row) {
        if (row.isHttp3()) {
            return hasQuic();
        }
        return row.reachesBackend()
                && row.body() != ProtectedBody.FORWARD_AUTH
                && row.body() != LoggedBody.COMBINED
                && !(row.body() instanceof BufferedUpload);
    }

    @Override
    public int warmUpSeconds() {
        return 3;
    }

    @Override
    public boolean isPeer() {
        return true;
    }
}
