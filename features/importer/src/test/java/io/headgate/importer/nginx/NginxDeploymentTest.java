package io.headgate.importer.nginx;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the client's address behind a proxy, health checks, and rarer forms of common directives. */
final class NginxDeploymentTest extends NginxImportFixture {
    private static final String BEHIND_CDN = "set_real_ip_from 10.0.0.5; real_ip_header CF-Connecting-IP;";

    @Test
    void http3NeedsTlsOnTheSameTcpPortAndIsAnnouncedByTheListener() throws IOException {
        String source = """
                server {
                  listen %s; listen 443 quic reuseport; http3 on; ssl_certificate a.pem; ssl_certificate_key a.key;
                  add_header Alt-Svc 'h3=":443"; ma=86400'; add_header X-A $http3; quic_retry on; return 204;
                }""";

        assertThat(completeOutput(source.formatted("443 ssl")))
                .contains("http3: true", "HTTP/3", "x-a:")
                .doesNotContain("alt-svc");
        assertThat(reported(source.formatted("443 ssl"), Verdict.DIFFERS))
                .contains("quic_retry on")
                .noneMatch(text -> text.startsWith("listen") || text.contains("Alt-Svc"));
        assertThat(reported(source.formatted("8443 ssl"), Verdict.UNSUPPORTED))
                .containsExactly("listen 443 quic reuseport");
        assertThat(completeOutput(source.formatted("443 ssl").replace("http3 on", "http3 off")))
                .doesNotContain("http3: true");
        assertThat(reported(source.formatted("443 ssl proxy_protocol"), Verdict.DIFFERS))
                .contains("listen 443 quic reuseport");
    }

    @Test
    void aLogReadsTheVariablesOfSetUnlessTheyDependOnThePath() throws IOException {
        String source = """
                log_format short '$app $status';
                server {
                  set $logged 1;
                  if (%s = probe) { set $logged 0; }
                  access_log /var/log/a.log short if=$logged;
                  location /a { set $app shop; return 204; }
                  location / { return 204; }
                }""";

        assertThat(completeOutput(source.formatted("$http_user_agent")))
                .contains("if: template: ${map.logged}", "probe: 0", "template: shop ${status}");
        assertThat(reported(source.formatted("$arg_a"), Verdict.UNSUPPORTED)).hasSize(1);
    }

    @Test
    void theCharsetOfFilesDoesNotMatterToAServerWithoutBodies() throws IOException {
        assertThat(completeOutput("server { charset utf-8; source_charset utf-8; return 301 /; }"))
                .contains("redirect:");
    }

    @Test
    void aTrustedProxyDoesNotChooseTheHostOfARedirect() throws IOException {
        String redirect = "return 301 https://$host$request_uri; }";

        assertThat(completeOutput("server { " + BEHIND_CDN + redirect))
                .contains("forwarded-headers: [x-forwarded-for]");
        assertThat(completeOutput("server { " + redirect)).doesNotContain("forwarded-headers");
    }

    @Test
    void anAddressFromAnotherHeaderReachesLimitsLogsAndScripts() throws IOException {
        String output = completeOutput(BEHIND_CDN + """
                limit_req_zone $binary_remote_addr zone=each:1m rate=1r/s;
                root /srv;
                location ~ \\.php$ { limit_req zone=each; include fastcgi.conf; fastcgi_pass unix:/run/php.sock; }
                """);

        assertThat(output)
                .contains("key: map:remote-addr", "${map.remote-addr} - ${auth.user}", "${header.cf-connecting-ip}")
                .contains("REMOTE_ADDR: template: ${map.remote-addr}")
                .doesNotContain("${client}");
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.0/8, '', false",
        "0.0.0.0/0, '', true",
        "10.0.0.0/8, deny 192.0.2.1;, true",
        "10.0.0.0/8, deny 192.0.2.1; real_ip_recursive on;, false"
    })
    void onlyTheLastForwardedAddressCountsWhereAClientCouldGainFromAnother(String proxies, String more, boolean hasMap)
            throws IOException {
        String output = completeOutput("set_real_ip_from %s; real_ip_header X-Forwarded-For; %s location / { %s }"
                .formatted(proxies, more, PASS));

        assertThat(output.contains("${map.remote-addr}")).isEqualTo(hasMap);
    }

    @Test
    void aHealthCheckAppliesToEveryPoolOfItsUpstream() throws IOException {
        String output = completeOutput("""
                upstream app { zone app 64k; server 10.0.0.1:80 slow_start=30s; server 10.0.0.2:80; }
                match alive { status ! 301-303 400-599; body ~ "all fine"; }
                server {
                    status_zone site;
                    location / { proxy_pass http://app; }
                    location @check { proxy_pass http://app; health_check uri=/up interval=10 fails=3 match=alive; }
                }
                """);

        assertThat(output)
                .contains("http: /up", "status: 200-300304-399", "body: all fine", "interval: 10s", "unhealthy: 3")
                .contains("when-all-down: refuse", "slow-start: 30s");
    }

    @ParameterizedTest
    @CsvSource({"'', tcp: true", "match=ping, tcp: send: PING expect: PONG", "udp, reply: false"})
    void aStreamServerHasAHealthCheckToo(String options, String expected) throws IOException {
        assertThat(completeOutput("""
                        stream {
                            upstream db { server 10.0.0.1:6379; }
                            match ping { send PING; expect ~ PONG; }
                            server { listen 6379 %s; proxy_pass db; health_check %s; }
                        }
                        """.formatted(options.equals("udp") ? options : "", options)))
                .contains(expected);
    }

    @Test
    void aTestThatAHealthCheckCannotMakeIsReported() throws IOException {
        assertThat(reported("""
                        upstream app { server 10.0.0.1:80; }
                        match alive { status 200; header X-Ready = yes; }
                        server { location / { proxy_pass http://app; health_check match=alive; } }
                        """, Verdict.UNSUPPORTED)).containsExactly("header X-Ready = yes");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            empty_gif;                                              | content-type: image/svg+xml
            root /srv; expires modified +2h;                        | expires: 2h
            root /srv; charset utf-8; source_charset UTF-8;         | charset: utf-8
            root /srv; index index.html public/start.html;          | ${path}public/start.html
            root /srv; index a.html $uri b.html;                    | index: [a.html]
            root /srv; try_files $uri @absent;                      | status: 500
            return 204 text;                                        | status: 204
            more_set_headers "X-A b" "X-B: c"; return 204;          | x-b: c
            limit_req zone=some; try_files /dev/null /other;        | limits: [some]
            limit_req zone=some; proxy_pass http://app;             | key: map:outsider missing: skip
            proxy_pass http://app;                                  | hash: cookie:SID
            add_header X-A: b; return 204;                          | x-a: b
            default_type text; return 200 a;                        | content-type: text/plain
            return 301 https://$server_addr/;                       | location: template: https://${local-address}/
            return 301 https://$http_x_forwarded_host/;             | https://${authority}/
            proxy_pass $scheme://10.0.0.2:$server_port;             | endpoints: [10.0.0.2:80]
            if ($binary = same) { return 410; }                     | status: 410
            proxy_pass http://app;                                  | read: per-try
            fastcgi_pass app; root /srv; fastcgi_read_timeout 5m;   | read: per-try
            add_header X-A $upstream_addr/$request_time; proxy_pass http://app; | ${endpoint}/${duration}
            add_header X-A a$upstream_addr; return 204;             | x-a: a
            return 200 $hostname/$time_iso8601/$ssl_cipher;         | ${hostname}/${time-iso}/${tls-cipher}
            error_page 495 496 497 /tls.html; return 204;           | status: 204
            """)
    void rarerFormsAreTranslated(String directives, String expected) throws IOException {
        assertThat(completeOutput("""
                        geo $binary_remote_addr $binary { default same; 10.0.0.0/8 other; }
                        geo $outside { default 1; 10.0.0.0/8 0; }
                        map $outside $outsider { 0 ""; 1 $binary_remote_addr; }
                        limit_req_zone $outsider zone=some:1m rate=1r/s;
                        upstream app { hash $scheme$cookie_SID; server 10.0.0.1:80; }
                        location /a/ { %s }
                        """.formatted(directives))).contains(expected);
    }

    @Test
    void theHostOfAServerWithExactNamesIsFixedText() throws IOException {
        assertThat(completeOutput("""
                        server { return 444; }
                        server { server_name a.example b.example;
                            location / { proxy_pass http://$host:81; }
                            location /tls { proxy_pass https://10.0.0.1; proxy_ssl_name $host; }
                        }
                        """)).contains("[a.example:81]", "[b.example:81]", "server-name: a.example");
    }

    @Test
    void aUserHeaderIsRemovedWhereAuthenticationIsOff() throws IOException {
        assertThat(completeOutput("""
                        auth_basic staff; auth_basic_user_file users; proxy_set_header X-User $remote_user;
                        location / { %s }
                        location /open { auth_basic off; %s }
                        """.formatted(PASS, PASS))).contains("${auth.user}", "remove: [x-user]");
    }

    @ParameterizedTest
    @CsvSource({
        "https://$host$request_uri, status: 302 port: 443",
        "=301 https://$host:$server_port$request_uri, status: 301 port: 8443",
        "301 =307 https://$http_host$request_uri, status: 307 port: 8443",
        "https://${server_name}:444$request_uri, status: 302 port: 444"
    })
    void clearTextOnATlsPortIsRedirected(String page, String expected) throws IOException {
        assertThat(completeOutput("server { listen 8443 ssl; root /srv; error_page 497 " + page + "; }"))
                .contains("redirect-to-https: " + expected);
    }

    @Test
    void anyOtherPageForClearTextOnATlsPortIsReported() throws IOException {
        assertThat(reported("server { listen 443 ssl; error_page 497 /tls.html; return 404; }", Verdict.UNSUPPORTED))
                .containsExactly("error_page 497 /tls.html");
    }

    @Test
    void theCaptureOfADefaultServersNameIsEmptyOnlyForOtherNames() throws IOException {
        String source = """
                server { server_name "~^www\\.(?<domain>.*example\\.org)$"; return 301 https://$domain$request_uri; }
                """;

        assertThat(completeOutput(source)).containsSubsequence("https://${map.domain}${uri}", "status: 400");
        assertThat(reported(source, Verdict.DIFFERS)).contains("return 301 https://$domain$request_uri");
    }

    @ParameterizedTest
    @CsvSource({
        "deny 192.0.2.1;, true",
        "location /a { deny 192.0.2.0/24; allow all; }, true",
        "deny 192.0.2.1; allow 192.0.2.0/24; deny all;, false",
        "listen [::]:80; deny 192.0.2.1;, false"
    })
    void aDenyListThatIpv6ClientsWouldPassIsReported(String directives, boolean isReported) throws IOException {
        List<String> differences = reported(
                "server { listen 80; " + directives + " } server { listen [::]:80; server_name b; }", Verdict.DIFFERS);

        assertThat(differences.contains("listen 80")).isEqualTo(isReported);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            fastcgi_index /index.php; include fastcgi.conf; fastcgi_pass 10.0.0.1:9; | index: index.php
            return 302 https://a_b/;                                                 | location: https://a_b/
            return 301 /a/../b;                                                      | location: /a/../b
            proxy_pass http://10.0.0.1/é;                                            | from: http://10.0.0.1/%C3%A9
            location /a/../b { return 410; } return 204;                             | status: 204
            """)
    void oddValuesAreTranslated(String directives, String expected) throws IOException {
        assertThat(completeOutput("location /a/ { " + directives + " }")).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rewrite ^ /a/../b last",
                "error_page 404 =204 /a",
                "proxy_set_header Host a:b",
                "proxy_set_header X-A $http_",
                "proxy_cookie_domain * a",
                "proxy_redirect /é /",
                "return 301 https://$arg_a/",
                "charset a/b"
            })
    void aValueThatHeadgateRejectsIsReported(String directive) throws IOException {
        assertThat(reported("location / { " + directive + "; " + PASS + " }", Verdict.UNSUPPORTED))
                .containsExactly(directive);
    }

    @Test
    void aMapMayHaveALongKey() throws IOException {
        String key = "k".repeat(2_000);

        assertThat(completeOutput("map $http_a $m { " + key + " 1; } server { return 200 $m; }"))
                .contains("? " + key + " : ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ssi_silent_errors on     | ssi on
            lua_package_path /a      | log_by_lua_file /a
            passenger_root /a        | passenger_enabled on
            geoip_country /a.dat     | add_header X-A $geoip_country_code
            """)
    void theSettingOfAMissingFeatureCountsOnlyIfThatIsUsed(String setting, String use) throws IOException {
        String source = "server { listen 80; " + setting + "; %s return 204; }";

        assertThat(reported(source.formatted(""), Verdict.UNNECESSARY)).containsExactly(setting);
        assertThat(reported(source.formatted(use + ";"), Verdict.UNSUPPORTED)).contains(setting);
    }

    @Test
    void anIpv6AddressHasItsOwnListenerBesideAllIpv4Addresses() throws IOException {
        assertThat(completeOutput(
                        "server { listen 80; return 401; } server { listen [::1]:80; location / { " + PASS + " } }"))
                .contains("bind: ipv4:80", "bind: [::1]:80", "pool:");
    }
}
