package io.headgate.bench.cache;

import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.process.BenchFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** Measures the memory and the hit ratio of one subject at a time, with ten times more data than its cache holds. */
record CacheMemoryTrial(CacheOrigin origin, BenchArguments arguments, int cacheMib, Path scratch) {
    static final String ROW = "memory";
    static final List<String> HEADER =
            List.of("load", "subject", "no cache MiB", "growth MiB", "peak MiB", "peak to budget", "hit ratio");

    private static final int OVERSUBSCRIPTION = 10;
    private static final int CONNECTIONS = 16;
    private static final int SAMPLES = 20;
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final double ZIPF_EXPONENT = 0.9;
    private static final int REQUESTS_PER_SCANNED_URL = 4;
    private static final double MEBIBYTE = 1 << 20;

    private record Usage(long lastBytes, long peakBytes) {}

    /** Returns the subject's lines of the table. */
    List<List<String>> measure(CacheSubject subject) throws IOException, InterruptedException {
        long baseline = withoutCache(subject);
        var lines = new ArrayList<List<String>>();
        List<OriginBody> sizes = List.of(OriginBody.KIB_4, OriginBody.MIB_1);
        for (List<OriginBody> order : List.of(sizes, sizes.reversed())) {
            OriginBody first = order.getFirst();
            OriginBody second = order.getLast();
            String both = first.directory() + ", then " + second.directory();
            try (var cache = RunningCache.start(subject, origin, cacheMib, scratch)) {
                BenchProgress.say(ROW + " " + subject.name() + ": " + both);
                Usage once = request(cache, urls(first), first::path);
                lines.add(line(first.directory(), subject, baseline, once, "-"));
                // A cache that admits by frequency would keep the old entries if each new URL came only once.
                Usage twice = request(cache, 2L * urls(second), index -> second.path(eachTwice(index)));
                lines.add(line(both, subject, baseline, twice, "-"));
                cache.verify(first, 0, CONNECTIONS);
                cache.verify(second, urls(second) - CONNECTIONS, CONNECTIONS);
            }
        }
        lines.add(zipf(subject, baseline));
        return lines;
    }

    /** Returns each number a second time, late enough that the first response has arrived. */
    private static long eachTwice(long index) {
        return index % 2 == 0 ? index / 2 : Math.max(0, index / 2 - CONNECTIONS);
    }

    private int urls(OriginBody body) {
        return Math.toIntExact(((long) cacheMib << 20) * OVERSUBSCRIPTION / body.length());
    }

    private long withoutCache(CacheSubject subject) throws IOException, InterruptedException {
        int seconds = arguments.number("warmup", /* minimum= */ 1, subject.warmUpSeconds());
        BenchProgress.say(ROW + " " + subject.name() + " warms up without a cache for " + seconds + " s");
        try (var proxy = RunningCache.start(subject, origin, /* cacheMib= */ 0, scratch)) {
            for (OriginBody body : List.of(OriginBody.MIB_1, OriginBody.KIB_4)) {
                try (var load = RequestLoad.browsing(proxy.url("/"), CONNECTIONS, () -> body.path(0))) {
                    load.go(TimeUnit.SECONDS.toNanos(seconds) / 2);
                }
            }
            return proxy.memoryBytes();
        }
    }

    /** Measures the hit ratio in the second half of the load. It excludes the scan, whose URLs never recur. */
    private List<String> zipf(CacheSubject subject, long baseline) throws IOException, InterruptedException {
        BenchProgress.say(ROW + " " + subject.name() + ": Zipf");
        int urls = urls(OriginBody.KIB_16);
        var weights = new double[urls];
        Arrays.setAll(weights, rank -> Math.pow(rank + 1, -ZIPF_EXPONENT));
        Arrays.parallelPrefix(weights, Double::sum);
        var random = new SplittableRandom(0);
        var popular = new AtomicLong();
        var scanned = new AtomicLong();
        LongFunction<String> paths = index -> {
            if (index % REQUESTS_PER_SCANNED_URL == 0) {
                return OriginBody.KIB_16.path(urls + scanned.incrementAndGet());
            }
            popular.incrementAndGet();
            return OriginBody.KIB_16.path(
                    Math.abs(Arrays.binarySearch(weights, random.nextDouble(weights[urls - 1])) + 1));
        };
        try (var cache = RunningCache.start(subject, origin, cacheMib, scratch)) {
            request(cache, urls, paths);
            long popularBefore = popular.get();
            long scannedBefore = scanned.get();
            var usage = new ArrayList<Usage>();
            long fetches = origin.fetchesDuring(() -> usage.add(request(cache, urls, paths)));
            double misses = fetches - (scanned.get() - scannedBefore);
            String ratio = format("%.1f%%", 100 * (1 - misses / (popular.get() - popularBefore)));
            return line("zipf and scan", subject, baseline, usage.getFirst(), ratio);
        }
    }

    /** Sends at least {@code count} requests, with pauses in which it samples the memory. */
    private static Usage request(RunningCache cache, long count, LongFunction<String> paths) throws IOException {
        var sent = new AtomicLong();
        long last = 0;
        long peak = 0;
        try (var load = RequestLoad.browsing(cache.url("/"), CONNECTIONS, () -> paths.apply(sent.getAndIncrement()))) {
            for (int sample = 1; sample <= SAMPLES; sample++) {
                while (sent.get() < count * sample / SAMPLES) {
                    load.go(SLICE_NANOS);
                    if (load.hasErrors()) {
                        throw new BenchFailure(cache.subject().name() + ": a request failed or took over two seconds\n"
                                + cache.server().logTail());
                    }
                }
                last = cache.memoryBytes();
                peak = Math.max(peak, last);
            }
        }
        return new Usage(last, peak);
    }

    private List<String> line(String load, CacheSubject subject, long baseline, Usage usage, String hitRatio) {
        double peakMib = (usage.peakBytes() - baseline) / MEBIBYTE;
        return List.of(
                load,
                subject.name(),
                format("%.0f", baseline / MEBIBYTE),
                format("%.0f", (usage.lastBytes() - baseline) / MEBIBYTE),
                format("%.0f", peakMib),
                format("%.2f", peakMib / cacheMib),
                hitRatio);
    }

    private static String format(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }
}
