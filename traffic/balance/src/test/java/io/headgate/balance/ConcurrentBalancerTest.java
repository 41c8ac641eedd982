package io.headgate.balance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that counts stay exact when threads share a balancer. */
class ConcurrentBalancerTest {
    private static final int THREADS = 8;

    private static void onAllThreads(int times, Runnable step) throws Exception {
        var start = new CyclicBarrier(THREADS);
        Callable<Object> task = () -> {
            start.await();
            for (int i = 0; i < times; i++) {
                step.run();
            }
            return times;
        };
        try (var threads = Executors.newFixedThreadPool(THREADS)) {
            for (Future<Object> each : threads.invokeAll(Collections.nCopies(THREADS, task))) {
                each.get();
            }
        }
    }

    /** The longer cycle does not fit into one batch. */
    @ParameterizedTest
    @ValueSource(ints = {5, 997})
    void roundRobinGivesExactlyTheWeights(int weight) throws Exception {
        var balancer =
                Pools.balancer(BalancerConfig.of(new BalancingPolicy.RoundRobin()), Pools.weighted(weight, weight, 1));
        onAllThreads(10 * (2 * weight + 1), () -> balancer.begin(balancer.pick(0, 0, new TriedEndpoints(), 0)));
        assertThat(balancer.views(0))
                .map(EndpointView::inFlight)
                .containsExactly(10 * THREADS * weight, 10 * THREADS * weight, 10 * THREADS);
    }

    @Test
    void retriesStayWithinTheirShare() throws Exception {
        var budget = new RetryBudget(/* percent= */ 20, /* minPerSecond= */ 3, /* nowNanos= */ 0);
        var retries = new AtomicInteger();
        onAllThreads(5_000, () -> budget.requestStarted(0));
        onAllThreads(5_000, () -> retries.addAndGet(budget.tryRetry(0) ? 1 : 0));
        assertThat(retries).hasValue(THREADS * 1_000 + 3);
    }
}
