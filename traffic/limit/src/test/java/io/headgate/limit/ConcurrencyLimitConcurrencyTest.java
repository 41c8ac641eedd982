package io.headgate.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ConcurrencyLimitConcurrencyTest {
    private static final int THREADS = 4;
    private static final int LIMIT = 3;

    @Test
    void neverMoreThanTheLimitAreLiveHoweverManyThreadsAsk() throws InterruptedException {
        var limit = new ConcurrencyLimit(LIMIT, LIMIT, new PriorityPolicy(0b1111, 0.5), 0);
        var live = new AtomicInteger();
        var most = new AtomicInteger();
        var entered = new AtomicLong();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            int rank = i;
            threads.add(Thread.ofPlatform().start(() -> {
                for (int n = 0; n < 200_000; n++) {
                    if (limit.enter(rank, /* isWaiting= */ false, n)) {
                        most.accumulateAndGet(live.incrementAndGet(), Math::max);
                        entered.incrementAndGet();
                        live.decrementAndGet();
                        limit.leave(rank);
                    }
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(most.get()).isBetween(1, LIMIT);
        assertThat(entered.get()).isPositive();
        assertThat(limit.live()).isZero();
    }
}
