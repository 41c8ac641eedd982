package io.headgate.http;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * The trailer fields after a body. In HTTP/1 they follow the last chunk (RFC 9112, section 7.1.2) and are copied out of
 * the stream because they may arrive in pieces; in HTTP/2 they are a separate header block (RFC 9113, section 8.1).
 * Those of a {@link ChunkedScanner} are complete once it has returned {@link ChunkedScanner.Step#END}, and valid until
 * its reset. Confined to one event loop.
 *
 * <p>They may have any name, as the trailing metadata of a gRPC call has. A field that would change how the message is
 * framed, routed, authenticated or read comes after the decisions it would have to inform, and some recipients merge
 * trailers into the head: it is left out, which RFC 9110, section 6.5.1 allows, and the others stay. Only a request
 * whose trailers frame it a second time is refused: no honest client writes that.
 */
public final class Trailers extends HeaderBlock {
    /** As much as the head of a response may have: gRPC puts the details of an error here, whatever their size. */
    private static final HeadLimits RESPONSE_LIMITS = new HeadLimits(8 << 10, 64 << 10, 256);
    /** Bounds what is copied in vain when the next message follows right behind. */
    private static final int SLICE_BYTES = 256;

    private static final long LEFT_OUT = HOP_BY_HOP
            | HeaderId.setOf(
                    HeaderId.HOST,
                    HeaderId.CONTENT_LENGTH,
                    HeaderId.TRAILER,
                    HeaderId.AUTHORIZATION,
                    HeaderId.WWW_AUTHENTICATE,
                    HeaderId.COOKIE,
                    HeaderId.SET_COOKIE,
                    HeaderId.CONTENT_TYPE,
                    HeaderId.CONTENT_ENCODING,
                    HeaderId.CONTENT_RANGE);

    /**
     * Claims about the client that proxies make, and what modifies a request; in a response these are names like
     * others.
     */
    private static final long LEFT_OUT_OF_REQUESTS = LEFT_OUT
            | HeaderId.setOf(
                    HeaderId.X_FORWARDED_FOR,
                    HeaderId.X_FORWARDED_PROTO,
                    HeaderId.X_FORWARDED_HOST,
                    HeaderId.X_FORWARDED_PORT,
                    HeaderId.X_REAL_IP,
                    HeaderId.FORWARDED,
                    HeaderId.X_REQUEST_ID,
                    HeaderId.VIA,
                    HeaderId.EXPECT,
                    HeaderId.MAX_FORWARDS,
                    HeaderId.ORIGIN,
                    HeaderId.CACHE_CONTROL,
                    HeaderId.PRAGMA,
                    HeaderId.RANGE,
                    HeaderId.IF_MATCH,
                    HeaderId.IF_NONE_MATCH,
                    HeaderId.IF_MODIFIED_SINCE,
                    HeaderId.IF_UNMODIFIED_SINCE,
                    HeaderId.IF_RANGE,
                    HeaderId.SEC_WEBSOCKET_KEY,
                    HeaderId.SEC_WEBSOCKET_VERSION,
                    HeaderId.SEC_WEBSOCKET_PROTOCOL);

    private final boolean ofRequests;
    private final HeadLimits limits;
    private final int maxBytes;
    private byte[] copy = new byte[SLICE_BYTES];
    private int length;

    /** For responses, of at most 64 KiB and 256 fields. */
    public Trailers() {
        this(/* ofRequests= */ false, RESPONSE_LIMITS);
    }

    private Trailers(boolean ofRequests, HeadLimits limits) {
        super(limits.headerCount());
        this.ofRequests = ofRequests;
        this.limits = limits;
        maxBytes = limits.headBytes();
    }

    /** For requests, which may have as much behind their content as in their head. */
    public static Trailers ofRequests(HeadLimits limits) {
        return new Trailers(/* ofRequests= */ true, limits);
    }

    /**
     * Reads a whole trailer section, its empty line included, that somebody else has put together; what was here before
     * is forgotten.
     *
     * @return false when it is refused, for {@link #error()}
     */
    public boolean parse(byte[] octets, int to) {
        clear();
        if (to > maxBytes) {
            refuse(HeadError.TRAILERS_TOO_LARGE);
            return false;
        }
        readFrom(octets);
        int past = parseHeaders(to);
        if (past != to) {
            if (!refused()) {
                refuse(HeadError.BAD_HEADER_VALUE);
            }
            return false;
        }
        return complete();
    }

    @Override
    void clear() {
        super.clear();
        length = 0;
        startHeaders(0);
        if (copy.length > SLICE_BYTES) {
            copy = new byte[SLICE_BYTES];
        }
    }

    /**
     * Takes {@code buffer[from..to)}; the index past the empty line, {@link #INCOMPLETE} (all taken) or {@link
     * #INVALID}.
     */
    int accept(ByteBuffer buffer, int from, int to) {
        int at = from;
        while (at < to) {
            int slice = Math.min(Math.min(to - at, SLICE_BYTES), maxBytes - length);
            if (slice == 0) {
                return refuse(HeadError.TRAILERS_TOO_LARGE);
            }
            if (length + slice > copy.length) {
                copy = Arrays.copyOf(copy, Math.min(maxBytes, copy.length * 2 + slice));
            }
            buffer.get(at, copy, length, slice);
            readFrom(copy);
            int past = parseHeaders(length + slice);
            if (past >= 0) {
                int end = at + (past - length);
                length = past;
                return complete() ? end : INVALID;
            }
            if (past == INVALID) {
                return INVALID;
            }
            length += slice;
            at += slice;
        }
        return length == maxBytes ? refuse(HeadError.TRAILERS_TOO_LARGE) : INCOMPLETE;
    }

    /** Leaves out what must not pass; false if the whole message must not. */
    private boolean complete() {
        if (ofRequests && (has(HeaderId.CONTENT_LENGTH) || has(HeaderId.TRANSFER_ENCODING))) {
            refuse(HeadError.FORBIDDEN_TRAILER);
            return false;
        }
        for (int i = 0; i < headerCount(); i++) {
            if (isLeftOut(i)) {
                forget(this::isLeftOut);
                break;
            }
        }
        return true;
    }

    private boolean isLeftOut(int i) {
        int id = headerId(i);
        if (!ofRequests) {
            return (LEFT_OUT >>> id & 1) != 0;
        }
        return id == HeaderId.OTHER
                ? HeaderNameAliases.isForged(bytes(), nameStart(i), nameEnd(i), /* byTrustedProxy= */ false)
                : (LEFT_OUT_OF_REQUESTS >>> id & 1) != 0;
    }

    /** Returns the same fields in storage of their own, which another thread may use. */
    public Trailers detachedCopy() {
        var lines = new ByteArrayOutputStream();
        for (int i = 0; i < headerCount(); i++) {
            // Not up to lineEnd, which includes the removed fields that follow.
            lines.write(bytes(), nameStart(i), valueEnd(i) - nameStart(i));
            lines.write('\r');
            lines.write('\n');
        }
        lines.write('\r');
        lines.write('\n');
        var detached = new Trailers(ofRequests, limits);
        if (!detached.parse(lines.toByteArray(), lines.size())) {
            throw new IllegalStateException("a copy of valid trailers was rejected: " + detached.error());
        }
        return detached;
    }

    /** Leaves out the fields whose index {@code unwanted} accepts; those behind them move up. */
    public void removeIf(IntPredicate unwanted) {
        forget(unwanted);
    }
}
