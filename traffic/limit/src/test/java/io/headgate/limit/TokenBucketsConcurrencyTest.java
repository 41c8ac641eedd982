package io.headgate.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests threads that use the same keys. */
class TokenBucketsConcurrencyTest {
    private static final int THREADS = 4;
    private static final int KEYS = 200;
    private static final int REQUESTS = 200_000;
    private static final double PER_SECOND = 1000;
    private static final int BURST = 3;

    /** All threads' time: each request is a microsecond. */
    private final AtomicLong clock = new AtomicLong();

    private final BucketAllowance allowance = BucketAllowance.full(new RateShare(PER_SECOND, BURST), 0);
    private final TokenBuckets table = new TokenBuckets(allowance, 16);
    private final TokenBuckets all = new TokenBuckets(allowance, 0);

    @Test
    void noKeyGetsMoreThanItsLimitAndWhatOneLimitRefusesIsGivenBack() throws Exception {
        List<Future<long[]>> counts = new ArrayList<>();
        try (var threads = Executors.newFixedThreadPool(THREADS)) {
            for (int thread = 0; thread < THREADS; thread++) {
                int seed = thread;
                Callable<long[]> work = () -> admitted(seed);
                counts.add(threads.submit(work));
            }
        }
        long[] sums = sum(counts);
        double most = clock.get() / 1e9 * PER_SECOND + BURST;
        long total = 0;
        for (int key = 0; key < KEYS; key++) {
            assertThat((double) sums[key]).as("key %d", key).isLessThanOrEqualTo(most + 0.01);
            total += sums[key];
        }
        // Nobody's refusal has used up a token of the limit for all: it is taken as fast as it refills.
        assertThat((double) total).isBetween(most * 0.99 - BURST, most + 0.01);
        table.checkInvariants();
    }

    @Test
    void threadsThatAddTheSameKeyShareOneBucket() throws Exception {
        int keys = 100_000;
        var roomy = new TokenBuckets(allowance, 4 * keys);
        var start = new CyclicBarrier(THREADS);
        Callable<Integer> work = () -> {
            var claims = new TokenClaims();
            var hash = new SecretHash(new byte[16]);
            int admitted = 0;
            for (int key = 0; key < keys; key++) {
                if (key % 100 == 0) {
                    start.await();
                }
                claims.clear();
                claims.add(roomy, hash.begin().add(key).end(), BURST);
                admitted += claims.take(/* nowNanos= */ 0) < 0 ? 1 : 0;
            }
            return admitted;
        };

        int admitted = 0;
        try (var threads = Executors.newFixedThreadPool(THREADS)) {
            for (Future<Integer> count : threads.invokeAll(Collections.nCopies(THREADS, work))) {
                admitted += count.get();
            }
        }

        assertThat(roomy.crowdedOut()).isZero();
        assertThat(admitted).isEqualTo(keys);
    }

    private long[] admitted(int seed) {
        var claims = new TokenClaims();
        var hash = new SecretHash(new byte[16]);
        long[] admitted = new long[KEYS];
        for (int i = 0; i < REQUESTS; i++) {
            // Three of four requests are of the first few keys.
            int key = (i * 31 + seed) % (i % 4 == 0 ? KEYS : 5);
            claims.clear();
            claims.add(table, hash.begin().add(key).end(), 1);
            claims.add(all, 0, 1);
            if (claims.take(clock.addAndGet(1000)) < 0) {
                admitted[key]++;
            }
        }
        return admitted;
    }

    private static long[] sum(List<Future<long[]>> counts) throws InterruptedException, ExecutionException {
        long[] sums = new long[KEYS];
        for (Future<long[]> count : counts) {
            long[] some = count.get();
            for (int key = 0; key < KEYS; key++) {
                sums[key] += some[key];
            }
        }
        return sums;
    }
}
