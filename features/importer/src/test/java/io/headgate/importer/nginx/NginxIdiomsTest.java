package io.headgate.importer.nginx;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.ImportResult;
import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Less common uses of nginx's own directives and variables. */
final class NginxIdiomsTest extends NginxImportFixture {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            add_header "" ""; proxy_set_header "" ""; proxy_set_body $request_body; | pool:
            set $limit_rate 0;                                          | pool:
            proxy_set_header X-A $request_time/$bytes_sent$ssl_session_id$upstream_connect_time; | x-a: 0.000/0
            proxy_set_header X-A $is_request_port$request_port;         | ${map.is_request_port}${map.request_port}
            proxy_set_header X-A a$elsewhere;                           | x-a: a
            proxy_cookie_path / "/; Partitioned";                       | ${1}/; Partitioned
            proxy_cookie_path ~^(.+)$ "$1; Secure";                     | ${1}${2}; Secure
            root /srv; try_files $uri =444;                             | drop: true
            """)
    void aDirectiveOfAForwardingLocationIsTranslated(String directives, String expected) throws IOException {
        assertThat(completeOutput("""
                server { location / { %s %s } }
                server { server_name b.test; set $elsewhere 1; return 204; }
                """.formatted(directives, PASS))).contains(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            = /status | $fastcgi_script_name      | forward | SCRIPT_FILENAME: template: ${path}
            /status   | \\$fastcgi_script_name    | forward | \\${path}
            ~ \\.php$ | $fastcgi_script_name      | 404     | SCRIPT_FILENAME: template: ${path}
            /         | /index.php                | forward | SCRIPT_FILENAME: /index.php
            """)
    void aScriptNameWithoutADirectoryIsSentAsItIs(String location, String name, String ifMissing, String expected)
            throws IOException {
        assertThat(completeOutput("""
                root /srv;
                location %s { include fastcgi_params; fastcgi_param SCRIPT_FILENAME %s; fastcgi_pass 127.0.0.1:9000; }
                """.formatted(location, name))).contains("if-missing: " + ifMissing, expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            if ($time_iso8601 ~ "^(?<day>[^T]+)") {} access_log /log/$day; | path: /log/all
            if (-f $document_root/../shared/down) { return 503; }         | root: /srv/www/../shared try: [/down]
            error_page 403 404 /errors/$status.html;                      | path: /errors/404.html
            error_page 403 404 @e; location @e { return 200 $status; }    | body: 403
            listen 443 ssl; error_page 497 https://$host$uri?$args;       | redirect-to-https: status: 302
            listen 443 ssl; error_page 497 @s; location @s { return 308 https://$host$request_uri; } | status: 308
            listen 443 ssl; return 301 https://$ssl_server_name/new;      | https://${host}/new
            return 301 $host$request_uri;                                 | location: template: ${host}${uri}
            return 301 https://$hostname/;                                | https://${hostname}/
            set $b b.test; proxy_ssl_verify on; proxy_ssl_name $b; location / { proxy_pass https://c; } | name: b.test
            proxy_hide_header X-A:; location / { PASS }                   | pool:
            proxy_cookie_domain a $host; proxy_cookie_domain b ""; location / { PASS }         | (?i:b)
            add_header A 1; location / { add_header_inherit merge; add_header A 2; }           | a: 2 1
            auth_request /a; location = /a { proxy_pass http://b/v?m=$request_method; }        | /v?m=${method}
            """)
    void aDirectiveOfAServerIsTranslated(String directives, String expected) throws IOException {
        assertThat(completeOutput("server { root /srv/www; " + directives.replace("PASS", PASS) + " }"))
                .contains(expected);
    }

    @Test
    void theLocationOfAnAuthRequestMayDecideItself() throws IOException {
        String source = """
                location ~ ^/check/(\\w+) {
                    internal;
                    if ($http_x_key = "") { return 401; }
                    if ($http_x_key = known) { return 204; }
                    rewrite ^/check(.*) /verify$1 break;
                    proxy_pass http://10.0.0.2;
                }
                location / { satisfy %s; auth_request /check/staff; %s }
                """;

        assertThat(completeOutput(source.formatted("all", PASS)))
                .contains("respond: status: 401", "path: /verify/staff")
                .containsOnlyOnce("auth: check-staff");
        assertThat(reported(source.formatted("any", PASS), Verdict.DENIED))
                .containsExactly("auth_request /check/staff");
    }

    @Test
    void aVariableOfAuthRequestSetNeedsAnEquivalentOnlyWhereItHasAValue() throws IOException {
        String source = """
                location = /check { %s }
                location / {
                    auth_request /check;
                    auth_request_set $part $upstream_cookie_part;
                    if ($part) { add_header X-Part 1; }
                    %1$s %s
                }
                """;

        assertThat(completeOutput(source.formatted(PASS, ""))).doesNotContain("x-part");
        assertThat(reported(source.formatted(PASS, "proxy_set_header X-A $part;"), Verdict.UNSUPPORTED))
                .containsExactly("proxy_set_header X-A $part");
    }

    @Test
    void anUpstreamWhoseServersAreDownRespondsWith502() throws IOException {
        assertThat(completeOutput("upstream u { server 127.0.0.1 down; } location / { proxy_pass http://u; }"))
                .contains("status: 502")
                .doesNotContain("pool");
    }

    @Test
    void severalLinesOfTheRealIpHeaderAreReportedAsADifference() throws IOException {
        ImportResult result =
                imported("set_real_ip_from 10.0.0.5; real_ip_header X-Real-IP; server { return 200 $remote_addr; }");

        assertThat(result.findings())
                .anyMatch(it -> it.verdict() == Verdict.DIFFERS && it.message().contains("first of several lines"));
    }

    @Test
    void onlyAnErrorPageThatDecidesTheStatusKeepsTheMethod() throws IOException {
        String source = "error_page 404 %s@app; location @app { " + PASS + " }";

        assertThat(reported(source.formatted(""), Verdict.DIFFERS)).containsExactly("error_page 404 @app");
        assertThat(reported(source.formatted("= "), Verdict.DIFFERS)).isEmpty();
    }

    @Test
    void theMachinesNameSelectsAServer() throws IOException {
        assertThat(completeOutput("server { return 404; } server { server_name $hostname; return 204; }"))
                .containsSubsequence("${host} ${hostname}", "status: 204", "status: 404");
    }

    @Test
    void aCertificateWithVariablesIsListedForEachName() throws IOException {
        String source = """
                map $ssl_server_name $key { b.test two; default one; }
                server {
                    listen 443 ssl; server_name %s; return 204;
                    ssl_certificate /tls/$ssl_server_name.pem; ssl_certificate_key /tls/$key.key;
                }""";

        assertThat(completeOutput(source.formatted("a.test b.test")))
                .contains("cert: /tls/a.test.pem key: /tls/one.key", "cert: /tls/b.test.pem key: /tls/two.key");
        assertThat(imported(source.formatted("a.test b.test")).findings())
                .anyMatch(finding -> finding.message().contains("421"));
        assertThat(imported(source.formatted("a.test")).findings())
                .noneMatch(finding -> finding.message().contains("421"));
        assertThat(reported(source.formatted("*.test"), Verdict.UNSUPPORTED)).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            root /srv;                                 | error-pages: [status: 429 as: 503]
            limit_req_status 403;                      | error-pages: [status: 429 as: 403]
            error_page 503 /$status.html;              | status: 429 as: 503 internal-redirect: path: /503.html
            error_page 429 /a; error_page 503 =200 /b; | status: 429 as: 200 internal-redirect: path: /b
            """)
    void aLimitRejectsWithTheStatusAndThePageOfNginx(String directives, String expected) throws IOException {
        String source = """
                limit_req_zone $binary_remote_addr zone=z:1m rate=1r/s;
                server { location / { limit_req zone=z; %s %s } }""".formatted(directives, PASS);

        assertThat(completeOutput(source)).contains(expected);
        assertThat(reported(source, Verdict.DIFFERS)).doesNotContain("limit_req zone=z");
    }

    @Test
    void aFallbackForUnbufferedBodiesIsReported() throws IOException {
        String source = "location / { proxy_request_buffering %s; error_page 502 = @b; %2$s } location @b { %2$s }";

        assertThat(reported(source.formatted("off", PASS), Verdict.DIFFERS)).contains("error_page 502 = @b");
        assertThat(reported(source.formatted("on", PASS), Verdict.DIFFERS)).doesNotContain("error_page 502 = @b");
    }

    @Test
    void aRedirectOfPlainHttpToTheRequestedPortIsReported() throws IOException {
        String source = "server { listen 8443 ssl; error_page 497 https://%s$request_uri; return 204; }";

        assertThat(imported(source.formatted("$http_host")).findings())
                .anyMatch(finding -> finding.message().contains("redirect-to-https.port"));
        assertThat(imported(source.formatted("$host:$server_port")).findings())
                .noneMatch(finding -> finding.message().contains("redirect-to-https.port"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            internal;                                                 | return 204;                 | false
            internal; if ($request_method = OPTIONS) { return 204; }  | return 204;                 | false
            internal;                                                 | rewrite ^/a /check last;    | true
            internal;                                                 | rewrite ^/a/(.*) /$1 last;  | true
            add_header A b;                                           | return 204;                 | true
            """)
    void anAuthLocationRejectsBodiesOnlyIfTheyCanReachIt(String own, String other, boolean rejects) throws IOException {
        ImportResult result = imported("""
                location / { auth_request /check; %1$s }
                location /a { %3$s }
                location = /check { %2$s proxy_pass_request_body off; %1$s }
                """.formatted(PASS, own, other));

        assertThat(reported(result, Verdict.DIFFERS).contains("proxy_pass_request_body off"))
                .isEqualTo(rejects);
        assertThat(output(result).contains("max-body: 0")).isEqualTo(rejects);
    }

    @Test
    void aLongListOfAlternativesIsDivided() throws IOException {
        String list = IntStream.range(0, 110)
                .mapToObj(i -> "crawler" + i + "[|]" + "x".repeat(30))
                .collect(Collectors.joining("|"));

        assertThat(completeOutput("""
                        map $http_referer $spam { "~*%s" 1; }
                        server { if ($http_user_agent ~* "^(%1$s)") { return 403; } return 200 $spam; }
                        """.formatted(list)))
                .contains("(?is)(crawler0[|]", "crawler109[|]" + "x".repeat(30) + ").*")
                .doesNotContain(list);
    }

    @Test
    void aStreamServerMayNameItsEndpointInAVariable() throws IOException {
        ImportResult result = imported("""
                stream {
                    map "" $host_name { default db.internal; }
                    server { listen 81; set $port 5432; limit_conn clients 5; proxy_pass $host_name:$port; }
                }""");

        assertThat(output(result)).contains("db.internal:5432");
        assertThat(reported(result, Verdict.UNSUPPORTED)).containsExactly("limit_conn clients 5");
    }
}
