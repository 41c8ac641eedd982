package io.headgate.proxy.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.jspecify.annotations.Nullable;

/**
 * The state of one probe's conversation. Sans-I/O; confined to one thread. Subclasses handle bytes as text with one
 * character for each byte.
 */
public abstract class ScriptRun {
    /** The most that an endpoint may send in one probe. */
    static final int MAX_RECEIVED_BYTES = 64 * 1024;

    private static final int MAX_MESSAGE_LENGTH = 200;

    /** The received bytes that have not been consumed. */
    final StringBuilder input = new StringBuilder();

    private final StringBuilder output = new StringBuilder();
    private int receivedBytes;
    private boolean isDone;
    private @Nullable String failure;

    ScriptRun() {}

    /** Takes the next bytes of the endpoint, or none at the start, and returns the bytes to send. */
    public final byte[] step(byte[] received) {
        if (!isDone) {
            int length = Math.min(received.length, MAX_RECEIVED_BYTES - receivedBytes);
            receivedBytes += length;
            input.append(new String(received, 0, length, ISO_8859_1));
            while (!isDone && advance()) {
                // The input may contain several messages.
            }
            if (!isDone && receivedBytes == MAX_RECEIVED_BYTES) {
                fail("received " + MAX_RECEIVED_BYTES / 1024 + " KiB while waiting for " + awaited());
            }
        }
        byte[] bytes = output.toString().getBytes(ISO_8859_1);
        output.setLength(0);
        return bytes;
    }

    public final boolean isDone() {
        return isDone;
    }

    /** Returns why a probe that {@link #isDone} has failed, or null if it has passed. */
    public final @Nullable String failure() {
        return failure;
    }

    /** Describes the reply that the probe is waiting for. */
    public abstract String awaited();

    /** Makes one transition. Returns false if that needs more input. */
    abstract boolean advance();

    final void send(String bytes) {
        output.append(bytes);
    }

    final void pass() {
        isDone = true;
    }

    final void fail(String reason) {
        isDone = true;
        failure = reason;
    }

    /** Removes and returns the first bytes of the input. */
    final String consume(int length) {
        String bytes = input.substring(0, length);
        input.delete(0, length);
        return bytes;
    }

    /** Shortens an endpoint's message, and replaces all but printable ASCII. */
    static String printable(String message) {
        return message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH))
                .replaceAll("[^ -~]", "?");
    }
}
