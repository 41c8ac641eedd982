package io.headgate.failover.patroni;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.failover.PatroniAccess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
class PatroniApiTest {
    @Test
    @Timeout(60)
    void aMemberThatGoesSilentAfterItsHeadersTimesOut() throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var api = new PatroniApi(PatroniAccess.NONE)) {
            Thread.ofVirtual().start(() -> {
                try (Socket client = server.accept()) {
                    client.getOutputStream()
                            .write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{".getBytes(StandardCharsets.US_ASCII));
                    client.getInputStream().readAllBytes();
                } catch (IOException _) {
                    // The client has given up.
                }
            });
            URI member = URI.create("http://127.0.0.1:" + server.getLocalPort());

            assertThatThrownBy(() -> api.send(member, "GET", "/cluster", "", Duration.ofSeconds(1)))
                    .hasMessageContaining("no complete response");
        }
    }
}
