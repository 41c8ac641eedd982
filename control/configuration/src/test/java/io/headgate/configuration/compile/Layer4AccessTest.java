package io.headgate.configuration.compile;

import static io.headgate.configuration.compile.TcpTestbed.LOOPBACK;
import static io.headgate.configuration.compile.TcpTestbed.greeting;
import static io.headgate.configuration.compile.TcpTestbed.line;
import static io.headgate.configuration.compile.TcpTestbed.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.stats.DropReason;
import io.headgate.testkit.Await;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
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
final class Layer4AccessTest {
    @TempDir
    private Path directory;

    @Test
    void aReloadDeniesNewConnectionsAndKeepsOpenOnes() throws Exception {
        try (var testbed = new TcpTestbed(directory)) {
            String pools = "p: { endpoints: [%s] }".formatted(testbed.endpoint(greeting("hello")));
            testbed.serve("protocol: tcp, pool: p, access: { allow: [127.0.0.1], deny: [127.0.0.0/8] }", pools);
            Socket early = testbed.connect();
            assertThat(line(early)).isEqualTo("hello");

            testbed.serve("protocol: tcp, pool: p, access: { allow: [10.0.0.0/8] }", pools);

            assertThat(line(testbed.connect())).isEmpty();
            send(early, "still open\n");
            assertThat(line(early)).isEqualTo("still open");
            assertThat(testbed.stats().disconnects()).isEqualTo(Map.of(DisconnectReason.ACCESS_DENIED, 1L));
        }
    }

    @Test
    void onlyATrustedProxyCanNameTheClient() throws Exception {
        try (var testbed = new TcpTestbed(directory)) {
            String pools = "p: { endpoints: [%s] }".formatted(testbed.endpoint(greeting("hello")));
            String listener = "protocol: tcp, pool: p, access: { allow: [10.0.0.0/8] }, proxy-protocol: true, ";
            testbed.serve(listener + "trusted-proxies: [127.0.0.1/32]", pools);
            assertThat(greetingAfter(testbed, "PROXY TCP4 10.1.2.3 10.0.0.1 1 2\r\n"))
                    .isEqualTo("hello");
            assertThat(greetingAfter(testbed, "PROXY TCP4 192.0.2.1 10.0.0.1 1 2\r\n"))
                    .isEmpty();
            assertThat(greetingAfter(testbed, "PROXY UNKNOWN\r\n")).isEmpty();

            testbed.serve(listener + "trusted-proxies: [10.0.0.1/32]", pools);
            assertThat(line(testbed.connect())).isEmpty();
            assertThat(testbed.stats().disconnects()).isEqualTo(Map.of(DisconnectReason.ACCESS_DENIED, 3L));
        }
    }

    private static String greetingAfter(TcpTestbed testbed, String header) throws Exception {
        Socket client = testbed.connect();
        send(client, header);
        return line(client);
    }

    @Test
    void aDeniedDatagramIsCountedAndOpensNoSession() throws Exception {
        try (var testbed = new TcpTestbed(directory);
                var endpoint = new DatagramSocket(0, LOOPBACK);
                var denied = new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.2"));
                var allowed = new DatagramSocket(0, LOOPBACK)) {
            testbed.serve(
                    "protocol: udp, pool: p, access: { deny: [127.0.0.2] }",
                    "p: { endpoints: ['127.0.0.1:%d'] }".formatted(endpoint.getLocalPort()));
            denied.send(new DatagramPacket(new byte[] {1}, 1, LOOPBACK, testbed.port));
            Await.until("the drop", () -> testbed.stats().drops().equals(Map.of(DropReason.ACCESS_DENIED, 1L)));
            allowed.send(new DatagramPacket(new byte[] {2}, 1, LOOPBACK, testbed.port));

            var first = new DatagramPacket(new byte[1], 1);
            endpoint.setSoTimeout((int) Await.LIMIT.toMillis());
            endpoint.receive(first);
            assertThat(first.getData()).containsExactly(2);
            assertThat(testbed.stats().accepted()).isOne();
        }
    }
}
