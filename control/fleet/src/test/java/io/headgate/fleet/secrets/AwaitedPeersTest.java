package io.headgate.fleet.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.fleet.membership.NodeReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AwaitedPeersTest {
    private final FleetSecrets pending = FleetSecrets.first("00").begin("01", "now", "me", Duration.ZERO);
    private final List<String> names =
            IntStream.range(100, 160).mapToObj(i -> "n" + i).toList();
    private final List<NodeReport> all = names.stream()
            .map(name -> NodeReport.starting(name, null, name, null))
            .toList();

    @Test
    void aNodeListsAFewPeersAndAllWithoutAReport() {
        assertThat(AwaitedPeers.of("n100", names, all.subList(0, 58)))
                .hasSize(18)
                .contains("n158", "n159");
    }

    @Test
    void aRotationWaitsForNodesWhoseReportsHaveJustExpired() {
        List<NodeReport> reports = new ArrayList<>();
        all.forEach(node -> reports.add(node.withSecrets(pending.known(AwaitedPeers.of(node.node(), names, all)))));
        assertThat(pending.missing(reports)).isEmpty();
        for (int first = 0; first < names.size(); first++) {
            Collections.rotate(reports, 1);
            for (int expired : List.of(1, 20, 59)) {
                assertThat(pending.missing(reports.subList(expired, reports.size())))
                        .isNotEmpty();
            }
        }
    }
}
