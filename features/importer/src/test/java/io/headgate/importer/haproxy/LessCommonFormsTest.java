package io.headgate.importer.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("exhaustive")
final class LessCommonFormsTest {
    @TempDir
    private Path directory = Path.of("");

    /** Imports lines in which {@code rq} and {@code rs} stand for the rule sets, with a second backend {@code b}. */
    private ImportedProxy imported(String lines) throws IOException {
        String written = lines.replaceAll("\\brq ", "http-request ").replaceAll("\\brs ", "http-response ");
        return ImportedProxy.listen(directory, "server y y:80; " + written + "; backend b; mode http");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
    reqrep ^([^\\ ]*)\\ /a/(.*)\\ HTTP/(.*) \\1\\ /b/\\2\\ HTTP/\\3   => /b/${1}
    reqrep ^([^\\ :]*)\\ (.*) \\1\\ /a\\2                             => /a${1}
    reqrep ^([^\\ :]*)\\ /a(.*) \\1\\ \\2                             => path: { template: "${1}" }
    reqrep ^([^\\ :]*)\\ /\\ (.*) \\1\\ /a\\ \\2                      => rewrite: { path: /a }
    reqrep ^(GET|POST)\\ /a/(.*) \\1\\ /\\2                           => method: [GET, POST]
    reqrep ^GET\\ /a/(.*) GET\\ /b/\\1                                => /b/${1}
    rspidel Server:.*                                                 => remove: [server]
    rspirep ^(Location:)\\ http://(.*) \\1\\ https://\\2              => https://${1}
    reqideny ^User-Agent:\\ .*bot                                     => (?is).*bot
    reqdeny ^[^:\\ ]*\\ /admin                                        => /admin.*
    reqitarpit . if { src 10.0.0.1 }                                  => status: 500
    rq replace-uri ([^/:]*://[^/]*)?(.*) \\1/a\\2                     => /a${1}
    rq replace-uri ^/$ /a                                             => ${query}
    rq set-uri http://%[hdr(host)]/a%[path]?%[query]                  => /a${path}
    rq set-header A %HV-%HQ-%ft                                       => ${map.version}-${?query}-app
    rq set-header A %[date(0,ms)]                                     => ${map.seconds}${map.milliseconds}
    rq set-header A %[baseq]                                          => ${authority}${path}${?query}
    rq set-header A %[str(a:b),base64]                                => YTpi
    rq set-header A %[hdr(b,-2)]                                      => *,[^,]*"
    rq set-header A %[hdr(host),field(2,:)]                           => ${map.host-replaced}
    rq set-header A %[var(txn.a,none)]                                => a: none
    rq set-header A %[var(proc.a)]; global; set-var proc.a str(one)   => a: one
    rs set-header A %ST-%si                                           => ${status}-${map.server}
    rs set-header A a if { res.hdr_cnt(a) eq 0 }                      => ${response-header.a}
    rq redirect location /login?to=%[url,url_enc]                     => ${encoded-uri}
    use_backend b if { fc_http_major ge 2 }                           => HTTP/2
    bind :443 ssl crt a.pem; use_backend b if { ssl_fc_alpn h2 }      => HTTP/2
    use_backend b if { cook_cnt(a) gt 0 }                             => cookie: { regex
    use_backend b if { path_beg /a%20b }                              => /a%20b.*
    use_backend b if { path_beg -f /missing/a }                       => /missing/a.map
    use_backend %[base,map_beg(/missing/a)]                           => ${authority}${decoded-path}
    rq deny if { req.body_size gt 100000 }                            => content-length: { regex
    rq deny if { hdr_val(content-length) eq 0 }                       => content-length: { present: true }
    rq deny if { hdr_len(a) lt 3 }                                    => {0,2}
    rq deny if { url_reg a=[0-9] }                                    => a=[0-9]
    rq deny unless { hdr_ip(x-forwarded-for) 10.0.0.0/8 }             => 10.0.0.0/8
    rq deny if !{ src_is_local }                                      => 127.0.0.0/8
    rq set-retries 1                                                  => attempts: 1
    rq normalize-uri path-strip-dotdot; rq deny if { path /a }        => exact: /a
    rs return status 404 content-type text/html string a if { status 404 } => as: 404, from-endpoints: true
    rs redirect location /login if { status 401 403 }                 => status: [401, 403]
    rs deny if { status ge 500 }                                      => 500-599
    monitor-uri /up; monitor fail if { hdr(a) b }                     => status: 503
    tcp-request connection expect-proxy layer4 if { src 10.0.0.0/8 }  => from: ["10.0.0.0/8"]
    option disable-h2-upgrade                                         => http2: false
    timeout srvtimeout 7s                                             => per-try-timeout: 7s
    use_backend d; backend d; mode http; dispatch d:81                => d:81
    server x x:80 check addr x port 81 agent-port 1                   => health-port: 81
    server x x:80 check; option httpchk; http-check expect rstring .*a\\.b => body: a.b
    """)
    void translates(String lines, String expected) throws IOException {
        assertThat(imported(lines).complete()).contains(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", textBlock = """
    use_backend c if { sc0_http_req_rate gt 9 }; backend c; mode http; rq return status 429 string a => body: a
    use_backend c if { sc0_http_req_rate gt 9 }; backend c; mode http    => 9/10s
    rq return status 503 if { sc0_http_req_rate gt 9 }                   => 9/10s
    rq deny if { hdr(a),table_http_req_rate(app) gt 9 }                  => header:a
    rq deny if { sc0_gpc0_rate gt 4 }; rs sc-inc-gpc0(0) if { status 401 } => count: [401]
    """)
    void translatesACounter(String lines, String expected) throws IOException {
        String table = "stick-table type string size 1m store http_req_rate(10s),gpc0_rate(1m); rq track-sc0 hdr(a); ";

        assertThat(imported(table + lines).complete()).contains("limits: [app]", expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "use_backend m if { nbsrv(m) gt 0 }; default_backend b",
                "acl up nbsrv(m) ge 1; use_backend b if { path /a } !up; use_backend m if { path /a }",
                "use_backend m if { path /a } !{ nbsrv(m) eq 0 }; use_backend b if { path /a }"
            })
    void aSpareBackendBecomesABackup(String rules) throws IOException {
        assertThat(imported(rules + "; backend m; mode http; server m m:80").complete())
                .contains("[\"m:80\", { address: \"10.0.0.9:80\", backup: 1 }]");
    }

    @Test
    void theConnectionLimitOfAFrontendIsReportedBecauseItHasNoQueue() throws IOException {
        assertThat(imported("maxconn 2").reported(Verdict.DIFFERS)).contains("maxconn 2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rs del-header ^Server:.*",
                "source 0.0.0.0",
                "email-alert level alert; mailers m; mailer a a:25",
                "cache c; total-max-size 4",
                "global; maxconnrate 0; lua-prepend-path /a; h1-case-adjust a A",
                "listen t; bind :81; option accept-invalid-http-response; server t t:80"
            })
    void aDirectiveWithoutAnEffectIsUnnecessary(String lines) throws IOException {
        ImportedProxy imported = imported(lines);

        assertThat(imported.reported(Verdict.UNSUPPORTED)).isEmpty();
        assertThat(imported.reported(Verdict.UNNECESSARY)).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rq deny if { hdr_ip(x-forwarded-for) 10.0.0.0/8 }",
                "rq deny if { src_is_local }",
                "rq deny if { req.body_size gt 100 }",
                "rq deny if { hdr(a) -f /missing/a }",
                "rq deny if { path_beg -f /missing/a }",
                "rs deny if { status 200 }",
                "reqideny secret",
                "reqideny ^A:\\ b|^C:",
                "stats uri /s; reqideny ^A:\\ b",
                "monitor-uri /up; monitor fail if { nbsrv(b) lt 1 }",
                "tcp-request connection reject if { src 10.0.0.1 };"
                        + " tcp-request connection expect-proxy layer4 if LOCALHOST"
            })
    void aRestrictionThatWouldBeWeakerIsDenied(String lines) throws IOException {
        assertThat(imported(lines).reported(Verdict.DENIED)).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "option accept-invalid-http-response",
                "email-alert mailers m; mailers m; mailer a a:25",
                "server x x:80 check addr y",
                "use_backend m if { nbsrv(m) gt 0 }; use_backend b if { path /a }; backend m; mode http; server m m:80"
            })
    void aDirectiveThatIsDroppedIsUnsupported(String lines) throws IOException {
        assertThat(imported(lines).reported(Verdict.UNSUPPORTED)).isNotEmpty();
    }
}
