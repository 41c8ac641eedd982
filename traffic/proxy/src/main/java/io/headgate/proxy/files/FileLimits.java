package io.headgate.proxy.files;

import java.util.concurrent.TimeUnit;

/** The resource limits of static file serving. */
final class FileLimits {
    /** Files up to this size are sent from memory, in one write with the head. */
    static final int SMALL_FILE_BYTES = 64 << 10;

    /** The maximum number of lookups that all workers together cache. It scales with the heap, as does the next. */
    static final int CACHE_ENTRIES = 8_192;

    /** The memory for their paths and small files. */
    static final long CACHE_BYTES = 16 << 20;

    /** The age at which a lookup is no longer used, and so the longest time for which a rewrite goes unnoticed. */
    static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The age at which a request repeats a lookup in the background, so that requests for a busy file never wait. */
    static final long REFRESH_NANOS = CACHE_NANOS * 3 / 4;

    /** The disk threads of the process. */
    static final int THREADS = 64;

    /** The threads that one root may occupy, so that a hung mount leaves the others to other roots. */
    static final int THREADS_PER_ROOT = 8;

    /** The operations, and also the requests, that may wait for one root's threads. */
    static final int QUEUE_PER_ROOT = 16_384;

    /** The memory for the bodies of those requests. */
    static final long QUEUED_BODY_BYTES = 64 << 20;

    /** The time for which a request waits for a lookup or a read. */
    static final long DISK_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Open files, with two descriptors each at most, may number this fraction of the process's descriptor limit. */
    static final int DESCRIPTOR_LIMIT_DIVISOR = 4;

    /**
     * The memory for the directory listings that are being built, and so the size of the largest. It scales with the
     * heap. An entry takes about 100 bytes and its name.
     */
    static final long LISTING_BYTES = 64 << 20;

    /** The threads that read directories for listings. They are not those for files, which a flood would occupy. */
    static final int LISTING_THREADS = 8;

    static final int LISTING_THREADS_PER_ROOT = 2;

    private FileLimits() {}
}
