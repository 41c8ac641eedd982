package io.headgate.importer.nginx;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.source.Verdict;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Third-party modules, and directives without an effect. */
final class NginxModulesTest extends NginxImportFixture {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            modsecurity off; modsecurity_rules_file /a;             | modsecurity on;
            pagespeed off; pagespeed FileCachePath /a;              | pagespeed on;
            js_import a.js; js_set $v a.v;                          | add_header X-A $v;
            geoip2 /a.mmdb { $v country; } map $v $w { default 0; } | add_header X-A $w;
            geoip_city /a; log_format geo $geoip_city;              | access_log /a geo;
            split_clients $uri $v { * a; }                          | add_header X-A $v;
            secure_link $arg_md5;                                   | if ($secure_link = "") { return 403; }
            gunzip on;                                              | gzip_static always;
            upstream u { server 10.0.0.1; state /a; }               | location /u { proxy_pass http://u; }
            """)
    void aDefinitionCountsOnlyIfItIsUsed(String definition, String use) throws IOException {
        String source = "http { " + definition + " server { root /srv; %s } }";

        assertThat(completeOutput(source.formatted(""))).doesNotContain("deny");
        assertThat(imported(source.formatted(use)).findings())
                .anyMatch(it -> it.verdict().compareTo(Verdict.DIFFERS) > 0);
    }

    @Test
    void theMainFileMayTurnOnTheFirewallOfAnIncludedOne() throws IOException {
        assertThat(reported("server { modsecurity_rules_file /a; root /srv; }", Verdict.DENIED))
                .hasSize(1);
    }

    @Test
    void aDirectiveCountsOnlyInALocationThatRequestsReach() throws IOException {
        write("shared.conf", "ssi on;");
        String source = "server { root /srv; location @old { include shared.conf; } location / { %s } }";

        assertThat(reported(source.formatted(""), Verdict.UNSUPPORTED)).isEmpty();
        assertThat(reported(source.formatted("include shared.conf;"), Verdict.UNSUPPORTED))
                .containsExactly("ssi on");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            echo -n a $host; echo; echo -- -n; echo_flush;                    | a ${host}\\n-n\\n
            check_status;                                                     | stats: html
            vhost_traffic_status_display; vhost_traffic_status_display_format html; | stats: prometheus
            more_set_headers -s 404 -s "500 503" -t "" "X-A: b"; return 404;  | 'regex: 404|500|503'
            more_set_headers -a "X-A: b"; return 204;                         | add: x-a: b
            more_set_input_headers "X-A: $host"; PASS                         | set: x-a: template: ${host}
            more_clear_input_headers X-A X-B-*; PASS                          | remove: [x-a] remove-prefixes: [x-b-]
            """)
    void aModulesDirectiveIsTranslated(String directives, String expected) throws IOException {
        assertThat(completeOutput("location / { " + directives.replace("PASS", PASS) + " }"))
                .contains(expected);
    }

    @ParameterizedTest
    @CsvSource({"proxy_set_header X-B $http_x_a;", "error_page 502 = @other;", "rewrite ^/a /b last;"})
    void aChangedRequestHeaderThatOthersWouldSeeIsDenied(String other) throws IOException {
        assertThat(reported("location / { more_clear_input_headers X-A; " + other + PASS + " }", Verdict.DENIED))
                .containsExactly("more_clear_input_headers X-A");
    }

    @Test
    void anIgnoredFileIsHiddenOnlyInListings() throws IOException {
        String source = "location / { root /srv; fancyindex on; fancyindex_ignore %s; }";

        assertThat(completeOutput(source.formatted("^a.txt$ \\.bak$ theme index.html")))
                .containsOnlyOnce("hide:")
                .containsSubsequence("regex: ", "hide: [a?txt *.bak *theme*]", "files: root: /srv");
        assertThat(output(imported(source.formatted("[0-9]")))).doesNotContain("listing");
        assertThat(reported(source.formatted("\\.html$"), Verdict.UNSUPPORTED)).hasSize(1);
    }

    @Test
    void anUpstreamKeepsItsCheckAndPolicy() throws IOException {
        assertThat(completeOutput("""
                        upstream app {
                            server 10.0.0.1; fair;
                            check interval=3000 fall=4 type=http;
                            check_http_send "HEAD /up HTTP/1.1\\r\\nHost: a.test\\r\\n\\r\\n";
                            check_http_expect_alive http_2xx http_4xx;
                        }
                        location / { proxy_pass http://app; }
                        """))
                .contains("policy: least-request", "http: /up method: HEAD host: a.test status: 200-299400-499")
                .contains("unhealthy: 4 healthy: 2 interval: 3s timeout: 1s");
    }
}
