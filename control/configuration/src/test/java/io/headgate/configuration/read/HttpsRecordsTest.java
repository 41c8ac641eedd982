package io.headgate.configuration.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.dns.zone.Zone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the zone of a listener with HTTP/3 with that of one without, whose HTTPS records are written by hand. */
final class HttpsRecordsTest {
    private static final Path CERTIFICATE = Path.of("src/test/resources/io/headgate/configuration/shop-with-key.pem")
            .toAbsolutePath();

    private final Path directory;

    HttpsRecordsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private Zone zone(String listener, String host, String records) throws IOException {
        Files.writeString(directory.resolve("zone"), """
                $TTL 30
                @ SOA ns.example.net. admin 1 2 3 4 5
                @ NS ns.example.net.
                """ + records.replace(';', '\n') + "\n");
        String yaml = """
                sites: { east: { addresses: [192.0.2.1] } }
                dns: { bind: ["127.0.0.1:53"], zones: { example.com: { file: zone } } }
                listeners:
                  plain: { bind: ":80" }
                  secure: { protocol: https, certificates: [{ cert: "%s" }], %s }
                hosts:
                  "%s": { dns: {}, routes: [{ respond: {} }] }
                  plain.example.com: { listeners: [plain], dns: {}, routes: [{ respond: {} }] }
                  unsteered.example.com: { routes: [{ respond: {} }] }
                """.formatted(CERTIFICATE, listener, host);
        ConfigResult result = ConfigReader.read("front.yaml", yaml, directory, Instant.now());
        if (!(result instanceof ConfigResult.Valid(var configuration, var warnings))) {
            throw new AssertionError(result);
        }
        assertThat(warnings).noneMatch(warning -> warning.toString().contains("dns.zones"));
        return Objects.requireNonNull(configuration.dns()).zones().getFirst().zone();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            bind: ":443"               | a.example.com | a TXT x           | a HTTPS 1 . alpn=h3,h2
            bind: ":443"               | example.com   | a TXT x           | @ HTTPS 1 . alpn=h3,h2
            bind: ":443"               | *.example.com | * TXT x           | * HTTPS 1 . alpn=h3,h2
            bind: ":443", http2: false | a.example.com | a TXT x           | a HTTPS 1 . alpn=h3
            bind: ":8443"              | a.example.com | a TXT x | _8443._https.a HTTPS 1 a alpn=h3,h2 port=8443
            bind: ":8443"              | *.example.com | a TXT x           | ``
            bind: ":443"               | a.example.com | a HTTPS 2 . alpn=h2 | ``
            bind: ":8443"              | a.example.com | _8443._https.a CNAME example.net. | ``
            bind: ":8443"              | a.example.com | _https.a NS ns.example.net.       | ``
            """)
    void aSteeredNameGetsARecordUnlessTheZoneHasItsOwn(String listener, String host, String own, String generated)
            throws IOException {
        Zone withHttp3 = zone(listener + ", http3: true", host, own);

        assertThat(withHttp3.hasSameRecords(zone(listener, host, own + ";" + generated)))
                .isTrue();
    }
}
