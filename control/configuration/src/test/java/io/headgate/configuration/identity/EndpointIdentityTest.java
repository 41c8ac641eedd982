package io.headgate.configuration.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.identity.RawTlsClient.Version;
import io.headgate.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code uri-sans} and the PROXY protocol against an nginx whose certificate has only a SPIFFE ID. */
@Tag("system-node")
final class EndpointIdentityTest {
    @TempDir
    private static Path directory;

    private static IdentityTestbed testbed;

    @BeforeAll
    static void start() throws Exception {
        testbed = new IdentityTestbed(directory);
        testbed.issue("api", "ca", "/CN=api", "subjectAltName=URI:spiffe://example.org/api");
        Files.writeString(directory.resolve("nginx.conf"), testbed.expand("""
                user root root; daemon off; master_process off; pid nginx.pid; events {}
                http {
                  access_log off;
                  client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
                  server {
                    listen 127.0.0.1:OTHER_PORT ssl proxy_protocol;
                    ssl_certificate api.pem; ssl_certificate_key api.key;
                    location / { return 200 "to $proxy_protocol_server_port"; }
                  }
                }
                """));
        testbed.start("nginx.pid", "nginx", "-e", "stderr", "-p", directory.toString(), "-c", "nginx.conf");
    }

    @AfterAll
    static void stop() throws Exception {
        testbed.close();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            first  | v1 | ca.pem  | "spiffe://example.org/api"                            | HEALTHY
            second | v2 | ca.pem  | "spiffe://example.org/db", "spiffe://example.org/api" | HEALTHY
            prefix | v2 | ca.pem  | "spiffe://example.org/ap"                             | UNHEALTHY
            issuer | v2 | web.pem | "spiffe://example.org/api"                            | UNHEALTHY
            """)
    void requestsAndChecksNeedTheCaAndOneOfTheUris(String pool, String version, String ca, String uris, String health)
            throws Exception {
        testbed.serve("""
                listeners: { secure: { bind: "127.0.0.1:PORT", HTTPS } }
                hosts: { api.example.org: { routes: [{ pool: %1$s }] } }
                pools:
                  %1$s:
                    proxy-protocol: %2$s
                    tls: { ca: %3$s, uri-sans: [%4$s] }
                    health: { http: /, interval: 30s, timeout: 30s, unhealthy: 1 }
                    endpoints: ["127.0.0.1:OTHER_PORT"]
                """.formatted(pool, version, ca, uris));
        Await.until(
                "the check",
                () -> Objects.requireNonNull(testbed.proxy.stats().pools().get(pool))
                        .endpoints()
                        .getFirst()
                        .health()
                        .name()
                        .equals(health));

        assertThat(testbed.client(Version.HTTP_2, null).send("/"))
                .contains(health.equals("HEALTHY") ? "to " + testbed.port : "connect-failure");
    }
}
