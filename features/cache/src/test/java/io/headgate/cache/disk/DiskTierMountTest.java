package io.headgate.cache.disk;

import static io.headgate.cache.disk.TestEntries.file;
import static io.headgate.cache.disk.TestEntries.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.cache.memory.BodyMemory;
import io.headgate.cache.purge.PurgeLog;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs a tier on a small file system of its own. Skipped without root. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class DiskTierMountTest {
    private static final int VOLUME_BYTES = 4 << 20;
    private static final String BODY = "x".repeat(50_000);

    private final BodyMemory memory = new BodyMemory(16 << 20);
    private final List<String> problems = new CopyOnWriteArrayList<>();

    @TempDir
    Path volume = Path.of("");

    private boolean isMounted;

    @BeforeEach
    void mount() throws Exception {
        isMounted = run("mount", "-t", "tmpfs", "-o", "size=4m,nr_inodes=1000", "tmpfs", volume.toString());
        assumeTrue(isMounted, "cannot mount a tmpfs");
    }

    @AfterEach
    void unmount() throws Exception {
        if (isMounted) {
            assertThat(run("umount", "--lazy", volume.toString())).isTrue();
        }
    }

    private static boolean run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        return process.waitFor() == 0;
    }

    private DiskTier open() throws Exception {
        var tier = new DiskTier(volume.resolve("tier"), 1L << 30, memory, new PurgeLog(), true, problems::add);
        Await.until("the tier is indexed", () -> tier.stats().isIndexed());
        return tier;
    }

    /** Returns whether the entry was written. */
    private boolean save(DiskTier tier, String key) throws Exception {
        DiskEntry entry = TestEntries.entry(memory, key, BODY, 0);
        tier.save(entry, () -> true);
        entry.releaseBody();
        Await.until("the writer is done", () -> memory.usedBytes() == 0);
        return Files.exists(file(volume.resolve("tier"), key));
    }

    private void awaitRecovery(DiskTier tier) throws Exception {
        Await.until("the tier writes again", () -> {
            tier.maintain();
            return save(tier, "recovered") && tier.stats().problem() == null;
        });
    }

    @Test
    void theTierLeavesFreeSpaceAndRecoversFromAFullDisk() throws Exception {
        try (DiskTier tier = open()) {
            for (int i = 0; i < 100; i++) {
                save(tier, "k" + i);
                assertThat(Files.getFileStore(volume).getUsableSpace()).isGreaterThanOrEqualTo(VOLUME_BYTES / 20);
            }
            assertThat(tier.stats().writes()).isGreaterThan(VOLUME_BYTES / BODY.length());

            Path filler = volume.resolve("filler");
            Await.until("another program has taken all space", () -> {
                assertThatIOException().isThrownBy(() -> Files.write(filler, new byte[2 * VOLUME_BYTES]));
                tier.maintain();
                return tier.stats().entries() == 0 && Files.getFileStore(volume).getUsableSpace() == 0;
            });
            assertThat(save(tier, "skipped")).isFalse();
            assertThat(tier.mayContain(key("skipped"))).isFalse();

            Files.delete(filler);
            awaitRecovery(tier);
            assertThat(problems).singleElement().asString().contains("almost full");
        }
    }

    @Test
    void failingWritesAreOneProblem() throws Exception {
        try (DiskTier tier = open()) {
            assertThat(save(tier, "a")).isTrue();
            Path fillers = Files.createDirectory(volume.resolve("fillers"));
            assertThatIOException().isThrownBy(() -> {
                for (int i = 0; i < 2000; i++) {
                    Files.createFile(fillers.resolve("inode-" + i));
                }
            });
            for (String key : List.of("b", "c", "d")) {
                tier.maintain();
                assertThat(save(tier, key)).isFalse();
                assertThat(tier.mayContain(key(key))).isFalse();
            }
            for (Path filler : TestEntries.files(fillers)) {
                Files.delete(filler);
            }
            awaitRecovery(tier);
            assertThat(problems).singleElement().asString().contains("cannot be written");
        }
    }
}
