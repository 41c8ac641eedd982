package io.headgate.server.fleet;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.limit.RateShare;
import io.headgate.limit.TokenClaims;
import io.headgate.ratelimit.share.GlobalLimit;
import io.headgate.ratelimit.share.GlobalLimits;
import io.headgate.ratelimit.share.ShareFollower;
import io.headgate.ratelimit.usage.UsageCounter;
import io.headgate.ratelimit.usage.UsageKey;
import io.headgate.ratelimit.usage.UsagePeriod;
import io.headgate.ratelimit.usage.UsageSeries;
import io.headgate.ratelimit.usage.UsageSyncLoop;
import io.headgate.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Runs a global limit or a quota on lightweight nodes, under load in real time. */
final class LightweightLimits {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int KEYS = 1_000;
    private static final RateShare LIMIT = new RateShare(100, 100);
    private static final double NEGOTIATED_PART = 0.9;
    private static final Duration STEP = Duration.ofMillis(50);

    private LightweightLimits() {}

    /** @param worstPercent the part of the rate that the worst key gets after the negotiation */
    record LimitResult(long negotiationMillis, long worstPercent) {}

    /** Overloads each key at three nodes, and fails if one exceeds the limit or never gets its shares. */
    static LimitResult runGlobalLimit(List<LightweightNode> nodes, int seconds) throws Exception {
        List<GlobalLimit> limits = new ArrayList<>();
        List<ShareFollower> followers = new ArrayList<>();
        try {
            for (LightweightNode node : nodes) {
                limits.add(new GlobalLimit(LIMIT, GlobalLimit.Away.HOLD, 2 * KEYS, System.nanoTime()));
                var ofNode = new GlobalLimits();
                ofNode.set(Map.of("api", limits.getLast()), System.nanoTime());
                followers.add(new ShareFollower(
                        "node-" + limits.size(), new TaskSupervisor(), node.store(), ofNode, System.err::println));
                Thread.sleep(STEP);
            }
            long startNanos = System.nanoTime();
            Await.until(
                    TIMEOUT,
                    () -> "every key has its shares",
                    () -> overload(limits, /* seconds= */ 3) >= NEGOTIATED_PART);
            long negotiationMillis = Math.round(1_000 * secondsSince(startNanos));
            return new LimitResult(negotiationMillis, Math.round(100 * overload(limits, seconds)));
        } finally {
            closeAll(followers, ShareFollower::close);
        }
    }

    private static double overload(List<GlobalLimit> limits, int seconds) throws InterruptedException {
        long[] admitted = new long[KEYS];
        var claims = new TokenClaims();
        long startNanos = System.nanoTime();
        while (secondsSince(startNanos) < seconds) {
            for (int i = 0; i < 3 * KEYS; i++) {
                admitted[i / 3] += requestUntilRejected(limits.get(i % limits.size()), /* key= */ 1L + i / 3, claims);
            }
            Thread.sleep(STEP);
        }
        double refilled = LIMIT.perSecond() * secondsSince(startNanos);
        LongSummaryStatistics counts = Arrays.stream(admitted).summaryStatistics();
        if (counts.getMax() > refilled + LIMIT.burst()) {
            throw new AssertionError(
                    "a key got " + counts.getMax() + " requests, but only " + refilled + " were refilled");
        }
        return counts.getMin() / refilled;
    }

    private static int requestUntilRejected(GlobalLimit limit, long key, TokenClaims claims) {
        long nowNanos = System.nanoTime();
        for (int admitted = 0; ; admitted++) {
            claims.clear();
            claims.add(limit.buckets(key), key, 1);
            boolean isAdmitted = claims.take(nowNanos) < 0;
            limit.count(key, isAdmitted, nowNanos);
            if (!isAdmitted) {
                return admitted;
            }
        }
    }

    /** Counts requests of one key on every node, and returns the time from the last until all have the exact total. */
    static long quotaDelayMillis(List<LightweightNode> nodes, Path directory, int seconds) throws Exception {
        var period = new UsagePeriod("api", 0, 10_000_000_000L);
        var key = new UsageKey(1, 1);
        List<UsageSyncLoop> loops = new ArrayList<>();
        List<UsageCounter> counters = new ArrayList<>();
        try {
            for (LightweightNode node : nodes) {
                Path data = directory.resolve("usage-" + loops.size());
                loops.add(new UsageSyncLoop(
                        new TaskSupervisor(), node.store(), data, InstantSource.system(), _ -> {}, _ -> {}));
                UsageSeries series = loops.getLast().open(_ -> period);
                loops.getLast().sync();
                counters.add(Objects.requireNonNull(series.ledger(0).counter(key, 1)));
            }
            long total = count(counters, seconds);
            long endNanos = System.nanoTime();
            Await.until(
                    TIMEOUT,
                    () -> "all nodes count " + total + " requests",
                    () -> counters.stream().allMatch(counter -> counter.used() == total));
            return Math.round(1_000 * secondsSince(endNanos));
        } finally {
            closeAll(loops, UsageSyncLoop::close);
        }
    }

    private static long count(List<UsageCounter> counters, int seconds) throws InterruptedException {
        long total = 0;
        long startNanos = System.nanoTime();
        while (secondsSince(startNanos) < seconds) {
            Thread.sleep(STEP);
            for (UsageCounter counter : counters) {
                if (counter.tryReserve(1, Long.MAX_VALUE)) {
                    counter.commit(1);
                    total++;
                }
            }
        }
        return total;
    }

    private static <T> void closeAll(List<T> resources, Consumer<T> close) {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            resources.forEach(resource -> threads.execute(() -> close.accept(resource)));
        }
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
