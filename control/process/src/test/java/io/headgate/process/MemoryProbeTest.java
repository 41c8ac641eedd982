package io.headgate.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.memory.MemoryReading.Ceiling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The process has 100 MiB, on a machine with 8 GiB. */
final class MemoryProbeTest {
    private static final long MIB = 1 << 20;

    private final Path root;

    MemoryProbeTest(@TempDir Path root) throws IOException {
        this.root = root;
        write("proc/self/status", "Name:\tjava\nRssAnon:\t   %d kB\nRssFile:\t   50000 kB\n".formatted(100 << 10));
        write("proc/self/cgroup", "0::/edge\n");
        available(7000);
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private void available(long mib) throws IOException {
        write("proc/meminfo", "MemTotal:  %d kB\nMemAvailable:  %d kB\n".formatted(8 << 20, mib << 10));
    }

    private MemoryProbe probe(long maxRamBytes) {
        return new MemoryProbe(root.resolve("proc"), root.resolve("mount"), maxRamBytes);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # limit, other processes, capacity
            memory.max,  256,   0, 200
            memory.max,  256,  60, 172
            memory.high, 256,   0, 200
            memory.max,  512,   0, 328
            memory.max,  512, 100, 328
            memory.max,  512, 200, 288
            memory.max, 1024,   0, 832
            """)
    void aCgroupCountsSocketsAndKeepsRoomForASuccessor(String file, long limit, long others, long capacity)
            throws IOException {
        write("mount/edge/" + file, limit * MIB + "\n");
        write(
                "mount/edge/memory.stat",
                "anon %d\nfile %d\nsock %d\n".formatted((100 + others) * MIB, 90 * MIB, 20 * MIB));
        MemorySample sample = probe(Long.MAX_VALUE).sample(System.nanoTime());
        assertThat(sample.reading().limitBytes()).isEqualTo(limit * MIB);
        assertThat(sample.reading().process()).isEqualTo(new Ceiling(120 * MIB, capacity * MIB));
        assertThat(sample.reading().freeBytes()).isEqualTo((limit - 120 - others) * MIB);
        assertThat(sample.socketBytes()).isEqualTo(20 * MIB);
        assertThat(sample.otherBytes()).isEqualTo(others * MIB);
    }

    @Test
    void withoutACgroupTheMachineOrMaxRamIsTheLimit() throws IOException {
        assertThat(probe(256 * MIB).sample(System.nanoTime()).reading().process())
                .isEqualTo(new Ceiling(100 * MIB, 200 * MIB));
        available(500);
        MemorySample sample = probe(Long.MAX_VALUE).sample(System.nanoTime());
        assertThat(sample.reading().limitBytes()).isEqualTo(8192 * MIB);
        assertThat(sample.reading().process().capacityBytes()).isEqualTo((100 + 500 - 256) * MIB);
    }

    @Test
    void aLimitThatIsSetLaterApplies() throws IOException {
        MemoryProbe probe = probe(Long.MAX_VALUE);
        write("mount/edge/memory.max", 256 * MIB + "\n");
        assertThat(probe.sample(System.nanoTime() + 11_000_000_000L).reading().limitBytes())
                .isEqualTo(256 * MIB);
    }
}
