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
            long writes,
            long skippedWrites,
            long evictions,
            long damaged,
            long errors,
            @Nullable String problem) {
        public static final Disk NONE = new Disk(0, 0, 0, 0, 0, 0, 0, 0, /* problem= */ null);
    }

    public static final Relation<CacheRow> RELATION = Relation.<CacheRow>of("responseCache")
            .with(
                    count(
                            "entries",
                            "Responses in the cache's memory.",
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
                            "Responses that were evicted, or not admitted, for lack of memory.",
                            row -> row.memory.evictions,
                            counter("headgate_cache_evictions_total"),
                            shown("EVICTED")),
                    count(
                            "fills",
                            "Fetches in flight that other requests can wait for.",
                            row -> row.memory.fills,
                            gauge("headgate_cache_fills")),
                    optionalText(
                            "memoryProblem",
                            "Why the cache has less memory than is configured.",
                            row -> row.memory.problem),
                    count(
                            "diskEntries",
                            "Files in the cache's disk tier: responses, and the Vary lists of their URLs.",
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
                    count(
                            "diskWrites",
                            "Entries that were written to disk.",
                            row -> row.disk.writes,
                            counter("headgate_cache_disk_writes_total")),
                    count(
                            "diskSkippedWrites",
                            "Entries that were not written, because the disk was slow, full or failing.",
                            row -> row.disk.skippedWrites,
                            counter("headgate_cache_disk_skipped_writes_total")),
                    count(
                            "diskEvictions",
                            "Entries that were deleted from disk to make room.",
                            row -> row.disk.evictions,
                            counter("headgate_cache_disk_evictions_total")),
                    count(
                            "diskDamaged",
                            "Files of the cache that were deleted because they were damaged or unusable.",
                            row -> row.disk.damaged,
                            counter("headgate_cache_disk_damaged_total")),
                    count(
                            "diskErrors",
                            "File operations of the cache that failed.",
                            row -> row.disk.errors,
                            counter("headgate_cache_disk_errors_total")),
                    flag(
                            "isDiskFailing",
                            "Whether the disk tier has a problem.",
                            row -> row.disk.problem != null,
                            gauge("headgate_cache_disk_failing")
                                    .saying("1 while the cache's disk is full or unusable, otherwise 0.")),
                    optionalText("diskProblem", "Why the disk tier cannot be used.", row -> row.disk.problem));
}
