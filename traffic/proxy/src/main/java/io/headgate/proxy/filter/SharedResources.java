package io.headgate.proxy.filter;

import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryReading;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.memory.NodeMemory;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The objects that all workers of one proxy share, such as the counts of its limits. Thread-safe.
 *
 * <p>An object is created at its first use, and lives for as long as a worker refers to it. So the count of a removed
 * listener lasts until its last connection has closed, and no worker has to find out that it is the last user.
 */
public final class SharedResources {
    /** The heap for which memory budgets are stated. */
    public static final long BASE_HEAP_BYTES = 512L << 20;

    private static final int MAX_SCALE = 32;

    private record Key(Class<?> type, String name) {}

    private final Map<Key, WeakReference<Object>> objects = new ConcurrentHashMap<>();
    private final long heapBytes;
    private final NodeMemory memory;

    /** The size of {@link #objects} after collected objects were last removed. Guarded by {@code this}. */
    private int prunedSize;

    /** @param heapBytes the maximum size of the heap */
    public SharedResources(long heapBytes) {
        this.heapBytes = heapBytes;
        memory = new NodeMemory(heapBytes);
    }

    public NodeMemory memory() {
        return memory;
    }

    /** Applies a measurement, and has caches evict what they may no longer keep. One thread at a time. */
    public void update(MemoryReading reading, long nowNanos) {
        if (memory.update(reading, nowNanos)) {
            for (WeakReference<Object> reference : objects.values()) {
                if (reference.get() instanceof EvictingBudget cache) {
                    cache.trim();
                }
            }
        }
    }

    public long heapBytes() {
        return heapBytes;
    }

    /**
     * Returns a memory budget: {@code base} for each full {@link #BASE_HEAP_BYTES} of heap, at most 32 times. A smaller
     * heap gets its fraction of {@code base}, because the whole budgets would not fit in a small container.
     */
    public long scaled(long base) {
        return heapBytes < BASE_HEAP_BYTES
                ? Math.ceilDiv(base * heapBytes, BASE_HEAP_BYTES)
                : base * Math.min(heapBytes / BASE_HEAP_BYTES, MAX_SCALE);
    }

    /** Returns the {@link #scaled} budget of a cache, which shrinks under memory pressure. */
    public long cacheBytes(long base) {
        return memory.cacheBytes(scaled(base));
    }

    /** Returns the object of this type and name, which the caller must retain. Locks only to create it. */
    public <T> T get(Class<T> type, String name, Supplier<T> create) {
        var key = new Key(type, name);
        Object found = find(key);
        return type.cast(found != null ? found : addIfAbsent(key, create.get()));
    }

    public NodeBudget budget(String name) {
        return get(NodeBudget.class, name, NodeBudget::new);
    }

    /** Returns a budget of bytes that are also reserved from the account, but not up to {@code refusedFrom}. */
    public NodeBudget budget(String name, MemoryUse use, MemoryPressure refusedFrom) {
        return get(NodeBudget.class, name, () -> new NodeBudget(memory, use, refusedFrom));
    }

    public EvictingBudget evictingBudget(String name) {
        return get(EvictingBudget.class, name, EvictingBudget::new);
    }

    private @Nullable Object find(Key key) {
        WeakReference<Object> reference = objects.get(key);
        return reference == null ? null : reference.get();
    }

    private synchronized Object addIfAbsent(Key key, Object created) {
        Object found = find(key);
        if (found != null) {
            return found;
        }
        if (objects.size() > 2 * prunedSize) {
            objects.values().removeIf(reference -> reference.refersTo(null));
            prunedSize = objects.size();
        }
        objects.put(key, new WeakReference<>(created));
        return created;
    }
}
