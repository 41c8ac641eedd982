package io.headgate.configuration.compile;

import static io.headgate.configuration.compile.TcpTestbed.greeting;
import static io.headgate.configuration.compile.TcpTestbed.line;
import static io.headgate.configuration.compile.TcpTestbed.send;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class ProxyHeaderPolicyTest {
    private static final String HEADER = "PROXY TCP4 192.0.2.7 10.0.0.1 1234 80\r\n";
    private static final String HOSTS = """
            hosts:
              "*":
                routes:
                  - redirect: { location: { template: "/${client}/${proxy-protocol-address}-${proxy-protocol-port}" } }
            """;

    @TempDir
    private Path directory;

    @Test
    void anUnlistedPeerCannotNameTheClient() throws Exception {
        try (var testbed = new TcpTestbed(directory)) {
            testbed.serve("proxy-protocol: { from: [10.0.0.0/8], required: all }", "", HOSTS);
            assertThat(response(testbed, HEADER)).contains("/127.0.0.1/192.0.2.7-1234\r");
            assertThat(response(testbed, "")).isEmpty();

            testbed.serve("proxy-protocol: { from: [10.0.0.0/8], required: none }", "", HOSTS);
            assertThat(response(testbed, HEADER)).contains("/127.0.0.1/192.0.2.7-1234\r");

            testbed.serve("proxy-protocol: { from: [10.0.0.0/8] }, trusted-proxies: [127.0.0.1/32]", "", HOSTS);
            assertThat(response(testbed, HEADER)).startsWith("HTTP/1.1 400");
            assertThat(response(testbed, "")).contains("/203.0.113.9/-\r");
        }
    }

    @Test
    void aListedPeerNamesTheClientButIsNoTrustedProxy() throws Exception {
        try (var testbed = new TcpTestbed(directory)) {
            testbed.serve("proxy-protocol: { from: [0.0.0.0/0], required: none }", "", HOSTS);
            assertThat(response(testbed, HEADER)).contains("/192.0.2.7/192.0.2.7-1234\r");
            assertThat(response(testbed, "")).contains("/127.0.0.1/-\r");

            testbed.serve("proxy-protocol: { from: [127.0.0.1/32] }", "", HOSTS);
            assertThat(response(testbed, HEADER)).contains("/192.0.2.7/192.0.2.7-1234\r");
            assertThat(response(testbed, "")).isEmpty();
        }
    }

    @Test
    void aTcpListenerDiscardsTheHeaderOfAnUnlistedPeer() throws Exception {
        try (var testbed = new TcpTestbed(directory)) {
            String pools = "p: { endpoints: [%s] }".formatted(testbed.endpoint(greeting("hello")));
            String listener =
                    "protocol: tcp, pool: p, access: { allow: [127.0.0.1] }, proxy-protocol: { from: [], required: ";
            testbed.serve(listener + "all }", pools);
            Socket client = testbed.connect();
            send(client, HEADER + "ping\n");
            assertThat(line(client)).isEqualTo("hello");
            assertThat(line(client)).isEqualTo("ping");

            send(testbed.connect(), "ping\n");
            Await.until(
                    "the rejection",
                    () -> testbed.stats().disconnects().equals(Map.of(DisconnectReason.PROXY_HEADER, 1L)));
            assertThatThrownBy(() -> testbed.serve(listener + "none }", pools))
                    .hasMessageContaining("proxy-protocol.required");
        }
    }

    private static String response(TcpTestbed testbed, String header) throws IOException {
        Socket client = testbed.connect();
        send(client, header + "GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 203.0.113.9\r\nConnection: close\r\n\r\n");
        return new String(client.getInputStream().readAllBytes(), ISO_8859_1);
    }
}
