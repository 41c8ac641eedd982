package io.headgate.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.SnapshotBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.api.Test;

/** Checks that the cause of a failed connection to an endpoint is reported, without any health check. */
class ConnectErrorsTest {
    @Test
    void refusedConnectionsAreReportedOnce() throws Exception {
        try (RunningProxy proxy = new RunningProxy(2);
                Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            var address = (InetSocketAddress) notListening.getLocalSocketAddress();
            proxy.serve(SnapshotBuilder.to().endpoint(address, /* draining= */ false));

            for (int i = 0; i < 10; i++) {
                assertThat(proxy.get("/").status()).isEqualTo(503);
            }

            assertThat(proxy.events())
                    .filteredOn(ProxyEvent.ConnectFailed.class::isInstance)
                    .containsExactly(new ProxyEvent.ConnectFailed(
                            SnapshotBuilder.POOL, SnapshotBuilder.idOf(address), "Connection refused"));
        }
    }
}
