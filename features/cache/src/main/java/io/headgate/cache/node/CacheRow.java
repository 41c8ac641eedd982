package io.headgate.cache.node;

import static io.headgate.telemetry.ColumnOutput.counter;
import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.bytes;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.optionalText;

import io.headgate.telemetry.Relation;
import org.jspecify.annotations.Nullable;

/** The status of a node's response cache. Every node loads this class, so it refers to no other of the cache. */
public record CacheRow(Memory memory, Disk disk) {
    /** The memory tier; {@code problem} is why its budget is smaller than configured. */
    public record Memory(
            long entries,
            long bytes,
            long maxBytes,
            long maxEntryBytes,
            long evictions,
            long fills,
            @Nullable String problem) {}

    /** The disk tier; {@code problem} is why responses are not written or read. */
    public record Disk(
            long entries,
            long bytes,
            long maxBytes,
            @Nullable String problem) {
        public static final Disk NONE = new Disk(0, 0, 0, /* problem= */ null);
    }

    public static final Relation<CacheRow> RELATION = Relation.<CacheRow>of("responseCache")
            .with(
                    count(
                            "entries",
                            "Entries in the cache's memory.",
                            row -> row.memory.entries,
                            gauge("headgate_cache_entries"),
                            shown("ENTRIES")),
                    bytes(
                            "memoryBytes",
                            "Memory that the cache's bodies and metadata take.",
                            row -> row.memory.bytes,
                            gauge("headgate_cache_memory_bytes"),
                            shown("MEMORY")),
                    bytes(
                            "maxMemoryBytes",
                            "Memory that the cache may take.",
                            row -> row.memory.maxBytes,
                            gauge("headgate_cache_max_memory_bytes"),
                            shown("MAX MEMORY")),
                    bytes(
                            "maxEntryBytes",
                            "Size of the largest body that is stored.",
                            row -> row.memory.maxEntryBytes,
                            shown("MAX ENTRY")),
                    count(
                            "evictions",
                            "Entries that were evicted from memory to make room.",
                            row -> row.memory.evictions,
                            counter("headgate_cache_evictions_total"),
                            shown("EVICTED")),
                    count(
                            "fills",
                            "Fetches in flight whose response may be stored.",
                            row -> row.memory.fills,
                            gauge("headgate_cache_fills")),
                    optionalText(
                            "memoryProblem",
                            "Why the cache has less memory than is configured.",
                            row -> row.memory.problem),
                    count(
                            "diskEntries",
                            "Entries in the cache's disk tier.",
                            row -> row.disk.entries,
                            gauge("headgate_cache_disk_entries"),
                            shown("DISK ENTRIES")),
                    bytes(
                            "diskBytes",
                            "Space that the cache's disk tier takes.",
                            row -> row.disk.bytes,
                            gauge("headgate_cache_disk_bytes"),
                            shown("DISK")),
                    bytes(
                            "maxDiskBytes",
                            "Space that the cache's disk tier may take; 0 if there is none.",
                            row -> row.disk.maxBytes,
                            gauge("headgate_cache_max_disk_bytes"),
                            shown("MAX DISK")),
                    flag(
                            "isDiskFailing",
                            "Whether the disk tier has a problem.",
                            row -> row.disk.problem != null,
                            gauge("headgate_cache_disk_failing")
                                    .saying("1 while the cache's disk is full or unusable, otherwise 0.")),
                    optionalText("diskProblem", "Why the disk tier cannot be used.", row -> row.disk.problem));
}
