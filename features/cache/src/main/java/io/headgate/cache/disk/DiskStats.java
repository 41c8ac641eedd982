package io.headgate.cache.disk;

import org.jspecify.annotations.Nullable;

/**
 * The state of a disk tier, and its counters since the process started.
 *
 * @param entries the indexed files
 * @param bytes their size, in whole blocks of the file system
 * @param isIndexed whether the files that existed at the start have all been counted
 * @param reads the entries that were loaded
 * @param writes the files that were written whole
 * @param skippedWrites the entries that were not written, because the disk was slow, full or failing
 * @param evictions the files that were deleted to make room
 * @param damaged the files that were deleted because they were damaged, or of another format or purge epoch
 * @param errors the file operations that failed
 * @param problem why the tier does not work at present, or null
 */
public record DiskStats(
        long entries,
        long bytes,
        long maxBytes,
        boolean isIndexed,
        long reads,
        long writes,
        long skippedWrites,
        long evictions,
        long damaged,
        long errors,
        @Nullable String problem) {}
