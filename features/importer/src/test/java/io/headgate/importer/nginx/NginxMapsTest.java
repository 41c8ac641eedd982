package io.headgate.importer.nginx;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.ImportResult;
import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the form of maps and the findings about them. The comparison with nginx tests their values. */
final class NginxMapsTest extends NginxImportFixture {

    private static String repeated(int count, String text) {
        return IntStream.range(0, count)
                .mapToObj(i -> text.replace("#", String.valueOf(i)))
                .collect(Collectors.joining("\n"));
    }

    @Test
    void aListOfRedirectsBecomesOneRouteWithOneMap() throws IOException {
        assertThat(output(imported(repeated(9, "rewrite ^/a#$ /b# permanent;") + "location / { return 204; }")))
                .containsOnlyOnce("redirect:")
                .contains("${map.redirects}${?query}", "/a8: /b8");
    }

    @Test
    void anIncludedTableStaysInItsFileUnlessItHasVariables() throws IOException {
        Files.writeString(directory.resolve("fixed.map"), "# Old pages\r\n/a /b;\r\n\"/c d\" /e; # rare\r\n");
        Files.writeString(directory.resolve("other.map"), "/f /g;\n/h /i;\n/j /$host;\n");
        Files.writeString(directory.resolve("office.geo"), "10.0.0.0/8 1;\n192.0.2.1 1;\n");
        ImportResult result = imported("""
                map $request_uri $moved { include *.map; }
                geo $office { include office.geo; }
                location / { if ($office) { return 204; } return 301 $moved; }
                """);

        assertThat(output(result))
                .contains("fixed.map", "office.geo", "/f: /g")
                .doesNotContain("/a: /b", "other.map", "192.0.2.1");
        assertThat(result.problems()).isEmpty();
    }

    @Test
    void independentMapsAndConditionsLeaveOneRoute() throws IOException {
        ImportResult result = imported("""
                %s
                location / { %s %s }
                """.formatted(
                        repeated(6, "map $http_m# $m# { a 1; b 2; }"),
                        repeated(6, "if ($http_s#) { set $s# 1; } proxy_set_header X-# $m#$s#;"),
                        PASS));

        assertThat(output(result)).containsOnlyOnce("pool:");
    }

    @Test
    void conditionalHeadersBecomeRules() throws IOException {
        ImportResult result = imported("""
                location / {
                    if ($request_method = GET) { add_header X-A 1; add_header X-Get 1; }
                    add_header X-A 1;
                    %s
                }
                """.formatted(PASS));

        assertThat(output(result))
                .containsOnlyOnce("pool:")
                .containsOnlyOnce("x-a:")
                .contains("{ match: { method: [GET] }, success: { add: { x-get: \"1\" } } }");
    }

    @Test
    void aValueThatAnIfHasRuledOutGetsNoRoute() throws IOException {
        ImportResult result = imported("""
                map $http_x_site $site { default ""; a /srv/a; b /srv/b; }
                location / { if ($site = "") { return 404; } root $site; }
                """);

        assertThat(reported(result, Verdict.UNSUPPORTED)).isEmpty();
        assertThat(output(result)).contains("/srv/a", "/srv/b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            limit_req zone=writes;   | key: "map:writer", missing: skip
            limit_req zone=pages;    | key: "${client}${decoded-path}"
            expires $lifetime;       | { text/css: 30d, text/html: no-cache, text/xml: "off" }
            """)
    void aMapSuppliesASetting(String directive, String expected) throws IOException {
        ImportResult result = imported("""
                map $request_method $writer { GET ""; default $binary_remote_addr; }
                map $sent_http_content_type $lifetime { text/css 1M; text/html epoch; text/xml never; }
                limit_req_zone $writer zone=writes:1m rate=1r/s;
                limit_req_zone $binary_remote_addr$uri zone=pages:1m rate=1r/s;
                location / { %s %s }
                """.formatted(directive, PASS));

        assertThat(reported(result, Verdict.UNSUPPORTED)).isEmpty();
        assertThat(output(result)).contains(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            proxy_cookie_domain localhost $host       ; with: { template: "${1}${host}" }
            more_clear_headers X-Debug-*              ; remove-prefixes: [x-debug-]
            more_set_headers -s '404 410' 'X-Gone: 1' ; template: "${status}", regex: "404|410"
            """)
    void aHeaderIsEditedByItsValueOrByTheStatus(String directive, String expected) throws IOException {
        ImportResult result = imported("location / { %s; %s }".formatted(directive, PASS));

        assertThat(reported(result, Verdict.UNSUPPORTED)).isEmpty();
        assertThat(output(result)).contains(expected);
    }

    @Test
    void splitClientsBecomesASplit() throws IOException {
        ImportResult result = imported("""
                split_clients $remote_addr $app { 0.5% next; * stable; }
                server { location / { proxy_pass http://$app; proxy_set_header Host $host; } }
                """);

        assertThat(output(result))
                .contains("split: { next-80: 50, stable-80: 9950 }", "persistence: { source: true }")
                .doesNotContain("pool:");
        assertThat(reported(result, Verdict.DIFFERS)).contains("split_clients $remote_addr $app");
    }

    @Test
    void aFlagThatOnlyTheServersScriptReadsDoesNotCopyTheLocations() throws IOException {
        String output = output(imported("""
                server {
                    root /srv;
                    set $flag "";
                    if ($arg_a = "") { set $flag "${flag}a"; }
                    if (-f $document_root/b$uri) { set $flag "${flag}b"; }
                    if ($flag = ab) { return 410; }
                    if (-f $document_root/c$uri) { set $flag "${flag}c"; }
                    if ($flag = ac) { return 409; }
                    location /only { return 418; }
                }
                """));

        assertThat(output).containsOnlyOnce("418").containsOnlyOnce("410").containsOnlyOnce("/b${path}");
    }

    @Test
    void variablesWithoutAnEquivalentHaveAStandInOnlyInHeaders() throws IOException {
        ImportResult result = imported("""
                server {
                    root /srv;
                    add_header X-Node $hostname;
                    add_header X-Protocol $http2;
                    add_header Last-Modified $date_gmt;
                    location /a { if ($ssl_cipher = a) { return 403; } }
                }
                """);

        assertThat(output(result)).contains("${hostname}", "h2c", "remove: [last-modified]");
        assertThat(reported(result, Verdict.DIFFERS)).contains("add_header Last-Modified $date_gmt");
        assertThat(reported(result, Verdict.DENIED)).hasSize(1);
    }

    @Test
    void anEmptyResponseExpiresByTheTypeThatNginxGivesIt() throws IOException {
        ImportResult result = imported("""
                map $sent_http_content_type $lifetime { default off; text/plain 1h; }
                server { default_type text/plain; location = /ping { expires $lifetime; return 204; } }
                """);

        assertThat(output(result)).contains("expires: 1h");
    }

    @Test
    void aWildcardServerNameInARedirectBecomesTheRequestedHost() throws IOException {
        ImportResult result =
                imported("server { server_name *.example.com; return 301 https://$server_name$request_uri; }");

        assertThat(output(result)).contains("redirect: { status: 301, scheme: https }");
        assertThat(reported(result, Verdict.DIFFERS)).contains("return 301 https://$server_name$request_uri");
    }

    @Test
    void thePathFromBeforeARewriteFillsHeadersButDecidesNoRestriction() throws IOException {
        ImportResult result = imported("""
                set $before $uri;
                rewrite ^/old/(.*)$ /$1 last;
                location /a { proxy_set_header X-Before $before; %1$s }
                location /b { if ($before ~ secret) { return 403; } %1$s }
                """.formatted(PASS));

        assertThat(reported(result, Verdict.DIFFERS)).contains("proxy_set_header X-Before $before");
        assertThat(reported(result, Verdict.DENIED)).containsExactly("if ($before ~ secret)");
    }

    @Test
    void aMapWithARowForAnInternalRedirectIsReported() throws IOException {
        ImportResult result = imported("""
                map $uri $moved { /index.html /; }
                server { root /srv; if ($moved) { return 301 $moved; } }
                """);

        assertThat(reported(result, Verdict.DIFFERS)).contains("if ($moved)");
    }

    @Test
    void theLocationsAfterARewriteAreWrittenOnce() throws IOException {
        ImportResult result = imported("""
                rewrite ^/(en|de)/(.*)$ /$2 last;
                location /a { return 201; }
                location /b { return 202; }
                """);

        assertThat(output(result)).containsOnlyOnce("201").contains("not: [{ mark: locations }]");
    }

    @Test
    void aLongValueThatRoutesRepeatIsWrittenOnce() throws IOException {
        String rules = repeated(20, "deny 10.0.#.0/24;");
        ImportResult result = imported(rules + "location /a { %1$s } location /b { %1$s }".formatted(PASS));

        assertThat(output(result)).containsOnlyOnce("10.0.19.0/24").contains("access: &access", "access: *access");
    }
}
