package io.headgate.cache.filter;

import io.headgate.cache.memory.CachedBody;
import io.headgate.cache.policy.ClientConditions;
import io.headgate.cache.policy.Freshness;
import io.headgate.cache.policy.Selection;
import io.headgate.cache.policy.ServedHeads;
import io.headgate.cache.store.BodyProgress;
import io.headgate.cache.store.ResponseCache;
import io.headgate.cache.store.StoredResponse;
import io.headgate.http.BodyFraming;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.filter.BodyTransformer;
import io.headgate.proxy.filter.ResponseSink;
import io.headgate.proxy.filter.ResponseSource;
import io.headgate.proxy.message.ByteSink;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultFileRegion;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends a stored response, or one that is still arriving, at the pace of one client. Confined to its event loop. */
final class BodyTransfer implements ResponseSource {
    /** The most that is copied at once. A body of this size goes out with its head. */
    private static final int CHUNK_BYTES = 64 << 10;

    /** The write timeout sees progress only between two regions. */
    private static final int REGION_BYTES = 1 << 20;

    /** The chunks or regions that are sent before yielding to the loop's other connections. */
    private static final int STEPS_PER_ITERATION = 4;

    private static final long UNKNOWN = Long.MAX_VALUE;

    private final ResponseCache cache;
    private final CacheWorker worker;
    private final StoredResponse response;
    private final ClientConditions conditions;
    private final boolean isHead;
    private final CacheStatusHeader status;

    /** The response's body or its compressed form, with a reference that {@link #close} releases. */
    private CachedBody body;

    private long position;
    private long end;
    private boolean isWhole;

    /** Null unless this is the fetching client of a body of unknown length. */
    private @Nullable ArrivingBody fetched;

    /** Null before the start and after the end. */
    private @Nullable ResponseSink sink;

    /** Whether the sink is being called, which may call back. */
    private boolean isWriting;

    /** Whether a task or the body's writer is going to continue the transfer. */
    private boolean isWaiting;

    /** Takes over one reference to the response's body. */
    BodyTransfer(
            ResponseCache cache,
            CacheWorker worker,
            StoredResponse response,
            ClientConditions conditions,
            boolean isHead,
            CacheStatusHeader status) {
        this.cache = cache;
        this.worker = worker;
        this.response = response;
        this.conditions = conditions;
        this.isHead = isHead;
        this.status = status;
        body = response.body();
    }

    /** Sends the overflow of {@code arriving} after the part that is in memory. */
    void continueWith(ArrivingBody arriving) {
        fetched = arriving;
    }

    @Override
    public boolean isFromEndpoint() {
        return true;
    }

    @Override
    public void start(ResponseSink out) {
        sink = out;
        response.served();
        Selection selection = conditions.select(response.head(), response.length());
        ResponseHead head = head(selection);
        if (head.framing() != BodyFraming.NONE && selection instanceof Selection.Whole) {
            isWhole = true;
            end = response.length() < 0 ? UNKNOWN : response.length();
        } else if (head.framing() != BodyFraming.NONE && selection instanceof Selection.Part(var from, var to)) {
            position = from;
            end = to;
        }
        boolean isAllHere = end == position || (end <= body.length() && end - position <= CHUNK_BYTES);
        ByteBuf first = isAllHere ? read(out, end - position) : Unpooled.EMPTY_BUFFER;
        if (first == null) {
            return;
        }
        isWriting = true;
        try {
            out.head(head, first, isAllHere);
        } finally {
            isWriting = false;
            first.release();
        }
        resume();
    }

    private ResponseHead head(Selection selection) {
        ByteSink lines = worker.headBytes;
        lines.clear();
        ServedHeads.write(lines, response.head(), selection, response.length());
        Freshness freshness = response.freshness();
        long nowMillis = cache.nowMillis();
        status.write(lines, freshness.ageSeconds(nowMillis), freshness.ttlSeconds(nowMillis));
        lines.putCrlf();
        ResponseHead head = worker.head;
        head.reset();
        if (head.parse(lines.bytes(), 0, lines.length(), isHead ? RequestMethod.HEAD : RequestMethod.GET) < 0) {
            throw new IllegalStateException("a stored head is invalid");
        }
        return head;
    }

    /** Returns the next bytes, or null after failing the response. */
    private @Nullable ByteBuf read(ResponseSink out, long count) {
        if (count == 0) {
            return Unpooled.EMPTY_BUFFER;
        }
        int length = (int) count;
        ByteBuf chunk = out.allocator().directBuffer(length);
        try {
            body.read(position, chunk.internalNioBuffer(0, length));
        } catch (IOException _) {
            chunk.release();
            out.fail("cache-unreadable");
            return null;
        }
        position += length;
        return chunk.writerIndex(length);
    }

    @Override
    public void resume() {
        ResponseSink out = sink;
        if (out == null || isWriting) {
            return;
        }
        isWriting = true;
        try {
            for (int steps = 0; steps < STEPS_PER_ITERATION && canStep(out); steps++) {
                step(out);
            }
            out.flush();
            if (canStep(out)) {
                // Scheduled, because the loop runs all tasks, new ones too, before it polls again.
                isWaiting = true;
                var _ = worker.loop.schedule(this::wake, 0, TimeUnit.NANOSECONDS);
            }
        } finally {
            isWriting = false;
        }
    }

    private boolean canStep(ResponseSink out) {
        return sink != null && !isWaiting && out.writable();
    }

    private void wake() {
        isWaiting = false;
        resume();
    }

    private void step(ResponseSink out) {
        long available = Math.min(end, body.length()) - position;
        FileChannel file = body.file();
        if (position == end) {
            out.end();
        } else if (available <= 0) {
            awaitMore(out);
        } else if (file != null && out.acceptsFiles()) {
            var region = new Region(body.retain(), file, position, Math.min(available, REGION_BYTES));
            position += region.count();
            out.file(region);
        } else {
            ByteBuf chunk = read(out, Math.min(available, out.partBytes(CHUNK_BYTES)));
            if (chunk != null) {
                out.data(chunk);
            }
        }
    }

    private void awaitMore(ResponseSink out) {
        ByteBuf overflow = fetched == null ? null : fetched.pollOverflow();
        BodyProgress progress = response.progress();
        if (overflow != null) {
            out.data(overflow);
        } else if (progress != null && progress.await(position, () -> worker.post(this::wake))) {
            isWaiting = true;
        } else if (body.length() <= position) {
            if (end == UNKNOWN && progress != null && progress.state() == BodyProgress.State.COMPLETE) {
                out.end();
            } else {
                out.fail("fill-failed");
            }
        }
    }

    @Override
    public long switchToOutputOf(String transformer) {
        CachedBody output = isWhole && response.progress() == null ? cache.encoded(response, transformer) : null;
        if (output == null) {
            return -1;
        }
        body.release();
        body = output;
        position = 0;
        end = output.length();
        return end;
    }

    @Override
    public BodyTransformer recording(BodyTransformer transformer) {
        return isWhole && response.progress() == null && response.tryBeginEncoding()
                ? new RecordingTransformer(cache, response, transformer)
                : transformer;
    }

    @Override
    public void close() {
        sink = null;
        body.release();
        if (fetched != null) {
            fetched.readerLeft();
        }
    }

    /** A part of a memory file, which stays open until the part has been written. */
    private static final class Region extends DefaultFileRegion {
        private final CachedBody body;

        Region(CachedBody retained, FileChannel file, long position, long count) {
            super(file, position, count);
            body = retained;
        }

        @Override
        protected void deallocate() {
            body.release();
        }
    }
}
