package io.headgate.cache.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.cache.disk.DiskTier;
import io.headgate.cache.memory.CacheKey;
import io.headgate.cache.purge.PurgeLog;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResponseCacheDiskTest {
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
