package io.headgate.cache.disk;

import static io.headgate.cache.disk.TestEntries.key;
import static io.headgate.cache.disk.TestEntries.url;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.cache.purge.Purge;
import io.headgate.cache.purge.PurgeLog;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares a tier with a map, while the test chooses how far the writer and the index have got. Changes also arrive in
 * the middle of a write. No limit is reached, so a load must return exactly the latest entry.
 */
@Tag("slow")
class DiskTierModelTest {
    private static final List<String> KEYS = List.of("a#1", "a#2", "b", "c");
    private static final String LARGE = "x".repeat(DiskLimits.LARGE_BODY_BYTES);

    @TempDir
    Path folder = Path.of("");

    @HegelTest(testCases = 200)
    void aLoadReturnsTheLatestEntryOfItsKey(TestCase tc) throws IOException {
        var run = new Run(tc, Files.createTempDirectory(folder, "tier"));
        try {
            for (int steps = tc.draw(integers(1, 60), "steps"); steps > 0; steps--) {
                run.step();
                run.check();
            }
            run.restart();
            run.disk.settle().maintain();
            run.disk.maintain();
            run.check();
            assertThat(TestEntries.files(run.directory)).hasSameSizeAs(run.model.keySet());
        } finally {
            run.close();
        }
    }

    private static final class Run {
        final TestCase tc;
        final Path directory;
        final PurgeLog purges = new PurgeLog();
        final Map<String, String> model = new HashMap<>();
        SteppedTier disk;
        int version;
        boolean mayInterrupt;

        Run(TestCase tc, Path directory) {
            this.tc = tc;
            this.directory = directory;
            disk = SteppedTier.starting(directory, purges);
        }

        void step() {
            switch (tc.draw(integers(0, 9), "step")) {
                case 0, 1 -> {
                    mayInterrupt = true;
                    disk.step(tc.draw(sampledFrom(List.of(1, 2, 400, 2000)), "tasks"));
                    mayInterrupt = false;
                }
                case 2 -> {
                    disk.advance(Duration.ofSeconds(6));
                    disk.tier.maintain();
                }
                case 3 -> restart();
                default -> change();
            }
        }

        void change() {
            String key = tc.draw(sampledFrom(KEYS), "key");
            switch (tc.draw(integers(0, 6), "change")) {
                case 0 -> save(key, "small " + version++);
                case 1, 2 -> save(key, LARGE + (100 + version++));
                case 3 -> save(key, model.getOrDefault(key, ""));
                case 4 -> {
                    disk.tier.remove(key(key));
                    model.remove(key);
                }
                case 5 -> {
                    disk.tier.removeUrl(url(key));
                    model.keySet().removeIf(each -> url(each).equals(url(key)));
                }
                default -> {
                    purges.add(new Purge.Url(url(key)));
                    model.keySet().removeIf(each -> url(each).equals(url(key)));
                }
            }
        }

        void save(String key, String body) {
            DiskEntry entry = TestEntries.entry(disk.memory, key, body, purges.sequence());
            model.put(key, body);
            disk.tier.save(entry, () -> {
                if (mayInterrupt && tc.draw(integers(0, 2), "interrupt") == 2) {
                    mayInterrupt = false;
                    change();
                    check();
                }
                return true;
            });
            entry.releaseBody();
        }

        void restart() {
            close();
            disk = SteppedTier.starting(directory, purges);
            // A notice of the previous process removes its URL again, even if that has been saved since.
            disk.step(1);
            model.keySet().removeIf(key -> disk.removedElsewhere.contains(url(key)) && disk.load(key) == null);
        }

        void check() {
            for (String key : KEYS) {
                assertThat(disk.load(key)).as(key).isEqualTo(model.get(key));
            }
        }

        void close() {
            mayInterrupt = false;
            disk.close();
        }
    }
}
