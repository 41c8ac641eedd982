package io.headgate.autoscale.metrics;

import io.headgate.autoscale.metrics.RemoteApiException.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * A response of a {@link JsonApiClient} whose body is still being read. The JDK's client has no timeout for the body,
 * so a separate thread aborts the read at the deadline. Confined to one thread.
 */
public final class RemoteResponse implements AutoCloseable {
    private final JsonApiClient api;
    private final InputStream body;
    private final Duration longest;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Written by the thread that watches the deadline, before it closes the body. */
    private volatile boolean isLate;

    private final byte[] buffer = new byte[1 << 16];

    /** What is left in {@code buffer}. */
    private int position;

    private int end;

    RemoteResponse(JsonApiClient api, InputStream body, Duration longest) {
        this.api = api;
        this.body = body;
        this.longest = longest;
        Thread _ = Thread.ofVirtual().name("headgate-remote-deadline").start(this::endAtDeadline);
    }

    private void endAtDeadline() {
        try {
            if (!closed.await(longest.toNanos(), TimeUnit.NANOSECONDS)) {
                isLate = true;
                body.close();
            }
        } catch (InterruptedException | IOException _) {
            // It was read, or has ended by itself.
        }
    }

    /** All of it. */
    byte[] whole() throws InterruptedException {
        var whole = new ByteArrayOutputStream();
        while (fill()) {
            take(whole, end);
        }
        return whole.toByteArray();
    }

    /** The next line, which has to be a document of its own; empty when there is none any more. */
    public Optional<JsonNode> next() throws InterruptedException {
        var line = new ByteArrayOutputStream();
        while (fill()) {
            int lineEnd = position;
            while (lineEnd < end && buffer[lineEnd] != '\n') {
                lineEnd++;
            }
            take(line, lineEnd);
            if (lineEnd < end) {
                position++;
                if (line.size() > 0) {
                    return Optional.of(tree(line.toByteArray()));
                }
            }
        }
        return last(line.toByteArray());
    }

    /** The last line may lack its end. Half a line is no news: whoever reads on later sees it whole. */
    private static Optional<JsonNode> last(byte[] line) {
        try {
            JsonNode last = JsonApiClient.JSON.readTree(line);
            return last.isContainer() ? Optional.of(last) : Optional.empty();
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    private JsonNode tree(byte[] line) {
        try {
            return JsonApiClient.JSON.readTree(line);
        } catch (JacksonException e) {
            throw api.unreadable(e);
        }
    }

    private void take(ByteArrayOutputStream to, int until) {
        if (to.size() + until - position > JsonApiClient.MAX_BYTES) {
            throw api.failure(
                    Outcome.TOO_LARGE,
                    200,
                    "the response is larger than " + (JsonApiClient.MAX_BYTES >> 20) + " MiB",
                    "");
        }
        to.write(buffer, position, until - position);
        position = until;
    }

    /** Whether there is something in the buffer; waits for it. */
    private boolean fill() throws InterruptedException {
        if (position < end) {
            return true;
        }
        try {
            position = 0;
            end = Math.max(0, body.read(buffer));
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw isLate ? api.late(longest) : api.broken(e);
        }
        if (isLate) {
            throw api.late(longest);
        }
        return end > 0;
    }

    @Override
    public void close() {
        closed.countDown();
        try {
            body.close();
        } catch (IOException _) {
            // It has ended, one way or another.
        }
    }
}
