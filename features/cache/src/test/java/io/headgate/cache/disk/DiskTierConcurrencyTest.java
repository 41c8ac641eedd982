package io.headgate.cache.disk;

import static io.headgate.cache.disk.TestEntries.key;
import static io.headgate.cache.disk.TestEntries.url;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.cache.memory.BodyMemory;
import io.headgate.cache.purge.PurgeLog;
import io.headgate.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a tier on its real threads, under eviction. Each client changes its own URLs, and reads those of all. */
@Tag("slow")
class DiskTierConcurrencyTest {
    private static final int CLIENTS = 8;
    private static final long DISK_BYTES = 1 << 20;

    private final BodyMemory memory = new BodyMemory(16 << 20);
    private final PurgeLog purges = new PurgeLog();
    private final Map<String, String> model = new ConcurrentHashMap<>();
    private final List<String> problems = new CopyOnWriteArrayList<>();

    @Test
    void noClientSeesAReplacedRemovedOrForeignEntry(@TempDir Path directory) throws Exception {
        for (int start = 0; start < 4; start++) {
            try (var tier = new DiskTier(directory, DISK_BYTES, memory, purges, true, problems::add);
                    ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
                List<Future<Integer>> hits = new ArrayList<>();
                for (int client = 0; client < CLIENTS; client++) {
                    int number = client;
                    var random = new SplittableRandom(start * CLIENTS + client);
                    hits.add(threads.submit(() -> runClient(tier, number, random)));
                }
                for (Future<Integer> each : hits) {
                    assertThat(each.get()).isPositive();
                }
                Await.until("the files are indexed", () -> tier.stats().isIndexed());
                assertThat(tier.stats().damaged()).isZero();
            }
        }
        Await.until("all bodies are released", () -> memory.usedBytes() == 0);
        long bytes = 0;
        for (Path file : TestEntries.files(directory)) {
            bytes += Files.size(file);
        }
        assertThat(bytes).isBetween(1L, DISK_BYTES + SteppedTier.BLOCK * 8);
        assertThat(problems).isEmpty();
    }

    private int runClient(DiskTier tier, int client, SplittableRandom random) {
        int hits = 0;
        for (int step = 0; step < 1000; step++) {
            String path = "-" + random.nextInt(4) + "#" + random.nextInt(2);
            String key = client + path;
            switch (random.nextInt(10)) {
                case 0, 1 -> save(tier, key, key + " " + random.nextLong() + "x".repeat(random.nextInt(100_000)));
                case 2 -> save(tier, key, model.getOrDefault(key, key + " "));
                case 3 -> {
                    tier.remove(key(key));
                    model.remove(key);
                }
                case 4 -> {
                    tier.removeUrl(url(key));
                    model.keySet().removeIf(each -> url(each).equals(url(key)));
                    tier.maintain();
                }
                case 5, 6 -> {
                    String other = random.nextInt(CLIENTS) + path;
                    load(tier, other).ifPresent(body -> assertThat(body).startsWith(other + " "));
                }
                default -> {
                    Optional<String> body = load(tier, key);
                    if (body.isPresent()) {
                        assertThat(body.get()).isEqualTo(model.get(key));
                        hits++;
                    }
                }
            }
        }
        return hits;
    }

    private void save(DiskTier tier, String key, String body) {
        DiskEntry entry = TestEntries.entry(memory, key, body, 0);
        model.put(key, body);
        tier.save(entry, () -> true);
        entry.releaseBody();
    }

    private static Optional<String> load(DiskTier tier, String key) {
        var body = new CompletableFuture<Optional<String>>();
        tier.load(key(key), entry -> body.complete(Optional.ofNullable(TestEntries.consume(entry))));
        return body.join();
    }
}
