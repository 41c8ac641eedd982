package io.headgate.console.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.systables.TrafficCount;
import io.headgate.systables.TrafficKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CurrentTrafficTest {
    private static DataRow row(String node, TrafficKey key, int seconds, Map<String, Integer> counts) {
        Map<String, Object> cells = new HashMap<>();
        TrafficCount.columns().forEach(column -> cells.put(column.name(), 0));
        cells.putAll(counts);
        cells.putAll(Map.of(
                "node", node, "kind", key.kind(), "parent", key.parent(), "name", key.name(), "seconds", seconds));
        return DataRow.of(cells);
    }

    @Test
    void ratesOfNodesWithDifferentWindowsAreAdded() {
        TrafficKey shop = TrafficKey.host("shop");
        var traffic = new CurrentTraffic(List.of(
                row("a", shop, 10, Map.of("requests", 100, "rejected", 100)),
                row("b", shop, 20, Map.of("requests", 200))));

        assertThat(traffic.host("shop").rate()).isEqualTo(20);
        assertThat(traffic.host("shop").rejectedPercent()).isEqualTo(50);
        assertThat(traffic.host("shop").level()).isEqualTo(StatusLevel.WARNING);
        assertThat(traffic.on("b", shop).level()).isEqualTo(StatusLevel.GOOD);
        assertThat(traffic.host("idle").rate()).isZero();
    }

    @Test
    void aSingleFailureIsNoProblem() {
        TrafficKey shop = TrafficKey.host("shop");

        assertThat(TrafficRates.of(row("a", shop, 10, Map.of("requests", 4, "server_errors", 1)))
                        .level())
                .isEqualTo(StatusLevel.GOOD);
        assertThat(TrafficRates.of(row("a", shop, 10, Map.of("requests", 4, "server_errors", 3)))
                        .level())
                .isEqualTo(StatusLevel.BAD);
    }

    /** Returns whether an endpoint is slow whose ten attempts are in one bucket, and the others' in another. */
    private static boolean isSlow(String own, String others) {
        return new CurrentTraffic(List.of(
                        row("a", TrafficKey.endpoint("web", "one"), 10, Map.of("requests", 10, own, 10)),
                        row("a", TrafficKey.pool("web"), 10, Map.of("requests", 15, own, 10, others, 5))))
                .fasterPeersMillis("web", "one")
                .isPresent();
    }

    @Test
    void anEndpointIsSlowOnlyIfItsPoolsOthersAreMuchFaster() {
        assertThat(isSlow("up_to_500ms", "up_to_10ms")).isTrue();
        assertThat(isSlow("up_to_500ms", "up_to_250ms")).isFalse();
        assertThat(isSlow("up_to_25ms", "up_to_1ms")).isFalse();
        assertThat(isSlow("up_to_10ms", "up_to_500ms")).isFalse();
    }
}
