package io.headgate.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HashingQueueTest {
    @Test
    void aFloodFromOneAddressIsBoundedAndDelaysAnotherByOneTask() {
        try (var queue = new HashingQueue(/* maxThreads= */ 1)) {
            var started = new CompletableFuture<Boolean>();
            var release = new CompletableFuture<Boolean>();
            var _ = queue.submit("flood", () -> started.complete(true) && release.join());
            started.join();
            var turns = new AtomicInteger();
            for (int i = 0; i < HashingQueue.MAX_WAITING_PER_ADDRESS; i++) {
                assertThat(queue.submit("flood", turns::incrementAndGet)).isNotDone();
            }
            assertThat(queue.submit("flood", turns::incrementAndGet)).isCompletedExceptionally();

            CompletableFuture<Integer> other = queue.submit("other", turns::incrementAndGet);
            release.complete(true);
            assertThat(other.join()).isEqualTo(2);
        }
    }
}
