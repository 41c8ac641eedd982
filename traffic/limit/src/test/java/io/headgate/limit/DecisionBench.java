package io.headgate.limit;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.github.bucket4j.Bucket;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the cost of one rate limit decision on one thread, including hashing the key: {@code bench/limit}. The key
 * is 16 bytes in a buffer, as it is for a request. Headgate's limiter also gets the time with the request, read once
 * for many requests, as on an event loop. The baselines are Bucket4j, the library that most Java services use, and
 * Redis, queried sequentially over loopback, as services that share a limit do.
 *
 * <p>Nobody is refused, so that each decision changes a bucket. The subjects take turns of some milliseconds, and the
 * best turn of each counts: others on the machine can only make a turn longer. Processor time is counted where the
 * thread that asks decides itself, and time on the clock where it waits for Redis.
 */
public final class DecisionBench {
    private static final int[] KEYS = {1, 1_000, 1_000_000};

    private static final int TURNS = 100;
    /** Turns that do not count: the compiler has not seen enough yet. */
    private static final int FIRST_TURNS = 50;

    private static final long TURN_NANOS = 20_000_000L;
    /** Between two looks at the clock. */
    private static final int BATCH = 1_000;

    private static final int PER_SECOND = 10_000_000;
    private static final int BURST = 1_000_000_000;

    private static final VarHandle WORD = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** Something that admits requests. */
    interface Subject {
        /** Decides about the next request of a key; false if it is refused. */
        boolean admits(int key, long nowNanos);
    }

    /** A subject, and the best that it has shown. */
    private static final class Contender {
        private final Subject subject;
        private final LongSupplier clock;
        private final int[] order;
        private int at;
        private double bestNanos = Double.POSITIVE_INFINITY;

        private Contender(Subject subject, LongSupplier clock, int[] order) {
            this.subject = subject;
            this.clock = clock;
            this.order = order;
        }

        private void takeTurn(boolean counts) {
            long startNanos = clock.getAsLong();
            long nanos = 0;
            int decisions = 0;
            while (nanos < TURN_NANOS) {
                decide(BATCH);
                decisions += BATCH;
                nanos = clock.getAsLong() - startNanos;
            }
            if (counts) {
                bestNanos = Math.min(bestNanos, (double) nanos / decisions);
            }
        }

        private void decide(int times) {
            long nowNanos = System.nanoTime();
            for (int i = 0; i < times; i++) {
                at = at + 1 & order.length - 1;
                if (!subject.admits(order[at], nowNanos)) {
                    throw new IllegalStateException("a request was refused (expected: all are admitted)");
                }
            }
        }
    }

    private DecisionBench() {}

    /**
     * Prints the table.
     *
     * @param arguments the port of a Redis on loopback, if there is one
     */
    public static void main(String[] arguments) throws IOException {
        System.out.println("| ns for each decision | headgate | Bucket4j | GCRA script in Redis |");
        System.out.println("|---|--:|--:|--:|");
        try (RedisLimit redis = arguments.length == 0 ? null : new RedisLimit(Integer.parseInt(arguments[0]))) {
            for (int keys : KEYS) {
                compare(keys, redis);
            }
        }
        var atATime = contender(atATime(), order(1));
        run(atATime);
        print("requests at a time", atATime);
    }

    private static void compare(int keys, @Nullable RedisLimit redis) {
        int[] order = order(keys);
        var headgate = contender(headgate(keys), order);
        var bucket4j = contender(bucket4j(keys), order);
        // Each key has its bucket before anybody counts.
        headgate.decide(order.length);
        bucket4j.decide(order.length);
        String row = keys == 1 ? "1 key" : String.format(Locale.ROOT, "%,d keys in random order", keys);
        if (redis == null) {
            run(headgate, bucket4j);
            print(row, headgate, bucket4j);
        } else {
            byte[] buffer = buffer();
            var script = new Contender(
                    (key, _) -> redis.admits(new String(request(buffer, key), US_ASCII)), System::nanoTime, order);
            run(headgate, bucket4j, script);
            print(row, headgate, bucket4j, script);
        }
    }

    private static Contender contender(Subject subject, int[] order) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return new Contender(subject, threads::getCurrentThreadCpuTime, order);
    }

    private static void run(Contender... contenders) {
        for (int turn = 0; turn < FIRST_TURNS + TURNS; turn++) {
            for (Contender each : contenders) {
                each.takeTurn(turn >= FIRST_TURNS);
            }
        }
    }

    private static void print(String row, Contender... contenders) {
        String[] cells = {"", "", ""};
        Arrays.setAll(
                cells, i -> i < contenders.length ? String.format(Locale.ROOT, "%,.0f", contenders[i].bestNanos) : "");
        System.out.println("| " + row + " | " + String.join(" | ", cells) + " |");
    }

    /**
     * Puts a key where a request has it, four bits in each of its letters. They are written as one word: the hash reads
     * them at once, and would wait for letters that were written one by one a moment ago, as those of no request are.
     */
    private static byte[] request(byte[] buffer, int key) {
        WORD.set(buffer, 0, 0x6161616161616161L + Long.expand(key, 0x0F0F0F0F0F0F0F0FL));
        return buffer;
    }

    private static byte[] buffer() {
        return "aaaaaaaa-api-key".getBytes(US_ASCII);
    }

    private static Subject headgate(int keys) {
        TokenBuckets buckets =
                new TokenBuckets(BucketAllowance.full(new RateShare(PER_SECOND, BURST), System.nanoTime()), keys);
        SecretHash hash = new SecretHash(new byte[SecretHash.SECRET_BYTES]);
        TokenClaims claims = new TokenClaims();
        byte[] buffer = buffer();
        return (key, nowNanos) -> {
            long hashed = hash.begin().add(request(buffer, key)).end();
            claims.clear();
            claims.add(buckets, hashed, 1);
            return claims.take(nowNanos) < 0;
        };
    }

    /** A limit on concurrency, and an answer that takes a millisecond. */
    private static Subject atATime() {
        ConcurrencyLimit limit = new ConcurrencyLimit(5, 1_000, PriorityPolicy.NONE, System.nanoTime());
        return (_, nowNanos) -> {
            boolean isLive = limit.enter(/* rank= */ 0, /* isWaiting= */ false, nowNanos);
            limit.answered(/* latencyNanos= */ 1_000_000, /* restNanos= */ 0, nowNanos);
            limit.leave(0);
            return isLive;
        };
    }

    private static Subject bucket4j(int keys) {
        var buckets = new ConcurrentHashMap<String, Bucket>(2 * keys);
        byte[] buffer = buffer();
        return (key, _) -> {
            String text = new String(request(buffer, key), US_ASCII);
            Bucket known = buckets.get(text);
            return (known == null ? buckets.computeIfAbsent(text, _ -> bucket()) : known).tryConsume(1);
        };
    }

    private static Bucket bucket() {
        return Bucket.builder()
                .addLimit(limit -> limit.capacity(BURST).refillGreedy(PER_SECOND, Duration.ofSeconds(1)))
                .build();
    }

    /** In which the keys come: at random. */
    private static int[] order(int keys) {
        return new SplittableRandom(2).ints(1 << 21, 0, keys).toArray();
    }
}
