package io.headgate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import io.headgate.configuration.model.EndpointAddress;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

class AdminClientTest {
    @Test
    void aNodeThatDoesNotRespondMayBeOverloaded() throws Exception {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var address = new EndpointAddress("127.0.0.1", silent.getLocalPort());
            var client = new AdminClient(address, null, /* token= */ null).withTimeout(Duration.ofMillis(10));
            assertThat(client.describe(catchIOException(() -> client.get("/status"))))
                    .contains("may be overloaded");
        }
    }

    @Test
    void aHandshakeWithoutAResponseSuggestsPlainHttp() throws Exception {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var address = new EndpointAddress("127.0.0.1", silent.getLocalPort());
            var client = new AdminClient(address, SSLContext.getDefault(), /* token= */ null)
                    .withTimeout(Duration.ofMillis(10));
            assertThat(client.describe(catchIOException(() -> client.get("/status"))))
                    .contains("the TLS handshake timed out", "use --admin http://" + address);
        }
    }
}
