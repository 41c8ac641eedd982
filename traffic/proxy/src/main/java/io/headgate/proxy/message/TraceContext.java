package io.headgate.proxy.message;

import static io.headgate.proxy.message.ByteSink.ascii;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A span's place in a trace, and its headers as W3C Trace Context defines them. Confined to one event loop, and reused
 * for successive requests without allocating: a filter copies what it needs later.
 *
 * <pre>
 * traceparent: 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01
 *         version trace id                         span id          flags
 * </pre>
 */
public final class TraceContext {
    /** The length of {@code tracestate} that the specification asks every participant to keep. */
    public static final int MAX_STATE_LENGTH = 512;

    private static final byte[] NAME = ascii("traceparent: ");
    private static final int LENGTH = 55;
    private static final int TRACE_ID_AT = 3;
    private static final int SPAN_ID_AT = 36;
    private static final int FLAGS_AT = 53;
    private static final int SAMPLED = 1;
    /** Passed on, but never set: older parsers reject the flags 03. */
    private static final int RANDOM_TRACE_ID = 2;

    private long traceIdHigh;
    private long traceIdLow;
    private long parentSpanId;
    private long spanId;
    private int flags;
    /** Whether the request has a valid {@code tracestate}, which is meaningless in another trace. */
    private boolean keepsState;

    /** Joins the trace of a request. Returns false unless it has exactly one valid {@code traceparent}. */
    public boolean join(RequestHead request) {
        int first = request.find(HeaderId.TRACEPARENT);
        if (first < 0) {
            return false;
        }
        for (int i = first + 1; i < request.headerCount(); i++) {
            if (request.headerId(i) == HeaderId.TRACEPARENT) {
                return false;
            }
        }
        keepsState = TraceStateSyntax.isValid(request);
        return join(request.bytes(), request.valueStart(first), request.valueEnd(first));
    }

    /** Joins the trace that a {@code traceparent} value names. Returns false if that is invalid. */
    public boolean join(String traceparent) {
        byte[] bytes = traceparent.getBytes(ISO_8859_1);
        return join(bytes, 0, bytes.length);
    }

    private boolean join(byte[] in, int from, int to) {
        if (!isWellFormed(in, from, to)) {
            return false;
        }
        traceIdHigh = hex(in, from + TRACE_ID_AT, 16);
        traceIdLow = hex(in, from + TRACE_ID_AT + 16, 16);
        parentSpanId = hex(in, from + SPAN_ID_AT, 16);
        flags = (int) hex(in, from + FLAGS_AT, 2) & (SAMPLED | RANDOM_TRACE_ID);
        return (traceIdHigh | traceIdLow) != 0 && parentSpanId != 0;
    }

    private static boolean isWellFormed(byte[] in, int from, int to) {
        if (to - from < LENGTH) {
            return false;
        }
        for (int i = 0; i < LENGTH; i++) {
            byte b = in[from + i];
            boolean isSeparator = i == TRACE_ID_AT - 1 || i == SPAN_ID_AT - 1 || i == FLAGS_AT - 1;
            if (isSeparator ? b != '-' : !((b >= '0' && b <= '9') || (b >= 'a' && b <= 'f'))) {
                return false;
            }
        }
        // A later version may append fields.
        long version = hex(in, from, 2);
        return version != 0xff && (to - from == LENGTH || (version > 0 && in[from + LENGTH] == '-'));
    }

    private static long hex(byte[] in, int from, int digits) {
        long value = 0;
        for (int i = from; i < from + digits; i++) {
            value = (value << 4) | HexFormat.fromHexDigit(in[i]);
        }
        return value;
    }

    /** Starts a new trace from 128 random bits. */
    public void startTrace(long randomHigh, long randomLow) {
        traceIdHigh = randomHigh;
        traceIdLow = validId(randomLow);
        parentSpanId = 0;
        flags = 0;
        keepsState = false;
    }

    /** Starts Headgate's own span, after {@link #startTrace} or a successful {@code join}. */
    public void startSpan(long randomBits, boolean isSampled) {
        spanId = validId(randomBits);
        flags = isSampled ? flags | SAMPLED : flags & ~SAMPLED;
    }

    /** Returns an id from random bits. Zero is not a valid id. */
    public static long validId(long randomBits) {
        return randomBits == 0 ? 1 : randomBits;
    }

    public long traceIdHigh() {
        return traceIdHigh;
    }

    public long traceIdLow() {
        return traceIdLow;
    }

    public long spanId() {
        return spanId;
    }

    /** Returns the caller's span, or 0 if the trace starts here. */
    public long parentSpanId() {
        return parentSpanId;
    }

    /** Returns the sampled flag, which is the caller's until {@link #startSpan}. */
    public boolean isSampled() {
        return (flags & SAMPLED) != 0;
    }

    /** Returns the request's {@code tracestate}; null if there is none, or if it is dropped or too long to record. */
    public @Nullable String state(RequestHead request) {
        int first = keepsState ? request.find(HeaderId.TRACESTATE) : -1;
        if (first < 0) {
            return null;
        }
        var joined = new StringJoiner(",");
        for (int i = first; i < request.headerCount(); i++) {
            int length = request.valueEnd(i) - request.valueStart(i);
            if (request.headerId(i) == HeaderId.TRACESTATE && length > 0) {
                joined.add(new String(request.bytes(), request.valueStart(i), length, ISO_8859_1));
            }
        }
        return joined.length() == 0 || joined.length() > MAX_STATE_LENGTH ? null : joined.toString();
    }

    /** Returns the trace id as 32 hexadecimal digits. */
    public String traceIdText() {
        return HexFormat.of().toHexDigits(traceIdHigh) + HexFormat.of().toHexDigits(traceIdLow);
    }

    /** Returns the span id as 16 hexadecimal digits. */
    public String spanIdText() {
        return HexFormat.of().toHexDigits(spanId);
    }

    /** Returns the {@code traceparent} value for the children of Headgate's span. */
    public String traceparent() {
        var out = new ByteSink(LENGTH);
        putValue(out, spanId);
        return out.asLatin1();
    }

    /** Appends the header line for the children of Headgate's span. */
    public void putHeader(ByteSink out) {
        putHeader(out, spanId);
    }

    private void putHeader(ByteSink out, long parent) {
        out.put(NAME);
        putValue(out, parent);
        out.putCrlf();
    }

    private void putValue(ByteSink out, long parent) {
        out.put('0');
        out.put('0');
        out.put('-');
        out.putHex(traceIdHigh);
        out.putHex(traceIdLow);
        out.put('-');
        out.putHex(parent);
        out.put('-');
        out.put('0');
        out.put((char) ('0' + flags));
    }

    /** Returns the index of the span id that {@link #putHeader} has written into a head, or -1 if it has not. */
    public int indexOfSpanId(byte[] head, int length) {
        for (int line = length - NAME.length - LENGTH; line > 0; line--) {
            int value = line + NAME.length;
            if (head[line - 1] == '\n'
                    && Arrays.equals(head, line, value, NAME, 0, NAME.length)
                    && isWellFormed(head, value, value + LENGTH)
                    && hex(head, value + SPAN_ID_AT, 16) == spanId) {
                return value + SPAN_ID_AT;
            }
        }
        return -1;
    }

    /** Returns a copy of a complete HTTP/1.1 head that has this trace in place of its own, below a given span. */
    public ByteSink applyTo(ByteSink head, long parent) {
        byte[] in = head.bytes();
        var out = new ByteSink(head.length() + NAME.length + LENGTH + 2);
        int line = indexOf(in, 0, '\n') + 1;
        out.put(in, 0, line);
        while (in[line] != '\r') {
            int next = indexOf(in, line, '\n') + 1;
            if (!replaces(HeaderId.of(in, line, indexOf(in, line, ':')))) {
                out.put(in, line, next);
            }
            line = next;
        }
        putHeader(out, parent);
        out.putCrlf();
        return out;
    }

    /** Returns whether a client's header must not be forwarded beside this context. */
    public boolean replaces(int headerId) {
        return headerId == HeaderId.TRACEPARENT || (headerId == HeaderId.TRACESTATE && !keepsState);
    }

    private static int indexOf(byte[] in, int from, char wanted) {
        int at = from;
        while (in[at] != wanted) {
            at++;
        }
        return at;
    }
}
