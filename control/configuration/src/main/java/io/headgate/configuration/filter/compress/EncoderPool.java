package io.headgate.configuration.filter.compress;

import io.headgate.configuration.filter.compress.CompressionPolicy.Encoding;
import io.headgate.proxy.filter.EvictingBudget;
import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.filter.WorkerLocal;
import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.memory.NodeMemory;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The encoders of one event loop: bounds the memory of those in use, and keeps a few idle ones, because creating one
 * costs more than compressing a small body. Confined to that loop.
 *
 * <p>The budgets count for all loops together, and scale with the heap. Idle encoders may use the memory that active
 * ones do not, so that many loops can each keep one.
 *
 * <p>Only the large encoders of streamed bodies are limited. A complete body needs its encoder for a moment, and gzip
 * can continue a stream without its history, so slow streams cannot keep other responses from being compressed.
 */
final class EncoderPool {
    /** Enough for 32 concurrent streams with zstd or 21 with Brotli, at the default levels. */
    static final int MAX_ACTIVE_BYTES = 64 << 20;

    /** The memory beyond that of active encoders, and the most that one loop keeps after a burst. */
    private static final int MAX_IDLE_BYTES = 16 << 20;

    static final WorkerLocal<EncoderPool> OF_WORKER =
            new WorkerLocal<>(EncoderPool.class, EncoderPool::new, EncoderPool::close);

    private record Idle(Encoding encoding, StreamEncoder encoder, long sinceNanos) {}

    /** The most recently used comes first. */
    private final ArrayDeque<Idle> idle = new ArrayDeque<>();

    private final NodeMemory memory;
    private final NodeBudget activeBytes;
    private final long maxActiveBytes;
    private final EvictingBudget.Account idleBudget;
    private int idleBytes;

    EncoderPool(Executor loop, SharedResources shared) {
        memory = shared.memory();
        activeBytes = shared.budget("active encoders", MemoryUse.ENCODERS, MemoryPressure.SHRINK);
        maxActiveBytes = shared.scaled(MAX_ACTIVE_BYTES);
        LongSupplier maxIdleBytes =
                () -> Math.max(0, shared.cacheBytes(MAX_ACTIVE_BYTES + MAX_IDLE_BYTES) - activeBytes.used());
        idleBudget = shared.evictingBudget("idle encoders")
                .open(loop, maxIdleBytes, () -> idle.getLast().sinceNanos, this::closeOldest);
    }

    /**
     * Returns an encoder, which must be passed to {@link #recycle} or {@link #discard}; null at the memory limit.
     *
     * @param isStreamed whether the encoder has to wait for more of the body
     */
    @Nullable
    StreamEncoder acquire(Encoding encoding, boolean isStreamed) {
        int bytes = StreamEncoders.memoryBytes(encoding);
        if (encoding.coding() == ContentCoding.GZIP || (!isStreamed && memory.hasRoom(bytes, MemoryPressure.REJECT))) {
            activeBytes.acquire(bytes);
        } else if (!activeBytes.tryAcquire(bytes, Math.max(bytes, maxActiveBytes))) {
            // An encoder that exceeds the whole budget may run alone. Otherwise its level would never be compressed.
            return null;
        }
        StreamEncoder reused = takeIdle(encoding);
        if (reused != null) {
            return reused;
        }
        try {
            idleBudget.trim();
            return StreamEncoders.create(encoding);
        } catch (RuntimeException | Error e) {
            activeBytes.release(bytes);
            throw e;
        }
    }

    private @Nullable StreamEncoder takeIdle(Encoding encoding) {
        for (Iterator<Idle> candidates = idle.iterator(); candidates.hasNext(); ) {
            Idle candidate = candidates.next();
            if (candidate.encoding.equals(encoding)) {
                candidates.remove();
                refund(candidate);
                return candidate.encoder;
            }
        }
        return null;
    }

    /** Frees a flushed encoder's memory if that is scarce and its coding allows it. {@link #resume} must follow. */
    boolean suspend(Encoding encoding, StreamEncoder encoder) {
        boolean isScarce = memory.isAtLeast(MemoryPressure.SHRINK) || activeBytes.used() > 2 * maxActiveBytes;
        if (isScarce && encoder.suspend()) {
            activeBytes.release(StreamEncoders.memoryBytes(encoding));
            return true;
        }
        return false;
    }

    void resume(Encoding encoding) {
        activeBytes.acquire(StreamEncoders.memoryBytes(encoding));
    }

    /** Takes back an encoder that has finished its body. */
    void recycle(Encoding encoding, StreamEncoder encoder) {
        int bytes = StreamEncoders.memoryBytes(encoding);
        activeBytes.release(bytes);
        idleBytes += bytes;
        idle.addFirst(new Idle(encoding, encoder, System.nanoTime()));
        idleBudget.added(bytes);
        shrinkTo(MAX_IDLE_BYTES);
    }

    /** Frees an encoder whose body was cut short, and which may still hold a part of it. */
    void discard(Encoding encoding, StreamEncoder encoder) {
        activeBytes.release(StreamEncoders.memoryBytes(encoding));
        encoder.close();
    }

    void close() {
        shrinkTo(0);
    }

    private void shrinkTo(int maxBytes) {
        while (idleBytes > maxBytes) {
            closeOldest();
        }
    }

    private void closeOldest() {
        Idle oldest = idle.removeLast();
        refund(oldest);
        oldest.encoder.close();
    }

    private void refund(Idle removed) {
        int bytes = StreamEncoders.memoryBytes(removed.encoding);
        idleBytes -= bytes;
        idleBudget.removed(bytes);
    }
}
