package io.headgate.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CgroupMemoryTest {
    @TempDir
    private Path root = Path.of("");

    @ParameterizedTest
    @CsvSource({
        "0::/edge.slice/headgate.service, mount/edge.slice/headgate.service, memory.max, anon, shmem",
        "0::/edge.slice/headgate.service, mount/edge.slice, memory.max, anon, shmem",
        "0::/, mount, memory.max, anon, shmem",
        "4:memory:/docker/1, mount/memory, memory.limit_in_bytes, total_rss, total_shmem"
    })
    void onlyMemoryThatCannotBeDroppedCounts(String line, String group, String limit, String anon, String shmem)
            throws IOException {
        write("proc/self/cgroup", "1:cpu:/\n" + line + "\n");
        write(group + "/" + limit, (256 << 20) + "\n");
        String others = "file " + (50 << 20) + "\n" + shmem + " " + (2 << 20) + "\n";
        CgroupMemory memory = memory();

        write(group + "/memory.stat", others + anon + " " + (230 << 20) + "\n");
        assertThat(memory.shortage(0)).isNull();
        assertThat(memory.shortage(1)).endsWith(" uses 232 of 256 MiB");

        write(group + "/memory.stat", others + anon + " " + (231 << 20) + "\n");
        assertThat(memory.shortage(0)).isEqualTo(root.resolve(group) + " uses 233 of 256 MiB");
    }

    @Test
    void thereIsNoShortageWithoutALimitOrWithSwap() throws IOException {
        assertThat(memory().shortage(0)).as("without cgroups").isNull();
        write("proc/self/cgroup", "0::/\n");
        write("mount/memory.stat", "anon " + (255 << 20) + "\n");
        write("mount/memory.max", "max\n");
        assertThat(memory().shortage(0)).isNull();

        write("mount/memory.max", (256 << 20) + "\n");
        write("proc/meminfo", "MemFree:    100 kB\nSwapFree:     0 kB\n");
        assertThat(memory().shortage(0)).isNotNull();
        write("proc/meminfo", "MemFree:    100 kB\nSwapFree:  1000 kB\n");
        assertThat(memory().shortage(0)).isNull();
    }

    private CgroupMemory memory() {
        return CgroupMemory.of(root.resolve("proc"), root.resolve("mount"));
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
