package io.headgate.cache.disk;

import java.util.concurrent.TimeUnit;

/** The limits of the disk tier. */
final class DiskLimits {
    /** Enough concurrent reads to keep an SSD busy. */
    static final int READ_THREADS = 8;

    /** The loads that may be queued or running. Further ones are misses. */
    static final int LOADS = 4096;

    /** The age at which a load counts as stuck. Its request has stopped waiting by then. */
    static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How long a handover or a shutdown waits for queued writes. */
    static final long FLUSH_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Queued entries may take this fraction of the memory budget. */
    static final int QUEUE_DIVISOR = 8;

    /** The removals that may wait for the disk, at about 150 bytes each. One more discards all files instead. */
    static final int PENDING_REMOVALS = 1 << 16;

    /** The size of the URLs that may wait to be announced to another process. More discard all files instead. */
    static final int NOTICE_BYTES = 4 << 20;

    /** The size of a file's metadata: several times the largest head, which is 1 MiB. */
    static final int METADATA_BYTES = 8 << 20;

    /** A body of this size is compared with its file before it is written, and its rewrites are paced. */
    static final int LARGE_BODY_BYTES = 64 << 10;

    /** The least time between two writes of a large body under one key. */
    static final long REWRITE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The index may take this fraction of the heap. */
    static final int HEAP_DIVISOR = 16;

    /** The heap that the index needs for one file, without compressed pointers. */
    static final int INDEX_BYTES_PER_FILE = 320;

    /** Keeps small files from using up the inodes: by default, ext4 has one for every 16 KiB. */
    static final int FILE_SYSTEM_BYTES_PER_FILE = 32 << 10;

    /** The tier leaves this fraction of its file system free, or {@link #RESERVE_BYTES} if that is less. */
    static final int RESERVE_DIVISOR = 20;

    static final long RESERVE_BYTES = 1L << 30;

    /** The files that the sweep for purged and expired entries reads in one maintenance run, twice a second. */
    static final int SWEEP_FILES = 500;

    /** The time that it may take for them, so that writes continue on a slow disk. */
    static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The time between two sweeps if nothing is purged. */
    static final long SWEEP_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);

    /** A problem is reported again only after it has been absent for this long. */
    static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(10);

    private DiskLimits() {}
}
