package io.headgate.proxy.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.ResponseHead;
import io.headgate.proxy.files.FileLookupResult.Failed;
import io.headgate.proxy.files.LargeFile.ReadAhead;
import io.headgate.proxy.files.OpenFile.PageCache;
import io.headgate.proxy.filter.ResponseSink;
import io.headgate.proxy.filter.ResponseSource;
import io.headgate.proxy.filter.RouteCounters;
import io.headgate.proxy.message.ByteRange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultFileRegion;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends parts of a {@link LargeFile} as fast as the client takes them. Confined to the request's event loop.
 *
 * <p>Where the connection allows it, a disk thread reads a window ahead and the loop sends that with {@code sendfile}.
 * Otherwise the loop copies chunks from the page cache, and leaves those that are not there to a disk thread. Each step
 * checks the file, so that one that is written in place fails the response instead of mixing versions. One that is
 * appended to is sent up to the length in the head.
 */
final class FileTransfer implements ResponseSource {
    private static final int WINDOW_BYTES = 2 << 20;
    private static final int CHUNK_BYTES = 64 << 10;

    /** The chunks that are copied, and perhaps compressed, before yielding to the loop's other connections. */
    private static final int CHUNKS_PER_ITERATION = 4;

    private final LargeFile file;
    private final ResponseHead head;
    private final Iterator<BodyPart> parts;
    private final ScheduledExecutorService loop;
    private final RouteCounters counters;

    /** Null before the start and after the end. */
    private @Nullable ResponseSink sink;
    /** The next byte of the current part. */
    private long position;

    private long partEnd;
    /** Whether a disk thread, a region or a scheduled task is going to continue the transfer. */
    private boolean waiting;
    /** Whether {@link #pump} is on the stack. The sink may call back while it writes. */
    private boolean pumping;

    /** Fails the response if the disk thread that it waits for takes too long. */
    private @Nullable Future<?> diskTimeout;

    FileTransfer(
            LargeFile file,
            ResponseHead head,
            List<BodyPart> parts,
            ScheduledExecutorService loop,
            RouteCounters counters) {
        this.file = file;
        this.head = head;
        this.parts = parts.iterator();
        this.loop = loop;
        this.counters = counters;
        file.retain();
    }

    @Override
    public void start(ResponseSink sink) {
        this.sink = sink;
        pumping = true;
        sink.head(head, Unpooled.EMPTY_BUFFER, /* end= */ false);
        pumping = false;
        pump();
    }

    @Override
    public void resume() {
        pump();
    }

    @Override
    public void close() {
        sink = null;
        cancelDiskTimeout();
        file.release();
    }

    private void pump() {
        ResponseSink out = sink;
        if (out == null || pumping) {
            return;
        }
        pumping = true;
        for (int steps = 0; canStep(out) && steps < CHUNKS_PER_ITERATION; steps++) {
            step(out);
        }
        out.flush();
        if (sink != null && !waiting && isComplete()) {
            out.end();
            out.flush();
        } else if (canStep(out)) {
            continueInNextIteration();
        }
        pumping = false;
    }

    private boolean canStep(ResponseSink out) {
        return sink != null && !waiting && !isComplete() && out.writable();
    }

    private boolean isComplete() {
        return position == partEnd && !parts.hasNext();
    }

    private void step(ResponseSink out) {
        if (position == partEnd) {
            BodyPart part = parts.next();
            position = part.range().from();
            partEnd = part.range().to();
            if (!part.prefix().isEmpty()) {
                out.data(Unpooled.wrappedBuffer(part.prefix().getBytes(ISO_8859_1)));
                return;
            }
        }
        PageCache pageCache = file.file().pageCache();
        if (pageCache == null) {
            readOnDiskThread(out);
        } else if (out.acceptsFiles() && partEnd - position > CHUNK_BYTES) {
            sendWindow(out, pageCache);
        } else {
            copyChunk(out, pageCache);
        }
    }

    /** Schedules instead of executing, because the loop runs all tasks, new ones too, before it polls again. */
    private void continueInNextIteration() {
        waiting = true;
        loop.schedule(this::stopWaiting, 0, TimeUnit.NANOSECONDS);
    }

    private void stopWaiting() {
        waiting = false;
        pump();
    }

    private void sendWindow(ResponseSink out, PageCache pageCache) {
        ReadAhead latest = file.latestReadAhead();
        if (latest != null && latest.covers(position)) {
            sendRegion(out, pageCache, latest);
            return;
        }
        var window = new ByteRange(position, Math.min(partEnd, position + WINDOW_BYTES));
        onDiskThread(
                () -> new ReadAhead(pageCache.readAhead(window.from(), window.length()), window, System.nanoTime()),
                done -> {
                    file.latestReadAhead(done);
                    sendRegion(out, pageCache, done);
                });
    }

    private void sendRegion(ResponseSink out, PageCache pageCache, ReadAhead window) {
        var region = new Region(
                pageCache, window, position, Math.min(partEnd, window.range().to()) - position);
        position += region.count();
        waiting = true;
        out.file(region);
    }

    private void copyChunk(ResponseSink out, PageCache pageCache) {
        int wanted = (int) Math.min(out.partBytes(CHUNK_BYTES), partEnd - position);
        ByteBuf chunk = out.allocator().directBuffer(wanted);
        int count = pageCache.readCached(chunk.nioBuffer(0, wanted), position);
        if (count == 0 || pageCache.isKnownToHaveChanged()) {
            chunk.release();
            readOnDiskThread(out); // which also tells an append from a rewrite
        } else {
            sendChunk(out, chunk.writerIndex(count));
        }
    }

    private void readOnDiskThread(ResponseSink out) {
        long from = position;
        int wanted = (int) Math.min(out.partBytes(CHUNK_BYTES), partEnd - position);
        ByteBufAllocator allocator = out.allocator();
        onDiskThread(() -> readChunk(file.file(), allocator, from, wanted), chunk -> sendChunk(out, chunk));
    }

    private static ByteBuf readChunk(OpenFile file, ByteBufAllocator allocator, long from, int wanted)
            throws IOException {
        ByteBuf chunk = allocator.directBuffer(wanted);
        try {
            int count = file.read(chunk.nioBuffer(0, wanted), from);
            if (count == 0 || file.isRewritten()) {
                throw new FileChangedException();
            }
            return chunk.writerIndex(count).retain();
        } finally {
            chunk.release();
        }
    }

    private void sendChunk(ResponseSink out, ByteBuf chunk) {
        position += chunk.readableBytes();
        out.data(chunk);
    }

    private interface DiskRead<T> {
        T run() throws IOException;
    }

    /** Runs {@code read} on a disk thread, and then {@code send} on the loop unless the response has ended. */
    private <T> void onDiskThread(DiskRead<T> read, Consumer<T> send) {
        waiting = true;
        file.retain();
        if (file.root().offer(() -> runRead(read, send))) {
            diskTimeout = loop.schedule(() -> fail(Failed.BUSY), FileLimits.DISK_TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
        } else {
            file.release();
            fail(Failed.BUSY);
        }
    }

    private void cancelDiskTimeout() {
        if (diskTimeout != null) {
            diskTimeout.cancel(/* mayInterruptIfRunning= */ false);
            diskTimeout = null;
        }
    }

    private <T> void runRead(DiskRead<T> read, Consumer<T> send) {
        T result;
        try {
            result = read.run();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            FileLookupResult.Failed failure = e instanceof FileChangedException ? Failed.CHANGING : Failed.ERROR;
            returnToLoop(() -> fail(failure));
            return;
        } finally {
            file.release();
        }
        if (!returnToLoop(() -> deliver(result, send))) {
            ReferenceCountUtil.release(result);
        }
    }

    private <T> void deliver(T result, Consumer<T> send) {
        if (sink == null) {
            ReferenceCountUtil.release(result);
            return;
        }
        cancelDiskTimeout();
        waiting = false;
        send.accept(result);
        pump();
    }

    /** Returns false if the loop has shut down. */
    private boolean returnToLoop(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    private void fail(Failed failure) {
        ResponseSink out = sink;
        if (out != null) {
            sink = null;
            counters.add(FileCounter.FAILED, 1);
            out.fail(failure.response().reason());
            out.flush();
        }
    }

    /** A window for {@code sendfile}. Netty's back-pressure ignores regions, so the transfer waits for its release. */
    private final class Region extends DefaultFileRegion {
        private final PageCache pageCache;
        private boolean changed;

        Region(PageCache pageCache, ReadAhead window, long position, long count) {
            super(window.channel(), position, count);
            this.pageCache = pageCache;
            file.retain();
        }

        /** Netty calls this before every {@code sendfile}, and closes the connection if it throws. */
        @Override
        public void open() throws IOException {
            // Before the end of the part, a later step checks again.
            if (pageCache.isKnownToBeRewritten(/* ifUndecided= */ position == partEnd)) {
                changed = true;
                counters.add(FileCounter.FAILED, 1);
                throw new FileChangedException();
            }
        }

        /** Leaves the channel open, for the file owns it. After a failed write, the connection closes the transfer. */
        @Override
        protected void deallocate() {
            file.release();
            // The io_uring transport counts in a wrapper of its own, so 0 is no sign of a failure.
            boolean written = transferred() == count() || transferred() == 0;
            if (changed) {
                returnToLoop(this::reportChange);
            } else if (written && pumping) {
                waiting = false;
            } else if (written) {
                returnToLoop(FileTransfer.this::stopWaiting);
            }
        }

        private void reportChange() {
            if (sink != null) {
                sink.fail(FileChangedException.REASON);
            }
        }
    }
}
