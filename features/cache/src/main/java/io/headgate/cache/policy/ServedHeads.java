package io.headgate.cache.policy;

import io.headgate.http.HeaderNameAliases;
import io.headgate.proxy.message.ByteSink;
import java.util.stream.Stream;

/** Writes the head of a response that is served from the cache. Allocates nothing. */
public final class ServedHeads {
    private static final byte[] PARTIAL = ByteSink.ascii("HTTP/1.1 206 Partial Content\r\n");
    private static final byte[] NOT_MODIFIED = ByteSink.ascii("HTTP/1.1 304 Not Modified\r\n");
    private static final byte[] UNSATISFIABLE = ByteSink.ascii("HTTP/1.1 416 Range Not Satisfiable\r\n");
    private static final byte[] CONTENT_LENGTH = ByteSink.ascii("content-length: ");
    private static final byte[] CONTENT_RANGE = ByteSink.ascii("content-range: bytes ");
    private static final byte[] CHUNKED = ByteSink.ascii("transfer-encoding: chunked\r\n");
    private static final byte[] ACCEL_EXPIRES = ByteSink.ascii(CachingHeaders.ACCEL_EXPIRES);
    private static final byte[] ACCESS_CONTROL = ByteSink.ascii("access-control-");
    private static final int MAX_HIDDEN_BYTES =
            ACCEL_EXPIRES.length + ": \r\n".length() + CachingHeaders.MAX_ACCEL_EXPIRES_LENGTH;

    private static final byte[][] NOT_IN_206 = names("content-range", "content-md5", "content-digest");
    private static final byte[][] NOT_IN_304 = names(
            "content-type", "content-encoding", "content-language", "content-range", "content-md5", "content-digest");
    private static final byte[] DATE = ByteSink.ascii("date");

    private ServedHeads() {}

    private static byte[][] names(String... names) {
        return Stream.of(names).map(ByteSink::ascii).toArray(byte[][]::new);
    }

    /**
     * Writes the status line and the headers, without {@code Age}, {@code Cache-Status} and the empty line.
     *
     * @param bodyLength the length of the whole body, or -1 if it is not known yet
     */
    public static void write(ByteSink out, StoredHead head, Selection selection, long bodyLength) {
        byte[] lines = head.lines();
        int end = visibleEnd(lines);
        switch (selection) {
            case Selection.Whole _ -> {
                out.put(lines, 0, end);
                if (head.status() != 204) {
                    putFraming(out, bodyLength);
                }
            }
            case Selection.NotModified _ -> {
                out.put(NOT_MODIFIED);
                putExcept(out, lines, end, NOT_IN_304);
            }
            case Selection.Part(long from, long to) -> {
                out.put(PARTIAL);
                putExcept(out, lines, end, NOT_IN_206);
                out.put(CONTENT_RANGE);
                out.putDecimal(from);
                out.put('-');
                out.putDecimal(to - 1);
                putTotal(out, bodyLength);
                putFraming(out, to - from);
            }
            case Selection.Unsatisfiable _ -> {
                out.put(UNSATISFIABLE);
                putErrorHeaders(out, lines, end);
                out.put(CONTENT_RANGE);
                out.put('*');
                putTotal(out, bodyLength);
                putFraming(out, 0);
            }
        }
    }

    /** Returns the end of the lines that clients get: all but a final {@code X-Accel-Expires}. */
    private static int visibleEnd(byte[] lines) {
        int earliest = Math.max(1, lines.length - MAX_HIDDEN_BYTES);
        for (int at = lines.length - ACCEL_EXPIRES.length; at >= earliest; at--) {
            if (lines[at - 1] == '\n' && StoredLines.isNamed(lines, at, ACCEL_EXPIRES)) {
                return at;
            }
        }
        return lines.length;
    }

    private static void putExcept(ByteSink out, byte[] lines, int end, byte[][] omitted) {
        int next;
        for (int at = StoredLines.next(lines, 0); at < end; at = next) {
            next = StoredLines.next(lines, at);
            boolean isOmitted = false;
            for (byte[] name : omitted) {
                isOmitted |= StoredLines.isNamed(lines, at, name);
            }
            if (!isOmitted) {
                out.put(lines, at, next);
            }
        }
    }

    /** The stored lifetime and validators do not describe an error. Scripts need the CORS headers to see it. */
    private static void putErrorHeaders(ByteSink out, byte[] lines, int end) {
        for (int at = StoredLines.next(lines, 0); at < end; at = StoredLines.next(lines, at)) {
            if (StoredLines.isNamed(lines, at, DATE)
                    || HeaderNameAliases.startsWith(ACCESS_CONTROL, lines, at, StoredLines.nameEnd(lines, at))) {
                out.put(lines, at, StoredLines.next(lines, at));
            }
        }
    }

    private static void putTotal(ByteSink out, long bodyLength) {
        out.put('/');
        out.putDecimal(bodyLength);
        out.putCrlf();
    }

    private static void putFraming(ByteSink out, long length) {
        if (length < 0) {
            out.put(CHUNKED);
        } else {
            out.put(CONTENT_LENGTH);
            out.putDecimal(length);
            out.putCrlf();
        }
    }
}
