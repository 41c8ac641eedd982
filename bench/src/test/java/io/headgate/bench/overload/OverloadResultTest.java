package io.headgate.bench.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.overload.OverloadResult.Handover;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class OverloadResultTest {
    private static final String IDLE_METRICS = """
            headgate_memory_bytes{use="quic",kind="reserved"} 100
            headgate_memory_bytes{use="tls",kind="reserved"} 200
            headgate_memory_bytes{use="heap",kind="measured"} 5000
            """;

    // A run that only just meets every condition.
    private int mebibytes = 512;
    private long oomKills;
    private boolean hasExited;
    private List<String> wrongBodies = List.of();
    private RequestTally steady = new RequestTally(999, Map.of("timeout", List.of(3)));
    private Handover handover = Handover.SUCCEEDED;
    private OverloadResult.IdleState before = idle(/* backend= */ 2, /* others= */ 50, IDLE_METRICS);
    private OverloadResult.IdleState after = idle(/* backend= */ 900, /* others= */ 50, IDLE_METRICS);

    @Test
    void pooledConnectionsAndMeasuredMemoryMayGrow() {
        after = idle(900, 50, IDLE_METRICS.replace("5000", "9000"));
        assertThat(misses()).isEmpty();
    }

    @Test
    void reportsEveryMissedCondition() {
        oomKills = 1;
        wrongBodies = List.of("differs");
        steady = new RequestTally(998, steady.failures());
        handover = Handover.REFUSED;
        after = idle(2, 51, IDLE_METRICS.replace("200", "201"));
        assertThat(misses())
                .containsExactly(
                        "was killed",
                        "delivered a wrong body",
                        "served less than 99.9% of the steady requests",
                        "did not hand over",
                        "kept descriptors",
                        "kept reservations");
    }

    @Test
    void anExitWithoutAnOomKillIsAMiss() {
        hasExited = true;
        assertThat(misses()).containsExactly("exited");
    }

    @Test
    void aSmallNodeMayRefuseTheHandover() {
        mebibytes = 256;
        handover = Handover.REFUSED;
        assertThat(misses()).isEmpty();
    }

    @Test
    void missingMetricsAreAMissOnlyIfTheNodeHadThem() {
        after = idle(2, 50, "");
        assertThat(misses()).containsExactly("no longer reported its reservations");
        before = after;
        assertThat(misses()).isEmpty();
    }

    @Test
    void failuresAreListedWithTheirTimes() {
        var tally = new RequestTally(4994, Map.of("timeout", List.of(4, 3, 3, 5, 9))).withFailure("reset", 7);
        assertThat(tally.percent()).isEqualTo("99.88");
        assertThat(tally.describeFailures()).containsExactly("reset: 1 at 7 s", "timeout: 5 at 3-5, 9 s");
    }

    private static OverloadResult.IdleState idle(int backend, int others, String metrics) {
        return new OverloadResult.IdleState(
                new OpenDescriptors(backend, new TreeMap<>(Map.of("socket", others))), MemoryMetrics.parse(metrics));
    }

    private List<String> misses() {
        return new OverloadResult(
                        new OverloadHeadgate(new HeadgateBuild("headgate", Path.of(""), ""), /* isPrebuilt= */ true),
                        mebibytes,
                        oomKills,
                        hasExited,
                        wrongBodies,
                        new SteadyClient.Result(steady, List.of(), /* p50Millis= */ 1, /* p99Millis= */ 2),
                        RequestTally.NONE,
                        RequestTally.NONE,
                        new CrowdTally(/* openClients= */ 0, /* pacePercent= */ 100, Map.of()),
                        handover,
                        new MemoryCgroup.Usage(0, OptionalLong.empty()),
                        before,
                        after)
                .misses();
    }
}
