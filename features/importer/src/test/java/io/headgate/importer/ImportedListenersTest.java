package io.headgate.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.caddy.CaddyImporter;
import io.headgate.importer.haproxy.HaproxyImporter;
import io.headgate.importer.nginx.NginxImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that imported listeners admit the clients that the source admits. */
final class ImportedListenersTest {
    private static final Pattern BIND = Pattern.compile("(?m)^[^#\\n]*bind: \"?([^\",\\s]+)");

    @TempDir
    private Path directory = Path.of("");

    /** Imports the lines of one server, frontend or Caddyfile. */
    private ImportResult imported(String kind, String lines) throws IOException {
        Path file = directory.resolve("source");
        String split = lines.replace("; ", "\n");
        ImportResult result = switch (kind) {
            case "nginx" ->
                ImportResult.of(
                        new NginxImporter(),
                        Files.writeString(
                                file, "server { " + lines + "; location / { proxy_pass http://10.0.0.1; } }"));
            case "stream" ->
                ImportResult.of(
                        new NginxImporter(),
                        Files.writeString(
                                file, "events {} stream { server { " + lines + "; proxy_pass 10.0.0.1:1; } }"));
            case "haproxy" ->
                ImportResult.of(
                        new HaproxyImporter(),
                        Files.writeString(file, "listen a\n" + split + "\nserver a 10.0.0.1:1\n"));
            default -> ImportResult.of(new CaddyImporter(), Files.writeString(file, split + "\n"));
        };
        assertThat(result.isValid())
                .as("%s%n%s", result.problems(), result.yaml())
                .isTrue();
        return result;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nginx   | listen 80; deny 10.0.0.1                 | ipv4:80          | false
            nginx   | listen 80; listen [::]:80                | :80              | false
            nginx   | listen 80; listen [::1]:80               | ipv4:80 [::1]:80 | false
            nginx   | listen [::]:80                           | :80              | true
            nginx   | listen [::]:80 ipv6only=off              | :80              | false
            stream  | listen 53 udp                            | ipv4:53          | false
            stream  | listen 80; listen [::]:80                | [::]:80          | false
            stream  | listen [::]:53 udp                       | :53              | true
            haproxy | mode http; bind *:80                     | ipv4:80          | false
            haproxy | mode http; bind :80,[::1]:80             | ipv4:80 [::1]:80 | false
            haproxy | mode http; bind :80; bind :::80 v6only   | :80              | false
            haproxy | mode http; bind :::80 v6only             | [::]:80          | true
            haproxy | bind :::80                               | [::]:80          | false
            caddy   | :80; bind 0.0.0.0; respond ok            | :80              | false
            caddy   | :80; bind tcp4/0.0.0.0; respond ok       | ipv4:80          | false
            caddy   | :80; bind tcp6/[::]; respond ok          | :80              | true
            """)
    void aListenerHasTheIpVersionsOfTheSourceOrIsReported(String kind, String lines, String binds, boolean isReported)
            throws IOException {
        ImportResult result = imported(kind, lines);

        assertThat(BIND.matcher(result.yaml())
                        .results()
                        .map(found -> found.group(1))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(binds);
        assertThat(result.findings().stream()
                        .anyMatch(finding -> finding.message().matches(".*IPv[46] clients.*")))
                .isEqualTo(isReported);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nginx   | set_real_ip_from 10.0.0.5; real_ip_header X-Forwarded-For       | [x-forwarded-for] | split
            caddy   | {; servers {; trusted_proxies static 10.0.0.5; }; }; :80        | [x-forwarded-for] | skip
            caddy   | :80; reverse_proxy a:1 {; trusted_proxies 10.0.0.5; }           | []                |
            """)
    void aListenerReadsOnlyTheHeadersThatTheSourceReads(
            String kind, String lines, String headers, @Nullable String malformed) throws IOException {
        assertThat(imported(kind, lines).yaml())
                .contains("forwarded-headers: " + headers)
                .contains(malformed == null ? "" : "malformed-forwarded-for: " + malformed);
    }

    private static void assertSenders(ImportResult result, String from, String required) {
        assertThat(result.yaml().replace("\"", ""))
                .containsPattern("from: " + Pattern.quote(from) + ",?\\s+required: " + required);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nginx  | set_real_ip_from 10.0.0.5; real_ip_header proxy_protocol  | [10.0.0.5/32] | false
            nginx  | set_real_ip_from 10.0.0.5; real_ip_header X-Forwarded-For | []            | true
            nginx  | set_real_ip_from 10.0.0.5                                 | []            | true
            nginx  | deny 10.0.0.5                                             | []            | false
            stream | set_real_ip_from 10.0.0.5                                 | [10.0.0.5/32] | false
            stream | deny 10.0.0.5                                             | []            | false
            """)
    void nginxRequiresAProxyHeaderOfAllPeersAndUsesItOnlyByRealIp(
            String kind, String lines, String from, boolean trustsHeaders) throws IOException {
        ImportResult result = imported(kind, "listen 80 proxy_protocol; " + lines);

        assertSenders(result, from, "all");
        assertThat(result.yaml().contains("trusted-proxies: ")).isEqualTo(trustsHeaders);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            return 200 $realip_remote_addr                          | ${peer}
            location /a { set_real_ip_from ::1; deny 10.0.0.1; }    | ${proxy-protocol-address}
            """)
    void nginxKeepsThePeerIfADirectiveNeedsIt(String lines, String variable) throws IOException {
        ImportResult result = imported(
                "nginx",
                "listen 80 proxy_protocol; set_real_ip_from 10.0.0.5; real_ip_header proxy_protocol; " + lines
                        + (lines.endsWith("}") ? " root /srv" : ""));

        assertSenders(result, "[]", "all");
        assertThat(result.yaml()).contains(variable);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            X-Forwarded-Proto $scheme              | ${scheme}
            X-Forwarded-For $remote_addr           | ${client}
            X-Forwarded-For $proxy_protocol_addr   | ${proxy-protocol-address}
            """)
    void aHeaderThatNginxReplacesIsNotTakenFromATrustedProxy(String header, String value) throws IOException {
        String lines = "set_real_ip_from 10.0.0.5; real_ip_header X-Forwarded-For; real_ip_recursive on;"
                + " location / { proxy_pass http://10.0.0.1; } proxy_set_header " + header;

        assertThat(imported("nginx", lines).yaml())
                .containsPattern("(?i)" + header.replaceFirst(" .*", "") + ": .*" + Pattern.quote(value));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            allow 10.0.0.0/8                      | [10.0.0.0/8]                 | none
            allow 10.0.0.0/8; deny 10.64.0.0/10   | [10.0.0.0/10, 10.128.0.0/9]  | none
            allow 10.0.0.0/31; deny 10.0.0.0/32   | [10.0.0.1/32]                | none
            allow 10.0.0.0/8; deny 0.0.0.0/0      | []                           | none
            timeout 5s                            | []                           | none
            fallback_policy use                   | [0.0.0.0/0, ::/0]            | none
            fallback_policy REQUIRE               | [0.0.0.0/0, ::/0]            | all
            """)
    void caddysProxyHeaderSendersAreNotItsTrustedProxies(String options, String from, String required)
            throws IOException {
        ImportResult result = imported(
                "caddy",
                "{; servers {; trusted_proxies static 192.0.2.1; listener_wrappers {; proxy_protocol {; " + options
                        + "; }; }; }; }; :80");

        assertSenders(result, from, required);
        assertThat(result.yaml().replace("\"", "")).contains("trusted-proxies: [192.0.2.1/32]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bind :80 accept-proxy                                              | [0.0.0.0/0, ::/0] | all
            bind :80; tcp-request connection expect-proxy layer4 if { src ::1 } | [::1/128]        | listed
            """)
    void haproxyTrustsNoForwardingHeadersOfProxyHeaderSenders(String lines, String from, String required)
            throws IOException {
        ImportResult result = imported("haproxy", "mode http; " + lines);

        assertSenders(result, from, required);
        assertThat(result.yaml()).doesNotContain("trusted-proxies");
    }
}
