package io.headgate.cache.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.cache.disk.DiskTier;
import io.headgate.cache.filter.CacheTestbed;
import io.headgate.cache.purge.Purge;
import io.headgate.cache.store.CacheStats;
import io.headgate.cache.store.ResponseCache;
import io.headgate.proxy.filter.CacheCounter;
import io.headgate.proxy.io.IoTransport;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.TestLevel;
import io.headgate.testkit.TrustingTls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs concurrent {@link ModelClient}s through a proxy with a small cache to {@link ModelOrigin}s, and has {@link
 * CacheModel} check every response. The seed fixes the resources and the clients' choices, but not the interleaving.
 */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class CacheModelTest {
    private static final int WORKERS = 32;
    private static final int CLIENTS = 24;
    private static final long MEMORY_BYTES = 8L * ModelResource.MAX_ENTRY_BYTES;
    private static final long DISK_BYTES = 8 * MEMORY_BYTES;

    /** A run that lacks one of these has not tested what it should. */
    private static final List<String> SITUATIONS = List.of(
            "200",
            "206",
            "304",
            "hit",
            "collapsed",
            "stored",
            "fwd=vary-miss",
            "fwd=bypass",
            "fwd-status=304",
            "detail=updating",
            "detail=stale-if-error",
            "detail=too-large",
            "detail=close-delimited",
            "detail=private",
            "compressed",
            "failure",
            "cancelled",
            "stalled",
            "eviction",
            "split to blue",
            "split to green");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource("AUTO, true, 1")
    void noResponseIsTruncatedPurgedOrForeignAndNothingLeaks(IoTransport transport, boolean hasDisk, int run)
            throws Exception {
        search(transport, hasDisk, run, /* steps= */ 3_000);
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @CsvSource({"AUTO, false, 0", "AUTO, false, 2", "AUTO, true, 3", "NIO, true, 4"})
    void theSameHoldsForLongRuns(IoTransport transport, boolean hasDisk, int run) throws Exception {
        search(transport, hasDisk, run, TestLevel.cases(50_000));
    }

    private void search(IoTransport transport, boolean hasDisk, int run, int steps) throws Exception {
        var model = new CacheModel(TestLevel.seed() + run);
        // The first testbed claims a range of ports, with a socket that stays open.
        new CacheTestbed(/* workers= */ 1, MEMORY_BYTES, transport).close();
        try (var leaks = new ResourceLeaks(directory);
                var log = new ErrorLog()) {
            try (var blue = new ModelOrigin("blue", model);
                    var green = new ModelOrigin("green", model);
                    var timed = new ModelOrigin("timed", model);
                    var testbed = new CacheTestbed(WORKERS, MEMORY_BYTES, transport);
                    DiskTier disk = hasDisk ? openDisk(testbed, model) : null) {
                String configuration = configuration(blue, green, timed);
                testbed.serve(configuration);
                int backgroundFetches = availableBackgroundFetches(testbed.cache);

                runClients(model, testbed, disk, configuration, steps);

                model.throwFirstViolation();
                checkSituations(model, testbed, hasDisk);
                checkEmptyAfterPurge(testbed, disk, backgroundFetches);
            }
            Await.until(
                    () -> "no leak, but: " + leaks.find(), () -> leaks.find().isEmpty());
            model.throwFirstViolation();
            log.checkNoException();
        }
    }

    private static String configuration(ModelOrigin blue, ModelOrigin green, ModelOrigin timed) {
        return """
              secure:
                bind: "127.0.0.1:%d"
                protocol: https
                certificates:
                  - cert: ../../control/configuration/src/test/resources/io/headgate/configuration/shop-with-key.pem
            pools:
              blue: { ejection: off, endpoints: ["127.0.0.1:%d"] }
              green: { ejection: off, endpoints: ["127.0.0.1:%d"] }
              timed: { ejection: off, timeouts: { read: per-try }, endpoints: ["127.0.0.1:%d"] }
            hosts:
              # The hosts share their routes, so that only the key can keep their responses apart.
              "*":
                cache: true
                routes:
                  - { name: plain, match: { path: /plain }, pool: blue }
                  - { name: compressed, match: { path: /compressed }, pool: blue, compress: { encodings: [gzip] } }
                  - name: split
                    match: { path: /split }
                    split: { blue: 1, green: 1 }
                    persistence: { header: x-customer }
                  - name: trusting
                    match: { path: /trusting }
                    pool: blue
                    cache: { allow-credentials: [authorization, cookie] }
                  - name: impatient
                    match: { path: /impatient }
                    pool: timed
                    per-try-timeout: 150ms
                    cache: { lock-timeout: 50ms }
            """.formatted(FreePorts.next(), blue.port(), green.port(), timed.port());
    }

    private DiskTier openDisk(CacheTestbed testbed, CacheModel model) {
        var disk = new DiskTier(
                directory.resolve("cache"),
                DISK_BYTES,
                testbed.cache.memory(),
                testbed.purges,
                /* isWritable= */ true,
                problem -> model.report("the disk tier", new AssertionError(problem)));
        testbed.cache.useDisk(disk);
        return disk;
    }

    /** Meanwhile, this thread does a node's maintenance, advances the cache's clock, and reloads the configuration. */
    private static void runClients(
            CacheModel model, CacheTestbed testbed, @Nullable DiskTier disk, String configuration, int steps)
            throws Exception {
        var target = new ModelClient.Target(
                testbed.proxy.localAddress("web"),
                testbed.proxy.localAddress("secure"),
                TrustingTls.context(),
                testbed.purges);
        var left = new AtomicInteger(steps);
        var running = new CountDownLatch(CLIENTS);
        try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
            for (int number = 1; number <= CLIENTS; number++) {
                RandomGenerator random = model.random(-number);
                threads.execute(() -> {
                    try (var client = new ModelClient(model, target, random)) {
                        while (left.getAndDecrement() > 0 && !model.hasViolation()) {
                            client.step();
                        }
                    } catch (IOException | RuntimeException e) {
                        model.report("a client outside of a response", e);
                    } finally {
                        running.countDown();
                    }
                });
            }
            for (int round = 1; !running.await(20, TimeUnit.MILLISECONDS); round++) {
                testbed.advance(Duration.ofMillis(500));
                // Frequent sweeps would hide a lookup that fails to check for purges.
                if (round % 20 == 0) {
                    testbed.cache.maintain();
                    testbed.serve(configuration);
                }
                if (disk != null) {
                    disk.maintain();
                }
            }
        }
    }

    private static void checkSituations(CacheModel model, CacheTestbed testbed, boolean hasDisk) {
        if (testbed.cache.stats().evictions() > 0) {
            model.reach("eviction");
        }
        assertThat(model.situations().keySet()).containsAll(SITUATIONS);
        long diskHits = Stream.of(ModelResource.Route.values())
                .mapToLong(
                        route -> testbed.proxy.stats().route("*", route.title()).count(CacheCounter.DISK_HITS))
                .sum();
        assertThat(diskHits > 0).as("whether there are disk hits").isEqualTo(hasDisk);
    }

    private static void checkEmptyAfterPurge(CacheTestbed testbed, @Nullable DiskTier disk, int backgroundFetches)
            throws Exception {
        ResponseCache cache = testbed.cache;
        Await.until(() -> "an empty cache, but: " + cache.stats(), () -> {
            testbed.purges.add(new Purge.All());
            cache.maintain();
            if (disk != null) {
                // A deferred write holds its body for up to ten seconds. This ends the wait, and leaves the tier open.
                disk.saveForHandover();
                disk.cancelHandover();
            }
            CacheStats stats = cache.stats();
            return stats.memoryBytes() == 0 && stats.entries() == 0 && stats.fills() == 0;
        });
        Await.until("no background fetch", () -> availableBackgroundFetches(cache) == backgroundFetches);
    }

    private static int availableBackgroundFetches(ResponseCache cache) {
        int count = 0;
        while (cache.tryBeginBackgroundFetch()) {
            count++;
        }
        IntStream.range(0, count).forEach(_ -> cache.endBackgroundFetch());
        return count;
    }

    /** Captures standard error, where event loops log exceptions. To a client, those look like an origin's fault. */
    private static final class ErrorLog implements AutoCloseable {
        private final PrintStream usual = System.err;
        private final ByteArrayOutputStream text = new ByteArrayOutputStream();

        ErrorLog() {
            System.setErr(new PrintStream(text, /* autoFlush= */ true, ISO_8859_1));
        }

        void checkNoException() {
            assertThat(text.toString(ISO_8859_1)).doesNotContain("Exception", "Error");
        }

        @Override
        public void close() {
            System.setErr(usual);
            usual.print(text.toString(ISO_8859_1));
        }
    }
}
