package io.headgate.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.caddy.CaddyImporter;
import io.headgate.importer.haproxy.HaproxyImporter;
import io.headgate.importer.nginx.NginxImporter;
import io.headgate.importer.source.Finding;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceFiles;
import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests issuers and client certificates in all formats, as far as a comparison with the originals cannot. */
final class TlsImportTest {
    private static final String SECRET = "c2VjcmV0LW1hYy1rZXk";
    private static final String CERTBOT = """
            listen 443 ssl;
            ssl_certificate /etc/letsencrypt/live/import.example.com/fullchain.pem;
            ssl_certificate_key /etc/letsencrypt/live/import.example.com/privkey.pem;
            """;
    private static final String NGINX_TLS = "ssl_certificate /a.pem; ssl_certificate_key /a.key;";

    @TempDir
    private Path directory = Path.of("");

    /** An import whose output passes {@code check}, with that output on one line and without quotes. */
    private record Imported(ImportResult result, String output) {
        List<String> reported(Verdict verdict) {
            return result.findings().stream()
                    .filter(finding -> finding.verdict() == verdict)
                    .map(Finding::directive)
                    .toList();
        }
    }

    private Imported translate(Importer importer, String text) throws IOException {
        Path file = Files.writeString(directory.resolve("source"), text);
        ImportResult result = ImportResult.of(importer, file);
        assertThat(result.isValid())
                .as("%s%n%s", result.problems(), result.yaml())
                .isTrue();
        assertThat(result.findings()).extracting(Finding::message).doesNotContain(Ledger.OVERLOOKED);
        assertThat(result.yaml() + result.findings()).doesNotContain(SECRET);
        String output = importer.translate(file, new SourceFiles(), new Ledger())
                .document()
                .toString();
        return new Imported(result, output.replaceAll("[\"']", ""));
    }

    /** Semicolons separate the lines. */
    private Imported caddy(String text) throws IOException {
        return translate(new CaddyImporter(), text.replace("; ", "\n"));
    }

    private Imported nginx(String text) throws IOException {
        return translate(new NginxImporter(), text);
    }

    private Imported haproxy(String lines) throws IOException {
        return translate(
                new HaproxyImporter(), "listen app\nmode http\n" + lines.replace("; ", "\n") + "\nserver z z:80\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a.com                                                      | tls: letsencrypt
            Bücher.com                                                 | xn--bcher-kva.com:
            localhost                                                  | tls: local
            10.0.0.1                                                   | tls: local
            app.internal                                               | tls: local
            a.com; tls internal                                        | tls: local
            a.com; tls {; issuer internal; }                           | tls: local
            {; local_certs; }; a.com                                   | tls: local
            {; local_certs; }; a.com; tls me@a.com                     | tls: letsencrypt
            {; email me@a.com; }; a.com                                | { acme: letsencrypt, email: me@a.com }
            {; acme_ca https://ca.lan/d; acme_ca_root r.pem; }; a.lan  | ca.lan: { acme: https://ca.lan/d, ca: r.pem }
            {; acme_ca https://ca.lan/d; }; localhost                  | tls: local
            a.com; tls {; ca acme-staging-v02.api.letsencrypt.org/d; } | tls: letsencrypt-staging
            {; key_type rsa4096; }; a.com                              | key-type: rsa-4096
            a.com; tls {; issuer acme {; disable_http_challenge; }; }  | challenges: [tls-alpn-01]
            {; on_demand_tls {; ask http://a/b; }; }; https://; tls {; on_demand; } | on-demand: { ask: http://a/b }
            *.a.com; tls internal {; on_demand; }                      | tls: local
            {; auto_https disable_certs; }; a.com                      | /etc/headgate/certificates/a.com.crt
            a.com                                                      | redirect-to-https: 308
            a.com:8443                                                 | https://${host}:8443${uri}
            a.com, http://a.com                                        | issuer: letsencrypt, redirect: off
            a.com; tls {; curves x25519 secp384r1; }                   | groups: [X25519, P-384]
            a.com; tls {; ciphers TLS_RSA_WITH_AES_128_GCM_SHA256; }   | ciphers: [AES128-GCM-SHA256]
            :80; reverse_proxy a:1 {; transport http {; tls_client_auth c.pem c.key; }; } | cert: c.pem, key: c.key
            """)
    void caddysAutomaticHttpsIsTranslated(String source, String expected) throws IOException {
        Imported imported = caddy(source);

        assertThat(imported.output()).contains(expected);
        assertThat(imported.reported(Verdict.UNSUPPORTED)).isEmpty();
    }

    @Test
    void sitesWithOtherSettingsGetOtherIssuers() throws IOException {
        assertThat(caddy("a.com {; tls me@a.com; }; b.com {; respond; }").output())
                .contains("tls: letsencrypt,", "tls: letsencrypt-2,", "letsencrypt-2: { acme: letsencrypt }");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{; acme_ca https://ca.com/d; acme_eab {; key_id k1; mac_key %s; }; }; a.com",
                "a.com; tls {; ca https://ca.com/d; eab k1 %s; }"
            })
    void theKeyOfAnExternalAccountIsLeftToTheUser(String source) throws IOException {
        assertThat(caddy(source.formatted(SECRET)).output())
                .contains("external-account: { key-id: k1, key-file: /etc/headgate/eab-k1.key }");
    }

    @Test
    void anApiKeyOfAnIssuerIsNotShown() throws IOException {
        assertThat(caddy("a.com; tls {; issuer zerossl %s; }".formatted(SECRET)).reported(Verdict.UNSUPPORTED))
                .containsExactly("issuer ...");
    }

    @Test
    void aDnsProviderOfLexiconNeedsNoProgram() throws IOException {
        Imported imported = caddy("a.com, *.a.com; tls {; dns cloudflare %s; }".formatted(SECRET));

        assertThat(imported.reported(Verdict.UNSUPPORTED)).isEmpty();
        assertThat(imported.reported(Verdict.DIFFERS)).contains("dns ...");
        assertThat(imported.output())
                .contains("dns: { command: [lexicon], provider: cloudflare }")
                .doesNotContain(SECRET);
        assertThat(caddy("a.com; tls {; dns porkbun; }").result().yaml()).contains("lexicon 3.19", "provider: porkbun");
    }

    @Test
    void aDnsProviderBecomesAProgramThatTheUserProvides() throws IOException {
        Imported imported = caddy("a.com, *.a.com; tls {; dns other %s; }".formatted(SECRET));

        assertThat(imported.reported(Verdict.UNSUPPORTED)).contains("dns ...");
        assertThat(imported.output())
                .contains("challenges: [dns-01]", "command: [/etc/headgate/dns-other]")
                .doesNotContain("tls: local");
        assertThat(imported.result().problems()).singleElement().asString().contains("dns-other was not found");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a.com; tls {; client_auth {; trust_pool file a.pem b.pem; }; }",
                "a.com; tls {; client_auth {; trust_pool file a.pem; trusted_leaf_cert_file b.pem; }; }",
                "a.com; tls {; client_auth {; trust_pool file a.pem; mode require; }; }",
                "a.com; tls {; client_auth {; trust_pool file a.pem; }; }; "
                        + "@x vars {tls_client_subject} CN=a,O=b; abort @x",
                "a.com; tls {; client_auth {; mode request; }; }; @x vars {tls_client_subject} CN=a; abort @x"
            })
    void aRestrictionOfCaddyWithoutAnEquivalentDenies(String source) throws IOException {
        Imported imported = caddy(source + "; respond inside");

        assertThat(imported.result().isSuccess()).isFalse();
        assertThat(imported.output()).doesNotContain("inside");
    }

    @Test
    void aHostThatIsAlsoServedWithoutTlsChecksForTheCertificateInARoute() throws IOException {
        Imported imported = caddy("a.com {; tls {; client_auth {; trust_pool file a.pem; }; }; }; "
                + "http://a.com, b.com {; respond; }");

        assertThat(imported.output())
                .contains("client-auth: { ca: a.pem, mode: optional }", "{ client-certificate: false }, drop: true");
    }

    @Test
    void certbotsServersBecomeOneHostWithAnIssuer() throws IOException {
        Imported imported = nginx("""
                server { server_name a.com; %s return 204; }
                server { listen 80 default_server; return 404; }
                server {
                    server_name a.com;
                    location /.well-known/acme-challenge/ { root /var/www/certbot; }
                    location / { return 308 https://$host$request_uri; }
                }
                """.formatted(CERTBOT));

        assertThat(imported.output())
                .contains("a.com: { tls: letsencrypt,", "fullchain.pem")
                .doesNotContain("certbot", "redirect");
        assertThat(imported.reported(Verdict.DIFFERS))
                .singleElement()
                .asString()
                .startsWith("ssl_certificate ");
    }

    @Test
    void aServerThatDoesMoreThanRedirectIsKept() throws IOException {
        assertThat(nginx("server { server_name a.com; listen 80; %s return 204; }".formatted(CERTBOT))
                        .output())
                .contains("tls: { issuer: letsencrypt, redirect: off }");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.com *.a.com", ".a.com", "localhost", "10.0.0.1"})
    void wildcardsAndPrivateNamesKeepCertbotsFile(String names) throws IOException {
        assertThat(nginx("server { server_name %s; %s }".formatted(names, CERTBOT))
                        .output())
                .contains("fullchain.pem")
                .doesNotContain("tls:");
    }

    @Test
    void nginxsAcmeModuleBecomesAnIssuer() throws IOException {
        Imported imported = nginx("""
                acme_issuer ca {
                    uri https://ca.com/d; contact mailto:me@a.com; external_account_key k1 data:%s;
                    accept_terms_of_service;
                }
                acme_issuer unused { uri https://other.com/d; }
                server {
                    listen 443 ssl; server_name a.com; acme_certificate ca key=rsa:3072;
                    ssl_certificate $acme_certificate; ssl_certificate_key $acme_certificate_key;
                }
                """.formatted(SECRET));

        assertThat(imported.output())
                .contains("tls: ca.com", "acme: https://ca.com/d, email: me@a.com", "eab-k1.key", "rsa-3072")
                .doesNotContain("certificates:", "other.com");
        assertThat(imported.reported(Verdict.UNSUPPORTED)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ssl_verify_client on; ssl_trusted_certificate /c.pem; ssl_crl /c.crl; | /c.pem, crl: /c.crl, mode: required
            ssl_verify_client optional; ssl_client_certificate /c.pem; ssl_verify_depth 2;  | verify-depth: 2
            ssl_verify_client optional; ssl_client_certificate /c.pem;           | mode: optional, verify-depth: 1
            ssl_ciphers AES128-GCM-SHA256:RC4; ssl_ecdh_curve secp384r1;         | [AES128-GCM-SHA256], groups: [P-384]
            proxy_ssl_certificate /c.pem; proxy_ssl_certificate_key /c.key;      | cert: /c.pem, key: /c.key
            """)
    void nginxsTlsSettingsAreTranslated(String settings, String expected) throws IOException {
        Imported imported = nginx(
                "server { listen 443 ssl; %s %s location / { proxy_pass https://a; } }".formatted(NGINX_TLS, settings));

        assertThat(imported.output()).contains(expected);
        assertThat(imported.result().isSuccess()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl_verify_client on; ssl_ocsp on;",
                "ssl_verify_client on; if ($ssl_client_fingerprint != 00) { return 403; }",
                "ssl_verify_client optional_no_ca; if ($ssl_client_verify = NONE) { return 403; }"
            })
    void aRestrictionOfNginxWithoutAnEquivalentDenies(String settings) throws IOException {
        Imported imported = nginx("server { listen 443 ssl; %s ssl_client_certificate /c.pem; %s return 204; }"
                .formatted(NGINX_TLS, settings));

        assertThat(imported.result().isSuccess()).isFalse();
        assertThat(imported.output()).contains("deny: [all]");
    }

    @Test
    void sessionTicketsAndTheFormatOfNamesAreReportedAsDifferences() throws IOException {
        assertThat(nginx("server { listen 443 ssl; ssl_session_tickets off; " + NGINX_TLS + " }")
                        .reported(Verdict.DIFFERS))
                .contains("ssl_session_tickets off");
        assertThat(haproxy("bind :443 ssl crt /a.pem no-tls-tickets verify required ca-file /c.pem;"
                                + " http-request set-header X-User %[ssl_c_s_dn(cn)]")
                        .result()
                        .findings())
                .extracting(Finding::message)
                .anyMatch(message -> message.contains("session tickets"))
                .anyMatch(message -> message.contains("RFC2253"));
        assertThat(caddy("a.com; tls {; client_auth {; trust_pool file /c.pem; }; };"
                                + " request_header X-User {tls_client_subject}; reverse_proxy a:80")
                        .result()
                        .findings())
                .extracting(Finding::message)
                .anyMatch(message -> message.contains("RFC2253"));
    }

    @Test
    void aNameWithOtherCasOnASecondListenerIsDeniedThere() throws IOException {
        Imported imported = nginx(NGINX_TLS + """
                server { listen 443 ssl; listen 8443 ssl; }
                server { listen 443 ssl; server_name a.com; ssl_verify_client optional; ssl_client_certificate /1; }
                server { listen 8443 ssl; server_name a.com; ssl_verify_client on; ssl_client_certificate /2; }
                """);

        assertThat(imported.reported(Verdict.DENIED)).containsExactly("ssl_verify_client on");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bind :443 ssl crt /a.pem verify required ca-file /c.pem crl-file /c.crl | /c.pem, crl: /c.crl
            bind :443 ssl crt /a.pem ciphers AES128-SHA curves P-256   | ciphers: [AES128-SHA], groups: [P-256]
            bind :80; default-server ssl verify none crt /c.pem        | tls: { cert: /c.pem, verify: false }
            """)
    void haproxysTlsOptionsAreTranslated(String lines, String expected) throws IOException {
        Imported imported = haproxy(lines);

        assertThat(imported.output()).contains(expected);
        assertThat(imported.reported(Verdict.UNSUPPORTED)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/a.pem; /b.pem [verify required ca-file /c.pem]",
                "/a.pem; /b.pem [verify required ca-file /c.pem] *.a.com !www.a.com",
                "/a.pem a.com; /b.pem [verify required ca-file /c.pem] a.com",
                "/a.pem [verify required ca-file /c.pem]; /b.pem *.a.com",
                "/a.pem [verify required ca-file @system-ca]"
            })
    void aCrtListWhosePoliciesNoHostsExpressDenies(String list) throws IOException {
        Files.writeString(directory.resolve("list"), list.replace("; ", "\n"));

        Imported imported = haproxy("bind :443 ssl crt-list list");

        assertThat(imported.result().isSuccess()).isFalse();
        assertThat(imported.output()).contains("status: 403").doesNotContain("pool:");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ssl_c_s_dn /CN=a", "ssl_c_s_dn(ou) -m beg a", "ssl_c_s_dn(cn) a,b", "ssl_c_sha1,hex 00"})
    void aFetchInAnotherFormatDenies(String test) throws IOException {
        Imported imported = haproxy(
                "bind :443 ssl crt /a.pem verify required ca-file /c.pem; http-request deny if { %s }".formatted(test));

        assertThat(imported.result().isSuccess()).isFalse();
        assertThat(imported.output()).doesNotContain("pool:");
    }

    @Test
    void caddysDefaultSniAppliesToItsHttpsListeners() throws IOException {
        Imported imported = translate(new CaddyImporter(), """
                {
                    default_sni shop.example.com
                }
                shop.example.com {
                    respond ok
                }
                """);

        assertThat(imported.output()).containsOnlyOnce("default-sni: shop.example.com");
        assertThat(imported.reported(Verdict.UNSUPPORTED)).isEmpty();
    }
}
