package io.headgate.proxy.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.testkit.Await;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.FixedRecvByteBufAllocator;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One request of a {@link StreamClient} and its response, in any version of HTTP. Headers are lines of the form
 * {@code name: value}, with HTTP/2's pseudo-headers. Writes do not block. Thread-safe.
 */
public abstract class ClientStream {
    /** The {@link #awaitError error} of a response that has ended early without a code. */
    public static final long CONNECTION_LOST = -1;

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final List<List<String>> sections = new ArrayList<>();
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private boolean isComplete;
    private @Nullable Long error;

    abstract Channel channel();

    /** Sends the head or, the second time, the trailers. */
    public abstract ClientStream headers(boolean end, String... fields);

    /** Sends a part of the body. The future completes when flow control has accepted it. */
    public abstract ChannelFuture data(boolean end, byte[] bytes);

    /** Abandons the request as a browser does. In HTTP/1.1, that ends the connection. */
    public abstract void cancel();

    public final ClientStream send(String text) {
        data(/* end= */ false, text.getBytes(ISO_8859_1));
        return this;
    }

    public final ClientStream finish(String text) {
        data(/* end= */ true, text.getBytes(ISO_8859_1));
        return this;
    }

    /** Waits until flow control has accepted a write. */
    public static void awaitWritten(ChannelFuture write) {
        RunningProxy.await("a write", write::isDone);
        write.syncUninterruptibly();
    }

    /** Stops or resumes reading the response. */
    public final ClientStream reading(boolean isReading) {
        channel()
                .eventLoop()
                .submit(() -> channel().config().setAutoRead(isReading))
                .syncUninterruptibly();
        return this;
    }

    /** While {@link #reading} is off, reads small parts until the body has at least {@code count} bytes. */
    public final void readUntil(int count) throws Exception {
        channel().config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(2048).maxMessagesPerRead(1));
        Await.until(count + " bytes", () -> {
            channel().eventLoop().submit(() -> channel().read()).syncUninterruptibly();
            synchronized (this) {
                return body.size() >= count;
            }
        });
    }

    final synchronized void received(Iterable<? extends Map.Entry<? extends CharSequence, ?>> section) {
        List<String> lines = new ArrayList<>();
        section.forEach(
                field -> lines.add(field.getKey().toString().toLowerCase(Locale.ROOT) + ": " + field.getValue()));
        sections.add(lines);
        notifyAll();
    }

    final synchronized void received(ByteBuf data) {
        body.writeBytes(ByteBufUtil.getBytes(data));
        notifyAll();
    }

    final synchronized void completed() {
        isComplete = error == null;
        notifyAll();
    }

    final synchronized void failed(long code) {
        if (!isOver()) {
            error = code;
            notifyAll();
        }
    }

    /** Returns whether the response has ended, completely or not. */
    public final synchronized boolean isOver() {
        return isComplete || error != null;
    }

    /** Returns the interim heads, the final one and the trailers that have arrived. */
    public final synchronized List<List<String>> sections() {
        return List.copyOf(sections);
    }

    /** Waits for the final head. */
    public final synchronized List<String> head() {
        await("a response head", () -> sections.stream().anyMatch(ClientStream::isFinal));
        return sections.stream().filter(ClientStream::isFinal).findFirst().orElseThrow();
    }

    private static boolean isFinal(List<String> section) {
        return !section.getFirst().startsWith(":status: 1");
    }

    /** Waits for the final head. */
    public final int status() {
        return Integer.parseInt(valueOf(head().getFirst()));
    }

    /** Waits for the first head, which may be an interim one. */
    public final synchronized List<String> firstHead() {
        await("a response head", () -> !sections.isEmpty());
        return sections.getFirst();
    }

    public final synchronized ClientStream awaitBytes(int count) {
        await(count + " bytes", () -> body.size() >= count);
        return this;
    }

    public final synchronized ClientStream awaitComplete() {
        await("a complete response", () -> isComplete);
        return this;
    }

    /** Waits for the complete response. */
    public final synchronized byte[] body() {
        awaitComplete();
        return body.toByteArray();
    }

    /** Waits for the complete response. */
    public final String text() {
        return new String(body(), ISO_8859_1);
    }

    /** Waits for the response to end early, and returns the code of the reset or {@link #CONNECTION_LOST}. */
    public final synchronized long awaitError() {
        await("an error", () -> error != null);
        return error == null ? CONNECTION_LOST : error;
    }

    private synchronized void await(String what, BooleanSupplier condition) {
        long deadlineNanos = System.nanoTime() + TIMEOUT_NANOS;
        while (!condition.getAsBoolean()) {
            long leftNanos = deadlineNanos - System.nanoTime();
            if (isOver() || leftNanos <= 0) {
                throw new AssertionError("expected %s, but has %s, %d bytes, complete: %s, error: %s"
                        .formatted(what, sections, body.size(), isComplete, error));
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            }
        }
    }

    static String nameOf(String field) {
        return field.substring(0, field.indexOf(": "));
    }

    static String valueOf(String field) {
        return field.substring(field.indexOf(": ") + 2);
    }
}
