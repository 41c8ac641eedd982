package io.headgate.cache.memory;

import io.headgate.proxy.io.FileDescriptorGuard;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory budget of a node's cache, and the source of its bodies. A body counts from its allocation until its last
 * reader has finished, whether or not it is stored. Thread-safe.
 */
public final class BodyMemory {
    /** Memory files may take this fraction of the process's file descriptors. Further bodies are copied when sent. */
    private static final int DESCRIPTOR_DIVISOR = 8;

    /** Free blocks are returned to the system once they amount to this fraction of the budget. */
    private static final int TRIM_DIVISOR = 16;

    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong blockBytes = new AtomicLong();
    private final AtomicLong ids = new AtomicLong();
    private final AtomicInteger files = new AtomicInteger();
    private final int maxFiles = FileDescriptorGuard.allowed() / DESCRIPTOR_DIVISOR;

    private volatile long maxBytes;
    private volatile LongConsumer evict = _ -> {};

    /** The highest {@link #blockBytes} since the last trim. Confined to the thread that calls {@link #trim}. */
    private long peakBlockBytes;

    public BodyMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Sets the function that is asked to free a number of bytes when the budget is used up. */
    public void reclaimBy(LongConsumer evict) {
        this.evict = evict;
    }

    public void resize(long bytes) {
        maxBytes = bytes;
    }

    public long maxBytes() {
        return maxBytes;
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    /**
     * Returns an empty body with one reference, or null if there is no room.
     *
     * @param capacity the bytes that can be appended to it
     */
    public @Nullable CachedBody allocate(long capacity) {
        var body = new CachedBody(this, ids.incrementAndGet());
        return body.resize(capacity) ? body : null;
    }

    /** Counts memory outside bodies, such as metadata, even beyond the budget. A negative number returns it. */
    public void charge(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    /** Returns unused blocks to the system if there are many, as when large bodies have replaced small ones. */
    public void trim() {
        long now = blockBytes.get();
        peakBlockBytes = Math.max(peakBlockBytes, now);
        if (peakBlockBytes - now > maxBytes / TRIM_DIVISOR) {
            NativeMemory.trim();
            peakBlockBytes = now;
        }
    }

    boolean tryReserve(long bytes) {
        long excess = usedBytes.addAndGet(bytes) - maxBytes;
        if (excess <= 0 || bytes <= 0) {
            return true;
        }
        evict.accept(excess);
        if (usedBytes.get() <= maxBytes) {
            return true;
        }
        usedBytes.addAndGet(-bytes);
        return false;
    }

    void countBlocks(long bytes) {
        blockBytes.addAndGet(bytes);
    }

    @Nullable
    FileChannel openFile() {
        FileChannel file = files.incrementAndGet() <= maxFiles ? NativeMemory.openFile() : null;
        if (file == null) {
            files.decrementAndGet();
        }
        return file;
    }

    void fileClosed() {
        files.decrementAndGet();
    }
}
