package io.headgate.proxy.stats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RoundTripObserverTest {
    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    @Test
    void someHandshakesAreMeasuredWhileSomebodyWantsToKnow() throws Exception {
        assumeTrue(IoTransport.AUTO.resolve() == IoTransport.EPOLL, "only epoll tells");
        List<InetAddress> clients = new CopyOnWriteArrayList<>();
        List<Integer> times = new CopyOnWriteArrayList<>();
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("here")) {
            proxy.serve(SnapshotBuilder.to(endpoint));
            int connections = 5 * RoundTripObserver.SAMPLED;
            get(connections);
            assertThat(times).isEmpty();
            proxy.proxy().measureHandshakes((client, micros) -> {
                clients.add(client);
                times.add(micros);
            });
            get(16 * connections);

            // The mean is 80, and the standard deviation below 9.
            assertThat(times).hasSizeBetween(40, 160).allMatch(micros -> micros > 0);
            assertThat(clients).containsOnly(InetAddress.getLoopbackAddress());
            proxy.proxy().measureHandshakes(null);
            int measured = times.size();
            get(connections);
            assertThat(times).hasSize(measured);
        }
    }

    private void get(int connections) throws Exception {
        for (int i = 0; i < connections; i++) {
            proxy.get("/");
        }
    }
}
