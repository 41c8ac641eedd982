package io.headgate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.LiveCommand;
import io.headgate.server.torture.StorePrograms;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.OpenSslCa;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the console shows of HTTP/3 and session tickets, on a node that runs from a file in this process. */
@Tag("system-console")
class ConsoleHttp3Test {
    @Test
    void aListenerShowsItsHttp3TrafficAndANodeItsTicketKey(@TempDir Path directory) throws Exception {
        Counterparts.require("curl-http3", "openssl");
        OpenSslCa.selfSigned(directory, "server", "subjectAltName=DNS:localhost");
        int admin = FreePorts.next();
        int secure = FreePorts.next();
        Path file = Files.writeString(
                directory.resolve("front.yaml"), """
                admin: { bind: "127.0.0.1:%d", %s }
                announce: 0s
                listeners:
                  web: { bind: "127.0.0.1:%d" }
                  secure:
                    bind: "127.0.0.1:%d"
                    protocol: https
                    http3: true
                    certificates: [{ cert: server.pem, key: server.key }]
                hosts: { "*": { routes: [{ respond: { body: hello } }] } }
                """.formatted(admin, ConsoleFleet.TOKENS, FreePorts.next(), secure));
        try (var node = LiveCommand.start("run", file.toString(), "--workers", "1", "--data", directory + "/data");
                var console = new ConsoleClient(admin)) {
            node.await("ready:");
            String curl = "curl-http3 -q -sS --noproxy * --cacert %s/server.pem --resolve localhost:%d:127.0.0.1 "
                    .formatted(directory, secure);
            String url = " https://localhost:" + secure;
            StorePrograms.run((curl + "--http3-only" + url.repeat(3)).split(" ", -1));
            StorePrograms.run((curl + "--http2" + url).split(" ", -1));
            console.signIn("read");

            // The row ends with the accepted and refused connections, the TLS failures, and the columns for HTTP/3.
            assertThat(console.await("listener?name=secure", " 2 0 0 1 3 ").text())
                    .contains("Protocol https with HTTP/3", "TLS failures HTTP/3 connections HTTP/3 requests");
            assertThat(console.await("listener?name=web", "Protocol http").text())
                    .doesNotContain("HTTP/3");
            String nodePage = console.get("overview").links().stream()
                    .filter(link -> link.startsWith("node?"))
                    .findFirst()
                    .orElseThrow();
            assertThat(console.get(nodePage).text())
                    .containsPattern("Session ticket key the node's own rotated \\d\\d? min ago");
        }
    }
}
