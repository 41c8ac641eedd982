package io.headgate.autoscale.activation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.testkit.FreePorts;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class TiedDemandTest {
    @Test
    void aRequestThatItsTieRejectsIsNoShortage() throws Exception {
        int port = FreePorts.next();
        var read = (ConfigResult.Valid) ConfigReader.read("front.yaml", """
            sites: { east: {} }
            data-stores: { orders: { initial-writer: east } }
            listeners: { web: { bind: "127.0.0.1:%d" } }
            hosts: { "*": { follows: orders, routes: [{ pool: shop }] } }
            pools: { shop: { endpoints: { east: ["127.0.0.1:%d"] } } }
            scaling:
              shop: { pool: shop, site: east, max-replicas: 1, replica: { requests: 8 } }
            """.formatted(port, FreePorts.next()));
        var queues = new ActivationQueues(() -> {});
        var compiler = new SnapshotCompiler("east", PersistenceSecretSource.lasting(new byte[32]), List.of(queues));
        try (var proxy = new Proxy(1, IoTransport.NIO, _ -> {})) {
            queues.connect(proxy);
            proxy.swap(compiler.compile(read.frontDoor(), /* revision= */ 1));
            queues.serve(read.frontDoor());
            proxy.followWriters(Map.of("orders", ""));
            try (var client = new Socket(InetAddress.getLoopbackAddress(), port)) {
                client.setSoTimeout(20_000);
                client.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(UTF_8));
                assertThat(client.getInputStream().readNBytes(12))
                        .asString(UTF_8)
                        .isEqualTo("HTTP/1.1 503");
            }
            assertThat(queues.all().getFirst().counts()).isEqualTo(new PoolLoadMeter.Counts(0, 0, 0, 0, 0));
        }
    }
}
