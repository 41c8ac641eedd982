package io.headgate.limit;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.limit.GradientLimit.Range;
import io.headgate.limit.LatencyWindows.Window;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.stream.IntStream;

class GradientLimitTest {
    private static final int SETTLED = 50;
    private static final int WINDOWS = 250;

    /** The pool has never been without a queue, so that nothing has shown yet what it takes for one request. */
    @HegelTest
    void clientsThatHaveQueuedFromTheBeginningAreNotTakenForTheUsual(TestCase tc) {
        int servers = tc.draw(integers(1, 200), "servers");
        int clients = servers * tc.draw(integers(2, 30), "clientsForAServer");
        long workNanos = tc.draw(integers(1, 1_000), "workMillis") * 1_000_000L;
        var range = new Range(1, 1_000);
        GradientLimit gradient = GradientLimit.first(range);
        int[] live = new int[WINDOWS];
        for (int i = 0; i < WINDOWS; i++) {
            live[i] = Math.min((int) gradient.limit(), clients);
            long nanos = workNanos * Math.max(servers, live[i]) / servers;
            gradient = gradient.after(new Window(LatencyWindows.LEAST_ANSWERS, nanos, live[i], live[i]), range);
        }
        double most = Math.max(1.5 * servers, servers + 3);
        assertThat(IntStream.of(live).skip(SETTLED).max().orElseThrow()).isLessThanOrEqualTo((int) (1.25 * most + 1));
        assertThat(IntStream.of(live)
                        .skip(SETTLED)
                        .map(its -> Math.min(its, servers))
                        .average()
                        .orElseThrow())
                .as("servers that work")
                .isGreaterThan(0.9 * servers);
    }
}
