package io.headgate.configuration.cache;

import io.headgate.base.UnitText;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import org.jspecify.annotations.Nullable;

/**
 * The top-level key {@code cache}: the sizes of each node's response cache.
 *
 * @param memoryBytes for bodies and metadata; 0: the node chooses by the memory that it has
 * @param diskBytes 0: no disk tier
 * @param maxEntryBytes the largest body that is stored; 0: an eighth of the memory
 */
public record CacheConfig(long memoryBytes, long diskBytes, long maxEntryBytes) {
    public static final String KEY = "cache";
    public static final CacheConfig DEFAULT = new CacheConfig(0, 0, 0);

    /** The upper bound of the memory that a node chooses. */
    public static final long MAX_DEFAULT_MEMORY_BYTES = 256L << 20;

    /** The memory holds at least this many entries of the largest size. */
    public static final int MIN_ENTRIES = 8;

    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    public CacheConfig {
        if (memoryBytes < 0 || diskBytes < 0 || maxEntryBytes < 0) {
            throw new IllegalArgumentException("cache: " + memoryBytes + ", " + diskBytes + ", " + maxEntryBytes
                    + " (expected: sizes that are not negative)");
        }
    }

    /** Reads the key's mapping. An invalid size is reported, and replaced by its default. */
    public static CacheConfig read(YamlSection section) {
        Long memory = section.read("memory", value -> size(value, MIB, 1024 * GIB));
        long disk = section.read("disk", 0L, value -> size(value, MIB, 65_536 * GIB));
        boolean isMemoryKnown = memory != null || !section.has("memory");
        long maxEntry = section.read("max-entry-size", 0L, value -> {
            Long bytes = size(value, KIB, GIB);
            long bound = (memory == null ? MAX_DEFAULT_MEMORY_BYTES : memory) / MIN_ENTRIES;
            return bytes == null || bytes <= bound || !isMemoryKnown
                    ? bytes
                    : value.wrong("at most " + shown(bound) + ", an eighth of memory; for this size, set memory to "
                            + shown(Math.ceilDiv(bytes * MIN_ENTRIES, MIB) * MIB) + " or more");
        });
        return new CacheConfig(memory == null ? 0 : memory, disk, maxEntry);
    }

    private static @Nullable Long size(YamlValue value, long minBytes, long maxBytes) {
        Long bytes = value.largeSize();
        return bytes == null || (bytes >= minBytes && bytes <= maxBytes)
                ? bytes
                : value.wrong(shown(minBytes) + ".." + shown(maxBytes));
    }

    private static String shown(long bytes) {
        return bytes % GIB == 0 ? bytes / GIB + "GiB" : UnitText.size(bytes);
    }
}
