package io.headgate.nftables;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.nftables.KernelListener.Protocol;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TrackedConnectionsTest {
    /** Lines as Linux 6.18 writes them. */
    @ParameterizedTest
    @CsvSource({
        "true, ESTABLISHED, 5432, 10.77.0.4, 9000",
        "true, CLOSE_WAIT, 5432, 10.77.0.4, 9000",
        "false, TIME_WAIT, 5432, 10.77.0.4, 9000",
        "false, ESTABLISHED, 5433, 10.77.0.4, 9000",
        "false, ESTABLISHED, 5432, 10.77.0.5, 9000",
        "false, ESTABLISHED, 5432, 10.77.0.4, 9001"
    })
    void aLivingConnectionIsOursIfOneOfOurEndpointsAnswers(
            boolean ours, String state, int port, String endpoint, int endpointPort) {
        var tracked = new TrackedConnections();
        tracked.add(Listeners.listener(
                Protocol.TCP, new ForwardingMode.Translated(false), "10.77.0.2", 5432, 9000, List.of("10.77.0.4")));
        assertThat(tracked.isOurs("ipv4     2 tcp      6 431999 " + state
                        + " src=10.77.0.100 dst=10.77.0.2 sport=41000 dport=" + port + " src=" + endpoint
                        + " dst=10.77.0.2 sport=" + endpointPort
                        + " dport=41000 [ASSURED] mark=0 secctx=null zone=0 use=2"))
                .isEqualTo(ours);
    }
}
