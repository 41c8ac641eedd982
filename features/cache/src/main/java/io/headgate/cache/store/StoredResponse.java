package io.headgate.cache.store;

import io.headgate.cache.memory.CacheKey;
import io.headgate.cache.memory.CachedBody;
import io.headgate.cache.policy.Freshness;
import io.headgate.cache.policy.StoredHead;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A response of an endpoint. Only a holder of a reference to its body may read that. Thread-safe. */
public final class StoredResponse extends CacheEntry {
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final StoredHead head;
    private final CachedBody body;
    private final long length;
    private final @Nullable BodyProgress progress;
    private final AtomicBoolean isBeingEncoded = new AtomicBoolean();

    /** The time at which a fetch of a newer response has last failed. */
    private volatile long failedAtMillis = NEVER;

    /** The time at which a refresh in the background has last begun. */
    private volatile long refreshedAtMillis = NEVER;

    /** Creates a response whose body is complete. */
    public StoredResponse(CacheKey key, Provenance provenance, StoredHead head, CachedBody body) {
        this(key, provenance, head, body, body.length(), /* progress= */ null);
    }

    /**
     * Creates a response whose body may still be arriving.
     *
     * @param length -1 if it is not known yet
     */
    public StoredResponse(
            CacheKey key,
            Provenance provenance,
            StoredHead head,
            CachedBody body,
            long length,
            @Nullable BodyProgress progress) {
        super(key, provenance);
        this.head = head;
        this.body = body;
        this.length = length;
        this.progress = progress;
    }

    public StoredHead head() {
        return head;
    }

    public Freshness freshness() {
        return head.freshness();
    }

    @Override
    public CachedBody body() {
        return body;
    }

    /** Returns the length of the whole body, or -1 if it is not known yet. */
    public long length() {
        return length;
    }

    /** Returns null if the body is complete. */
    public @Nullable BodyProgress progress() {
        return progress;
    }

    public void fetchFailed(long nowMillis) {
        failedAtMillis = nowMillis;
    }

    public boolean hasFetchFailedWithin(long millis, long nowMillis) {
        return Math.abs(nowMillis - failedAtMillis) < millis;
    }

    /** Returns whether no refresh has begun within {@code millis}, and records one if so. A race allows two. */
    public boolean isRefreshDue(long millis, long nowMillis) {
        boolean isDue = Math.abs(nowMillis - refreshedAtMillis) >= millis;
        if (isDue) {
            refreshedAtMillis = nowMillis;
        }
        return isDue;
    }

    /** Returns whether the caller may keep a compressed form. One does at a time, until {@link #endEncoding}. */
    public boolean tryBeginEncoding() {
        return isBeingEncoded.compareAndSet(false, true);
    }

    public void endEncoding() {
        isBeingEncoded.set(false);
    }

    @Override
    List<String> tags() {
        return head.tags();
    }

    @Override
    boolean isObsolete(long nowMillis) {
        Freshness freshness = head.freshness();
        return !head.hasValidator()
                && !freshness.isFresh(nowMillis)
                && !freshness.mayServeWhileRevalidating(nowMillis)
                && !freshness.mayServeOnError(nowMillis);
    }

    @Override
    int heapBytes() {
        return super.heapBytes() + head.lines().length + heapBytesOf(head.tags()) + heapBytesOf(head.vary());
    }
}
