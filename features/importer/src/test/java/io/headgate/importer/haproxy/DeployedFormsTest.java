package io.headgate.importer.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.source.Finding;
import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests files that are absent or odd, addresses that overlap, and older spellings of rules. */
@Tag("slow")
final class DeployedFormsTest {
    @TempDir
    private Path directory = Path.of("");

    private String imported(String lines) throws IOException {
        return ImportedProxy.listen(directory, lines).complete();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    errorfile 503 /absent/down.http                     | error-pages: [{ status: 503, file: /absent/down.html }]
    errorfile 403 /absent/no; http-request deny if METH_PUT | error-pages: [{ status: 403, file: /absent/no.body }]
    http-request return file /absent/a.txt if METH_PUT  | file: /absent/a.txt, as: 200
    errorfile 408 /absent/late.http                     | error-pages: [{ status: 408, file: /absent/late.html }]
    http-error status 431 content-type a/b string big   | error-pages: [{ status: 431, content-type: a/b, body: big }]
    reqirep ^A:(.*)$ B:\\1                              | add: { b: { template: "${header.a}" } }
    errorfile 503 /dev/null                             | pool: app
    http-request return status 204 string a if METH_PUT | respond: { status: 204 }
    bind :443 ssl crt /absent/certs/                    | protocol: https
    use_backend %[hdr(host),lower,map(/absent/h.map)]   | pool: app
    http-request set-header A %[src,map_ip(/absent/n.map)] | match: network, file: /absent/n.map
    option httpchk OPTIONS *; default-server check      | http: /, method: OPTIONS
    option httpchk get http://a.test/\u00e4; default-server check | host: a.test, http: /%C3%A4, method: GET
    option httpchk HEAD /; http-check expect min-recv 1 string up; default-server check | method: GET
    option httpchk; http-check expect status 200,404; http-check disable-on-404; default-server check | status: "200"
    server a a:80 track b/a; backend b; option httpchk /up; server a a:81 check | health-port: 81
    cookie "a b" insert dynamic maxlife 3600            | persistence: { cookie: endpoint, ttl: 1h }
    rate-limit sessions 10                              | rate: 1000/s, key: all
    option http-restrict-req-hdr-names delete           | header-underscores: drop
    http-request deny unless { src -f /absent/a 10.0.0.1 } | match: network, file: /absent/a.map
    http-request deny if { hdr(host) -i -f /absent/h }  | ignore-case: true, file: /absent/h.map
    http-request deny unless { urlp(a%5B%5D) b }        | ;])a%5B%5D=b(?:[
    balance                                             | read: per-try
    http-request deny if { method get }                 | template: "${method}", regex: get
    http-request deny unless { dst 10.0.0.0/8 }         | key: "${local-address}", match: network
    http-request redirect location /a keep-query if METH_PUT | "/a${?query}"
    reqirep ^Host:.* Host:\\ a.test                     | rewrite: { host: a.test }
    rspirep ^Location:\\ http://(.*) Location:\\ https://\\1 | with: { template: "https://${1}" }
    rspirep ^(Set-Cookie:.*) \\1;Secure                 | secure: true
    http-request set-header A %H/%[ssl_fc_protocol]    | a: { template: "${hostname}/" }
    http-response set-header A %s; server a 10.0.0.1:80 | entries: { "10.0.0.1:80": a, "10.0.0.9:80": z }
    http-request replace-path ^/a/(.*) /\\1; stats enable | stats: html
            reqidel ^X-Debug.*                                  | remove-prefixes: [x-debug]
    rspadd A:\\ b; redirect location /a                 | location: /a
    """)
    void formsAreTranslated(String lines, String expected) throws IOException {
        assertThat(imported(lines).replace("\"", "")).contains(expected.replace("\"", ""));
    }

    @Test
    void aPageIsFoundInASubdirectoryOfAnotherName() throws IOException {
        Files.writeString(
                Files.createDirectory(directory.resolve("pages")).resolve("down.http"), "HTTP/1.0 503 X\n\nsoon");

        assertThat(imported("errorfile 503 /absent/errors/down.http")).contains("body: soon");
    }

    @Test
    void aLargeOrBinaryPageStaysInAFile() throws IOException {
        Files.writeString(
                directory.resolve("large.http"), "HTTP/1.0 200 OK\nContent-Type: a/b\n\n" + "x".repeat(70_000));
        Files.write(directory.resolve("icon"), new byte[] {0, 1});

        assertThat(imported("errorfile 503 large.http; http-request return file icon if METH_PUT"))
                .containsPattern("status: 503, file: \\S*large.html\"?, content-type: \"?a/b\"?, as: 200")
                .contains(directory.resolve("icon").toString());
    }

    @Test
    void unsetVariablesInTheAddressOfAServerAreReadByHeadgate() throws IOException {
        ImportedProxy imported =
                ImportedProxy.listen(directory, "server a ${A}:${P} check; server b \"$B\"; server c db.${C}:80");

        assertThat(imported.reported(Verdict.UNSUPPORTED)).isEmpty();
        assertThat(imported.result().yaml()).contains("!env \"${A}:${P}\"", "!env \"${B}\"", "!env \"db.${C}:80\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    bind *:${P}; http-request set-header A %[dst_port]  | !env "ipv4:${P}"
    bind "${A}:81"                                      | !env "${A}:81"
    bind "$B",:81                                       | !env "${B}"
    bind :443 ssl crt "${D}/a.pem"                      | !env "${D}/a.pem"
    http-request set-header A "Bearer ${T}"             | !env "Bearer ${T}"
    redirect location "$U"                              | !env "${U}"
    stats enable; stats auth "${U}:${P}"                | stats.htpasswd
    """)
    void otherUnsetVariablesAreReadByHeadgate(String lines, String expected) throws IOException {
        ImportedProxy imported = ImportedProxy.listen(directory, lines);

        imported.complete();
        assertThat(imported.result().yaml()).contains(expected).doesNotContain("65535", "240.255", "unset0");
    }

    @Test
    void anEmptyVariableInAPatternMatchesNothing() throws IOException {
        String yaml = ImportedProxy.listen(directory, "http-request deny if !{ hdr(key) \"$T\" }")
                .result()
                .yaml();
        Matcher regex = Pattern.compile("regex: !env '([^']*)'").matcher(yaml);

        assertThat(regex.find()).as(yaml).isTrue();
        assertThat("a+b").matches(regex.group(1).replace("${T}", "a+b"));
        assertThat("aab").doesNotMatch(regex.group(1).replace("${T}", "a+b"));
        assertThat(List.of("", ",", "a,,b", "a, ,b"))
                .noneMatch(value -> value.matches(regex.group(1).replace("${T}", "")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    server s s:80                         | { address: "s:80", backup: 1 }
    errorfile 503 /absent/down.http       | file: /absent/down.html
    http-request return status 200        | error-503 }, as: 200 }]
    http-request deny                     | error-503 }, as: 403 }]
    redirect location /sorry code 303     | error-503 }, as: 303 }]
    http-request deny if METH_POST        |
    http-request auth; http-request deny  |
    server s s:80; http-request deny      |
    """)
    void aBackendForWhenAnotherIsDownJoinsItsPool(String spare, @Nullable String expected) throws IOException {
        ImportedProxy imported = ImportedProxy.of(directory, """
            defaults
              mode http
            frontend web
              bind :80
              acl down nbsrv(main) lt 1
              use_backend spare if down
              default_backend main
            backend main
              server a a:80 check
            backend spare
              %s
            """.formatted(spare.replace("; ", "\n")));

        if (expected == null) {
            assertThat(imported.reported(Verdict.UNSUPPORTED)).contains("acl down nbsrv(main) lt 1");
        } else {
            assertThat(imported.complete()).contains(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"400, Cache-Control: no-cache, without cache-control.", "200, Connection: close, the status 400."})
    void aPageForBadRequestsGoesToTheListener(int status, String header, String difference) throws IOException {
        Files.writeString(
                directory.resolve("bad.http"),
                "HTTP/1.0 " + status + " Bad\r\nContent-Type: a/b\r\n" + header + "\r\n\r\nsorry");

        ImportedProxy imported = ImportedProxy.listen(directory, "errorfile 400 bad.http");

        assertThat(imported.complete().replace("\"", ""))
                .contains("error-pages: [{ status: 400, content-type: a/b, body: sorry }]");
        assertThat(imported.result().findings())
                .anyMatch(finding -> finding.message().endsWith(difference));
    }

    @Test
    void errorPagesAreUnnecessaryIfAllProxiesAreInTcpMode() throws IOException {
        Files.writeString(directory.resolve("bad.http"), "HTTP/1.0 400 Bad\r\n\r\nsorry");

        ImportedProxy imported =
                ImportedProxy.listen(directory, "mode tcp\nerrorfile 400 bad.http\nerrorfile 503 bad.http");

        assertThat(imported.result().findings())
                .filteredOn(finding -> finding.directive().startsWith("errorfile"))
                .extracting(Finding::verdict)
                .containsExactly(Verdict.UNNECESSARY, Verdict.UNNECESSARY);
    }

    @ParameterizedTest
    @CsvSource({
        "':443 ssl crt a.pem', , true",
        "':443 ssl crt b.pem', DIFFERS, true",
        "':443 ssl crt a.pem accept-proxy', DIFFERS, false",
        "':8443 ssl crt a.pem', UNSUPPORTED, false",
        "':443', UNSUPPORTED, false"
    })
    void aQuicBindAddsHttp3ToTlsOnTheSameTcpPort(String tcp, @Nullable Verdict verdict, boolean hasHttp3)
            throws IOException {
        ImportedProxy imported = ImportedProxy.listen(
                directory,
                "bind quic4@:443 ssl crt a.pem; bind " + tcp + "; http-response add-header Alt-Svc 'h3=\":443\"';"
                        + " http-response add-header Alt-Svc 'quic=\":443\";v=\"46,43\",h2=\":444\",h3-29=\":443\"'");

        for (Verdict each : List.of(Verdict.DIFFERS, Verdict.UNSUPPORTED)) {
            assertThat(imported.reported(each).contains("bind quic4@:443 ssl crt a.pem"))
                    .isEqualTo(each == verdict);
        }
        assertThat(imported.output().contains("http3: true")).isEqualTo(hasHttp3);
        assertThat(imported.output()).contains("h2=").doesNotContain("h3", "quic=", "46,43", ",h2");
    }

    @ParameterizedTest
    @CsvSource({"no-quic, false", "tune.quic.listen off, false", "tune.quic.listen on, true"})
    void theGlobalSectionCanDisableQuic(String setting, boolean hasHttp3) throws IOException {
        ImportedProxy imported = ImportedProxy.of(directory, """
                global
                  %s
                frontend web
                  mode http
                  bind :443 ssl crt a.pem
                  bind quic4@:443 ssl crt a.pem
                  http-request deny if HTTP_3.0
                """.formatted(setting));

        assertThat(imported.complete()).contains("HTTP/3");
        assertThat(imported.output().contains("http3: true")).isEqualTo(hasHttp3);
    }

    @Test
    void aMissingMapSelectsABackendByItsResult() throws IOException {
        assertThat(imported("use_backend %[hdr(host),map(/absent/h.map)]; server a a:80; backend b"))
                .contains("file: /absent/h.map", "text: { template: \"${map.h}\", regex: b } }, pool: b");
    }

    @Test
    void aFrontendOnOneAddressSharesTheListenerOnAll() throws IOException {
        assertThat(imported("server a a:80; listen inner; mode http; bind 10.0.0.1:80"))
                .containsOnlyOnce("bind: ")
                .containsSubsequence("${local-address}", "10\\.0\\.0\\.1", "pool: inner", "pool: app");
    }

    @ParameterizedTest
    @CsvSource({"80, true", "443, false", "443 ssl crt a.pem, true", "993 ssl crt a.pem, false"})
    void aFrontendWithoutAModeParsesHttpIfItsRulesNeedIt(String port, boolean parses) throws IOException {
        ImportedProxy imported = ImportedProxy.of(directory, """
            defaults
            listen app
              bind :%s
              use_backend b if { hdr(host) b.test }
              server a a:80
            backend b
              server b b:80
            """.formatted(port));

        assertThat(imported.result().isSuccess()).isEqualTo(parses);
        assertThat(imported.output().contains("pool: b")).isEqualTo(parses);
    }

    @ParameterizedTest
    @CsvSource({"':443', true", "'127.0.0.1:443', false"})
    void onlyDirectClientsReachARestrictedBackendByTheirHostHeader(String bind, boolean isTranslated)
            throws IOException {
        ImportedProxy imported = ImportedProxy.listen(
                directory,
                "bind " + bind + " ssl crt a.pem;"
                        + " use_backend b if { ssl_fc_sni b.test }; backend b; mode http; block if METH_PUT");

        assertThat(imported.result().isSuccess()).isEqualTo(isTranslated);
    }

    @Test
    void anExemptionBeforeAChallengeBecomesAnAuthenticator() throws IOException {
        assertThat(imported("server a a:80; http-request allow if { http_auth(u) }; http-request auth; userlist u"))
                .contains("auth: u");
    }
}
