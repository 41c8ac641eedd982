package io.headgate.importer.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class StickTablesTest {
    private static final String TABLE = "stick-table type ip size 1m expire 5m"
            + " store conn_cur,conn_rate(3s),gpc0,http_req_rate(10s),http_err_rate(1m); ";

    private static final String ROUTES = "; use_backend a if { path_beg /a }; use_backend b if { path_beg /b };"
            + " use_backend c if { path_beg /c }; server y y:80; backend a; server a a:80; backend b; server b b:80;"
            + " backend c";

    @TempDir
    private Path directory = Path.of("");

    private String imported(String lines) throws IOException {
        return ImportedProxy.listen(directory, lines).complete();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    track-sc0 src; http-request deny if { sc0_conn_cur ge 10 }        | { concurrency: 9, key: client }
    deny if { src_conn_cur ge 10 }; http-request track-sc1 src        | { concurrency: 10, key: client }
    track-sc0 src; http-request deny if { sc_conn_rate(0) gt 20 }     | rate: "2000/3s", burst: 2000
    track-sc0 src; http-request deny unless { src_conn_rate lt 20 }   | rate: "1900/3s", burst: 1900
    track-sc0 base32+src; http-request deny if { sc0_conn_cur gt 1 }  | ${client}
    track-sc0 hdr_ip(x-forwarded-for,-1); http-request deny if { sc0_http_req_rate gt 5 } | key: "map:x-forwarded-for"
    """)
    void aCounterBecomesALimit(String rules, String expected) throws IOException {
        assertThat(imported(TABLE + "http-request " + rules)).contains(expected, "limits: [app");
    }

    @ParameterizedTest
    @CsvSource({"'', 500", "alpn h2, 500", "alpn http/1.1, 5", "no-alpn, 5"})
    void aConnectionHasManyRequestsInFlightOnlyWithHttp2(String options, int requests) throws IOException {
        ImportedProxy imported = ImportedProxy.of(directory, """
            listen app
              mode http
              bind :443 ssl crt a.pem %s
              stick-table type ip size 1m store conn_cur
              tcp-request connection track-sc0 src
              tcp-request connection reject if { sc0_conn_cur gt 5 }
              server a a:80
            """.formatted(options));

        assertThat(imported.complete()).contains("concurrency: " + requests + ",");
        assertThat(imported.result().findings())
                .anyMatch(finding -> finding.message().contains(": " + requests + " in flight."));
    }

    @Test
    void aTcpListenerCannotLimitTheConnectionsOfAClient() throws IOException {
        ImportedProxy imported = ImportedProxy.of(directory, """
            listen db
              bind :5432
              stick-table type ip size 1m store conn_cur
              tcp-request connection track-sc0 src
              tcp-request connection reject if { sc0_conn_cur gt 5 }
              server a a:5432
            """);

        assertThat(imported.result().isSuccess()).isFalse();
        assertThat(imported.output()).doesNotContain("protocol: tcp");
    }

    @ParameterizedTest
    @CsvSource({"deny, 403", "deny deny_status 429, 429"})
    void aLimitRejectsWithThePageOfItsRule(String action, int status) throws IOException {
        Files.writeString(directory.resolve("page.http"), "HTTP/1.0 " + status + " No\r\n\r\nslow");

        assertThat(imported(TABLE + "errorfile " + status + " page.http; http-request track-sc0 src; http-request "
                        + action + " if { sc0_http_req_rate gt 9 }"))
                .contains(
                        "internal-redirect: { route: error-429 }" + (status == 429 ? "" : ", as: " + status) + " }]",
                        "respond: { status: " + status + ", body: slow }");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    :81         | track-sc0 src                                    | gt 9 }                 | key: client
    :81         | set-src hdr(a); http-request track-sc0 src       | gt 9 }                 | key: "map:table-key"
    10.0.0.1:81 | track-sc0 hdr(a)                                 | gt 9 }                 | "10.0.0.1 81": { template
    /run/a.sock | track-sc0 cook(a)                                | gt 9 }                 | default: { template
    :81         | track-sc0 src                                    | gt 9 } !{ src 1.2.3.4 } | 1.2.3.4/32
    :81         | track-sc0 src                                    | gt 5 }                 | limits: [app-2, app]
    """)
    void frontendsThatTrackOneTableShareALimit(String bind, String tracker, String condition, String expected)
            throws IOException {
        String output = imported(TABLE + "http-request track-sc0 src; http-request deny if { sc0_http_req_rate gt 9 };"
                + " listen b; mode http; bind " + bind + "; http-request " + tracker + " table app;"
                + " http-request deny if { sc0_http_req_rate " + condition);

        assertThat(output)
                .containsOnlyOnce("rate: \"9/10s\"")
                .contains(expected)
                .doesNotContain("limits: [app-2]");
    }

    @Test
    void aFrontendThatOnlyTracksIsReported() throws IOException {
        ImportedProxy imported = ImportedProxy.listen(
                directory,
                TABLE + "http-request track-sc0 src; http-request deny if { sc0_http_req_rate gt 9 };"
                        + " listen b; mode http; bind :81; http-request track-sc0 src table app");

        assertThat(imported.reported(Verdict.DIFFERS)).contains("http-request track-sc0 src table app");
    }

    @Test
    void aFlagThatARateSetsBecomesABan() throws IOException {
        String output = imported(TABLE + "tcp-request connection reject if { src_get_gpc0 gt 0 };"
                + " tcp-request connection track-sc1 src; acl flag sc1_inc_gpc0 ge 0;"
                + " http-request deny if { sc1_http_req_rate gt 9 } flag");

        assertThat(output).containsOnlyOnce("rate: \"9/10s\"").contains("ban: 5m", "limits: [app]");
    }

    @Test
    void aFlagThatAnythingElseSetsIsDenied() throws IOException {
        ImportedProxy imported = ImportedProxy.listen(
                directory,
                TABLE + "http-request track-sc0 src;"
                        + " http-request deny if { sc0_get_gpc0 gt 0 }; http-request sc-inc-gpc0(0) if { path /trap }");

        assertThat(imported.reported(Verdict.DENIED)).hasSize(1);
    }

    @Test
    void conditionsOfCountersDoNotRepeatTheRoutes() throws IOException {
        String output = imported(TABLE + "http-request track-sc0 hdr(x-key) if { hdr(x-key) -m found };"
                + " http-request track-sc0 src; acl busy sc0_http_req_rate gt 9; acl busy sc0_http_err_rate gt 3;"
                + " http-request deny if busy { path_beg /login }" + ROUTES);

        assertThat(output)
                .containsOnlyOnce("pool: b")
                .contains("limits: [app, app-2]", "\"map:counted\"]", "/login.*", "${client}");
    }

    @Test
    void aConditionThatMakesNoDifferenceDoesNotRepeatTheRoutes() throws IOException {
        assertThat(imported("http-request set-var(txn.a) int(1) if { cook(a) b }" + ROUTES))
                .containsOnlyOnce("pool: b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    stick on dst                                        | ["a:80", { address: "10.0.0.9:80", backup: 1 }]
    stick on int(1); server b b:80 backup               | "b:80", backup: 2 }, { address: "10.0.0.9:80", backup: 1 }
    stick on src,ipmask(24)                             | source: { prefix4: 24 }
    stick store-response res.cook(id); stick match req.cook(id) | persistence: { cookie: id-endpoint }
    appsession id len 52 timeout 3h                     | persistence: { cookie: id-endpoint }
    stick on payload_lv(43,1) if { req.ssl_hello_type 1 } | persistence: { source: true }
    cookie s insert dynamic; stick on src               | persistence: { cookie: s }, policy: maglev, hash: source
    balance hash req.cook(id)                           | hash: "cookie:id"
    """)
    void aStickRuleBecomesPersistence(String rules, String expected) throws IOException {
        assertThat(imported("server a a:80; " + rules)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stick on dst", "stick on url_param(id)", "balance url_param id"})
    void aRuleWithoutATranslationIsUnsupportedUnlessThereIsOneServer(String rule) throws IOException {
        assertThat(ImportedProxy.listen(directory, rule + "; server b b:80 backup")
                        .reported(Verdict.UNSUPPORTED))
                .containsExactly(rule);
        assertThat(ImportedProxy.listen(directory, rule).reported(Verdict.UNSUPPORTED))
                .isEmpty();
    }
}
