package io.headgate.importer.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.ImportResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the translation of HAProxy's log formats. */
final class TrafficLogsTest {
    @Test
    void aCapturedResponseHeaderIsTheEndpoints(@TempDir Path directory) throws IOException {
        Path source = Files.writeString(directory.resolve("haproxy.cfg"), """
                listen web
                    mode http
                    bind :8080
                    log stdout local0
                    log-format "%hr %hs"
                    capture request header Referer len 20
                    capture response header X-User len 20
                    http-response del-header X-User
                    server a 10.0.0.1:80
                """);

        ImportResult result = ImportResult.of(new HaproxyImporter(), source);

        assertThat(result.isValid()).as("%s", result.problems()).isTrue();
        assertThat(result.yaml()).contains("{${header.referer}} {${endpoint-header.x-user}}");
    }
}
