package io.headgate.cache.filter;

import io.headgate.cache.memory.CacheKey;
import io.headgate.cache.memory.CachedBody;
import io.headgate.cache.policy.NotStoredReason;
import io.headgate.cache.policy.StoredHead;
import io.headgate.cache.store.BodyProgress;
import io.headgate.cache.store.Fill;
import io.headgate.cache.store.PassMarker;
import io.headgate.cache.store.ResponseCache;
import io.headgate.cache.store.StoredResponse;
import io.headgate.proxy.filter.CacheCounter;
import io.headgate.proxy.filter.FetchHandler;
import io.headgate.proxy.message.HeaderEdits;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Copies a storable body into memory at the endpoint's pace, and stores it if it is complete. Confined to the event
 * loop of its fetch.
 *
 * <p>A body of unknown length may outgrow the cache. Its only reader is the fetching client, which then gets the rest
 * from a queue, with back-pressure.
 */
final class ArrivingBody {
    /** A body of unknown length may be endless, so it gets this much time once no client reads it. */
    private static final long UNREAD_SECONDS = 30;

    // The bounds of the interval at which progress is checked, which is otherwise the route's lock timeout.
    private static final long MIN_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_CHECK_NANOS = TimeUnit.SECONDS.toNanos(UNREAD_SECONDS);

    private final FetchTarget target;
    private final ResponseCache cache;
    private final StoredResponse response;
    private final CachedBody body;
    private final BodyProgress progress;
    private final @Nullable Fill fill;
    private final @Nullable StoredResponse predecessor;

    /** Null before {@link #start}. */
    private FetchHandler.@Nullable Fetch fetch;

    private Runnable onEnded = () -> {};
    private boolean hasReader;
    private @Nullable Future<?> timeout;
    private @Nullable Future<?> progressCheck;

    /** Null unless the body has outgrown the cache. */
    private @Nullable ArrayDeque<ByteBuf> overflow;

    /**
     * Takes over the reference to {@code body}, and the fill.
     *
     * @param length -1 if it is not known
     */
    ArrivingBody(
            FetchTarget target,
            CacheKey key,
            StoredHead head,
            CachedBody body,
            long length,
            @Nullable Fill fill,
            @Nullable StoredResponse predecessor) {
        this.target = target;
        this.body = body;
        this.fill = fill;
        this.predecessor = predecessor;
        cache = target.route.cache;
        progress = new BodyProgress(body);
        response = new StoredResponse(key, target.provenance, head, body, length, progress);
    }

    /** Returns the response for the fetching client. */
    BodyTransfer transferTo(CachedRequest client, HeaderEdits unshared) {
        BodyTransfer transfer = client.transferFetched(response, /* isConfirmed= */ false, unshared);
        if (response.length() < 0) {
            hasReader = true;
            transfer.continueWith(this);
        }
        return transfer;
    }

    void start(FetchHandler.Fetch source, Runnable onEnded) {
        this.onEnded = onEnded;
        fetch = source;
        scheduleProgressCheck(/* silentNanos= */ 0);
        if (response.length() < 0 && !hasReader) {
            readerLeft();
        } else if (fill != null && response.length() >= CachedBody.FILE_BYTES) {
            fill.publish(new Fill.Result.Response(response));
        }
    }

    private void scheduleProgressCheck(long silentNanos) {
        long nanos = Math.clamp(target.route.lockTimeoutNanos, MIN_CHECK_NANOS, MAX_CHECK_NANOS);
        long length = body.length();
        Runnable check = () -> checkProgress(body.length() == length ? silentNanos + nanos : 0);
        progressCheck = target.worker.loop.schedule(check, nanos, TimeUnit.NANOSECONDS);
    }

    /** A pool has no read timeout by default, so one silent connection could otherwise block its key forever. */
    private void checkProgress(long silentNanos) {
        if (silentNanos > 0 && predecessor != null) {
            predecessor.fetchFailed(cache.nowMillis());
        }
        if (silentNanos > 0 && fill != null) {
            fill.end(Fill.Result.None.INTERRUPTED);
        }
        if (silentNanos >= MAX_CHECK_NANOS && !body.isShared()) {
            cancel();
        } else {
            scheduleProgressCheck(silentNanos);
        }
    }

    void append(ByteBuf data) {
        if (overflow == null) {
            NotStoredReason reason = tryAppend(data);
            if (reason == null) {
                return;
            }
            overflow = new ArrayDeque<>();
            giveUp(reason);
        }
        if (hasReader) {
            overflow.add(data.retain());
            Objects.requireNonNull(fetch).pause();
        } else {
            cancel();
        }
    }

    private @Nullable NotStoredReason tryAppend(ByteBuf data) {
        long maxBytes = response.length() < 0 ? cache.maxEntryBytes() : response.length();
        if (!body.ensureRoom(data.readableBytes(), maxBytes)) {
            return body.length() + data.readableBytes() > maxBytes
                    ? NotStoredReason.TOO_LARGE
                    : NotStoredReason.MEMORY_FULL;
        }
        try {
            body.append(data);
            return null;
        } catch (IOException _) {
            return NotStoredReason.MEMORY_FULL;
        }
    }

    private void giveUp(NotStoredReason reason) {
        target.counters.add(CacheCounter.NOT_STORED, 1);
        int status = response.head().status();
        cache.markNotStored(
                new PassMarker(response.key(), target.provenance, reason, status, cache.nowMillis()), predecessor);
        if (fill != null) {
            fill.end(Fill.Result.None.NOT_STORED);
        }
    }

    void flush() {
        progress.advanced();
    }

    void complete() {
        if (response.length() >= 0 && body.length() != response.length()) {
            fail();
            return;
        }
        Fill.Result result = Fill.Result.None.NOT_STORED;
        if (overflow == null) {
            if (body.capacity() > body.length()) {
                body.resize(body.length());
            }
            var whole = new StoredResponse(response.key(), target.provenance, response.head(), body);
            cache.store(whole);
            target.counters.add(CacheCounter.STORED, 1);
            result = new Fill.Result.Response(whole);
        }
        end(BodyProgress.State.COMPLETE, result);
    }

    void fail() {
        if (predecessor != null) {
            predecessor.fetchFailed(cache.nowMillis());
        }
        end(BodyProgress.State.FAILED, Fill.Result.None.INTERRUPTED);
    }

    private void cancel() {
        if (progress.state() == BodyProgress.State.ARRIVING) {
            Objects.requireNonNull(fetch).cancel();
            end(BodyProgress.State.FAILED, Fill.Result.None.NOT_STORED);
        }
    }

    private void end(BodyProgress.State state, Fill.Result result) {
        if (timeout != null) {
            timeout.cancel(/* mayInterruptIfRunning= */ false);
        }
        if (progressCheck != null) {
            progressCheck.cancel(/* mayInterruptIfRunning= */ false);
        }
        if (fill != null) {
            fill.end(result);
        }
        progress.end(state);
        body.release();
        onEnded.run();
    }

    /** Returns the next part that did not fit, which the caller then owns, or null if none has arrived. */
    @Nullable
    ByteBuf pollOverflow() {
        if (overflow == null) {
            return null;
        }
        if (overflow.isEmpty()) {
            Objects.requireNonNull(fetch).resume();
        }
        return overflow.poll();
    }

    /** Reports that no client reads a body of unknown length. */
    void readerLeft() {
        hasReader = false;
        if (overflow != null) {
            overflow.forEach(ByteBuf::release);
            overflow.clear();
            cancel();
        } else if (progress.state() == BodyProgress.State.ARRIVING) {
            timeout = target.worker.loop.schedule(this::cancel, UNREAD_SECONDS, TimeUnit.SECONDS);
        }
    }
}
