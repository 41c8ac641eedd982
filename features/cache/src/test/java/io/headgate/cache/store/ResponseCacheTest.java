package io.headgate.cache.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.cache.disk.DiskTier;
import io.headgate.cache.memory.CacheKey;
import io.headgate.cache.purge.PurgeLog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponseCacheTest {
    @ParameterizedTest
    @CsvSource({"1, true", "64, false"})
    void aCacheFullOfSmallEntriesReportsWhetherTheHeapBoundsIt(long heapMib, boolean isBound) {
        var cache = new ResponseCache(4 << 20, 1 << 10, new PurgeLog(), InstantSource.system(), heapMib << 20);
        assertThat(cache.isBoundByHeap()).isFalse();

        for (int i = 0; i < 20_000; i++) {
            var key = new CacheKey(ByteBuffer.allocate(4).putInt(i).array(), 4);
            cache.markVarying(key, cache.provenance("example.com/" + i, "app"), List.of("accept"));
        }

        assertThat(cache.isBoundByHeap()).isEqualTo(isBound);
        assertThat(cache.memory().usedBytes()).isLessThanOrEqualTo(isBound ? 1 << 20 : 4 << 20);
    }

    @Test
    void aVaryMarkerInUseIsSavedAgainWhenTheDiskHasLostIt(@TempDir Path directory) {
        var purges = new PurgeLog();
        var cache = new ResponseCache(1 << 20, 1 << 10, purges, InstantSource.system());
        var key = new CacheKey(new byte[] {1}, 1);
        // A successor only queues its changes, so that none depends on a thread.
        try (var disk = new DiskTier(directory, 1 << 20, cache.memory(), purges, /* isWritable= */ false, _ -> {})) {
            cache.useDisk(disk);
            cache.markVarying(key, cache.provenance("example.com/", "app"), List.of("accept"));
            disk.remove(key);
            cache.maintain();
            assertThat(cache.mayBeOnDisk(key)).isFalse();

            assertThat(cache.get(key)).isNotNull();
            cache.maintain();
            assertThat(cache.mayBeOnDisk(key)).isTrue();
        }
    }
}
