package io.headgate.proxy.filter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.http.HeadLimits;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.message.LocalResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A generated response body in memory, which any number of requests on any event loops send at the pace of their
 * clients. While a large one is being sent, it counts once towards a budget of the node. Thread-safe.
 */
public final class SharedBody {
    /** The response while other bodies use up the memory. */
    public static final LocalResponse NO_MEMORY = LocalResponse.error(503, "page-memory-full");

    /** The memory for the bodies that slow clients keep alive. It scales with the heap. */
    private static final long BUDGET_BYTES = 64 << 20;

    private static final int CHUNK_BYTES = 64 << 10;

    /** The chunks that are written, and perhaps compressed, before yielding to the loop's other connections. */
    private static final int CHUNKS_PER_ITERATION = 4;

    private static final HeadLimits HEAD_LIMITS = new HeadLimits(64, 4_096, 10);

    private record Worker(ScheduledExecutorService loop, NodeBudget budget, long maxBytes) {
        static final WorkerLocal<Worker> LOCAL = new WorkerLocal<>(
                Worker.class,
                (loop, shared) -> new Worker(
                        loop,
                        shared.budget("shared bodies", MemoryUse.BODIES, MemoryPressure.REJECT),
                        shared.scaled(BUDGET_BYTES)),
                _ -> {});
    }

    private final List<byte[]> chunks;
    private final long length;

    /** The number of responses in flight. Guarded by {@code this}. */
    private int senders;

    private SharedBody(List<byte[]> chunks, long length) {
        this.chunks = List.copyOf(chunks);
        this.length = length;
    }

    /** Returns whether it counts towards the budget. A smaller body is written at once, like any local response. */
    public boolean isLarge() {
        return length > CHUNK_BYTES;
    }

    public boolean hasSameBytes(SharedBody other) {
        return Arrays.deepEquals(chunks.toArray(), other.chunks.toArray());
    }

    /**
     * Returns the 200 response to a GET or HEAD request, or {@link #NO_MEMORY}.
     *
     * @param headerLines complete lines, without {@code Content-Length}
     * @param prefix the text that this request gets before the body
     */
    public FilterResult respond(FilterContext request, String headerLines, String prefix) {
        RequestMethod method = request.head().method();
        byte[] first = prefix.getBytes(UTF_8);
        byte[] text = ("HTTP/1.1 200 OK\r\n" + headerLines + "content-length: " + (first.length + length) + "\r\n\r\n")
                .getBytes(ISO_8859_1);
        var head = new ResponseHead(HEAD_LIMITS);
        if (head.parse(text, 0, text.length, method) != text.length) {
            throw new IllegalArgumentException("headerLines: " + headerLines + " (expected: valid headers)");
        }
        if (method == RequestMethod.HEAD) {
            return new FilterResult.Stream(BufferedResponse.withoutBody(head), /* listener= */ null);
        }
        if (!isLarge()) {
            ByteBuf whole = Unpooled.copiedBuffer(first, chunks.getFirst());
            return new FilterResult.Stream(new BufferedResponse(head, whole), /* listener= */ null);
        }
        Worker worker = request.local(Worker.LOCAL);
        return addSender(worker)
                ? new FilterResult.Stream(new Transfer(worker, head, first), /* listener= */ null)
                : new FilterResult.Respond(NO_MEMORY);
    }

    /** A body that exceeds the whole budget is admitted alone, because it is in memory already. */
    private synchronized boolean addSender(Worker worker) {
        if (senders == 0 && !worker.budget().tryAcquire(length, Math.max(length, worker.maxBytes()))) {
            return false;
        }
        senders++;
        return true;
    }

    private synchronized void removeSender(Worker worker) {
        if (--senders == 0) {
            worker.budget().release(length);
        }
    }

    /** One response with a large body. Confined to the request's event loop. */
    private final class Transfer implements ResponseSource {
        private final Worker worker;
        private final ResponseHead head;
        private final byte[] prefix;
        private final Iterator<byte[]> remaining = chunks.iterator();

        /** Null before the start and after the end. */
        private @Nullable ResponseSink sink;
        /** Whether a call on the stack, or a scheduled one, is going to continue. The sink may call back. */
        private boolean isContinuing;

        Transfer(Worker worker, ResponseHead head, byte[] prefix) {
            this.worker = worker;
            this.head = head;
            this.prefix = prefix;
        }

        @Override
        public void start(ResponseSink sink) {
            this.sink = sink;
            isContinuing = true;
            sink.head(head, Unpooled.wrappedBuffer(prefix), /* end= */ false);
            write();
        }

        @Override
        public void resume() {
            if (!isContinuing) {
                write();
            }
        }

        private void write() {
            ResponseSink out = sink;
            if (out == null) {
                return;
            }
            isContinuing = true;
            for (int i = 0; i < CHUNKS_PER_ITERATION && remaining.hasNext() && out.writable(); i++) {
                out.data(Unpooled.wrappedBuffer(remaining.next()));
            }
            out.flush();
            if (!remaining.hasNext()) {
                out.end();
            } else if (out.writable()) {
                worker.loop().schedule(this::write, 0, TimeUnit.NANOSECONDS);
            } else {
                isContinuing = false;
            }
        }

        @Override
        public void close() {
            sink = null;
            removeSender(worker);
        }
    }

    /** Collects the bytes of one body. Not thread-safe. */
    public static final class Builder extends OutputStream {
        private final List<byte[]> chunks = new ArrayList<>();
        private final ByteArrayOutputStream last = new ByteArrayOutputStream();
        private long length;

        /** Appends text as UTF-8. */
        public Builder append(String text) {
            byte[] bytes = text.getBytes(UTF_8);
            write(bytes, 0, bytes.length);
            return this;
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int count) {
            for (int done = 0; done < count; ) {
                if (last.size() == CHUNK_BYTES) {
                    chunks.add(last.toByteArray());
                    last.reset();
                }
                int step = Math.min(count - done, CHUNK_BYTES - last.size());
                last.write(bytes, from + done, step);
                done += step;
            }
            length += count;
        }

        public long length() {
            return length;
        }

        /** Returns the body. The builder must not be used again. */
        public SharedBody build() {
            chunks.add(last.toByteArray());
            return new SharedBody(chunks, length);
        }
    }
}
