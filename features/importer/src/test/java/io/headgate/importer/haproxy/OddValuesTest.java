package io.headgate.importer.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.importer.ImportResult;
import io.headgate.importer.source.SourceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Puts odd text into each place from which the source reaches a key that the configuration reader validates. */
@Tag("exhaustive")
final class OddValuesTest {
    private static final List<String> VALUES = List.of(
            "",
            "a b",
            " a ",
            "\u00e4",
            "/\u00e4 b",
            "/a/../b",
            "//a",
            "/%zz",
            "?a",
            "a:b",
            "a(b)",
            "a\\x01",
            "a\\nb",
            "*",
            "..",
            "host",
            "connection",
            "x-forwarded-for",
            "0",
            "1",
            "99999",
            "999999999",
            "1us",
            "400d",
            "$",
            "a,b",
            "CONNECT",
            "http://",
            "http://a_b/",
            "A.Test.",
            "1.2.3",
            "a".repeat(200),
            "/" + "a".repeat(5_000));

    /** Lines, separated by semicolons, in which each value replaces the {@code @}. */
    private static final String PLACES = """
        default-server check; option httpchk @
        default-server check; option httpchk @ /
        default-server check; option httpchk GET / HTTP/1.1 @
        default-server check; option httpchk; http-check send hdr @ a
        default-server check; option httpchk; http-check send hdr a @
        default-server check; option httpchk; http-check expect string @
        default-server check; option httpchk; http-check expect rstatus @
        default-server check; option httpchk; http-check connect port @
        default-server check; option tcp-check; tcp-check send @; tcp-check expect binary @
        default-server check; option mysql-check user @
        default-server check; option smtpchk EHLO @
        default-server check; option external-check; external-check command @
        default-server check port @ send-proxy; server u /a.sock
        default-server check inter @; timeout check @
        default-server ssl sni str(@)
        default-server ssl ca-file @ crt @
        default-server observe layer7 error-limit @ maxconn @ maxqueue @ weight @
        default-server slowstart @; timeout connect @; timeout server @; timeout client @
        server a @
        server a a:@
        server a /@
        server A a.test:80; server a @:80
        server-template a 1 _a.@
        cookie @ insert dynamic
        cookie @ insert domain @
        cookie a insert dynamic maxlife @
        appsession @
        balance hdr(@); stick on hdr(@)
        option forwardfor header @
        option originalto header @
        unique-id-header @
        http-send-name-header @
        http-send-name-header host; server @ a:80; backend b
        compression algo gzip; compression type text/@ @
        bind @:81
        bind :@
        bind /@ mode 600
        bind /a.sock mode @
        bind :81 ssl crt @ alpn @ ciphers @ curves @
        bind :81 ssl crt a.pem verify required ca-file @ crl-file @
        listen t; bind :81 ssl crt a.pem alpn @; use-server z if { ssl_fc_sni @ }
        listen t; bind :81; balance hdr(@); stick on hdr(a); use-server z if { req.ssl_sni -m end @ }
        log @ user; log-tag @
        log /dev/log @
        log stdout user; log-format @
        log stdout user; option httplog; capture request header @ len 9; capture response header @ len 9
        stats uri @; stats auth a:b; stats realm @
        monitor-uri @
        rate-limit sessions @
        errorloc 503 @
        errorfile 503 @
        http-request set-header Host @
        http-request set-header @ a; http-response add-header @ a
        http-request set-header A @; http-response set-header A %[hdr(a)]@
        http-request set-header A %[req.hdr(@)]%[cook(@)]%[urlp(@)]
        http-request del-header @; http-response del-header @ -m beg
        http-request del-header @ -m str
        http-request replace-header @ a b
        http-request replace-header A @ b; http-response replace-header A a @
        http-request replace-header Host (.*) \\1@
        http-request set-path @
        http-request set-path %[path]@
        http-request set-uri @
        http-request set-query @
        http-request replace-path @ /a
        http-request replace-path /(.*) @\\1; http-request replace-path (.*)a @\\1
        http-request set-timeout server @
        http-request return status @ string a
        http-request return content-type @ lf-string @%[src]
        http-request return hdr @ a hdr b @
        http-request return file @
        http-request redirect location @
        http-request redirect prefix @ set-cookie @
        http-request redirect scheme @
        http-request redirect location /a code @
        http-request deny if { path @ } || { path_beg @ } || { path_reg @ } || { url @ } || { base_beg @ }
        http-request deny if { method @ } || { req.fhdr(a) @ } || { urlp(a) @ } || { cook(a) @ } || { query @ }
        http-request deny if { hdr(@) a } || { hdr_cnt(@) gt 1 } || { hdr_ip(@) 10.0.0.1 } || { src @ }
        http-request set-src hdr(@) if { path @ }; option forwardfor
        stick-table store conn_rate(@); http-request track-sc0 src; http-request deny if { sc0_conn_rate gt 1 }
        stick-table store conn_cur; http-request track-sc0 hdr(@); http-request deny if { sc0_conn_cur gt 1 }
        use-fcgi-app f; server a a:80 proto fcgi; fcgi-app f; docroot @
        use-fcgi-app f; server a a:80 proto fcgi; fcgi-app f; docroot /a; index @; set-param @ a; set-param A @
        """;

    @TempDir
    private Path directory = Path.of("");

    @Test
    void noValueGivesInvalidOutput() throws IOException {
        var failures = new StringBuilder();
        for (String place : PLACES.lines().toList()) {
            for (String value : VALUES) {
                String lines = place.replace("; ", "\n").replace("@", '"' + value + '"');
                Path file = Files.writeString(
                        directory.resolve("haproxy.cfg"),
                        "listen app\nmode http\nbind :80\n" + lines + "\nserver z z:80\n");
                try {
                    ImportResult result = ImportResult.of(new HaproxyImporter(Map.of()), file);
                    if (!result.isValid()) {
                        failures.append("%n%s [%.20s] %.200s"
                                .formatted(
                                        place,
                                        value,
                                        result.problems().stream()
                                                .filter(problem -> problem.severity() == ConfigProblem.Severity.ERROR)
                                                .toList()));
                    }
                } catch (SourceException _) {
                    // A rejection with the line of the source is a correct result too.
                }
            }
        }
        assertThat(failures.toString()).isEmpty();
    }
}
