package io.headgate.proxy.http1;

import static io.headgate.proxy.message.ByteSink.ascii;

import io.headgate.http.HeaderId;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.HttpDate;
import io.headgate.proxy.message.LocalResponse;
import org.jspecify.annotations.Nullable;

/** Writes the HTTP/1 response head for a client, from an endpoint's response or a local one. */
final class ResponseHeadWriter {
    static final byte[] VERSION = ascii("HTTP/1.1 ");
    private static final byte[] CHUNKED = ascii("transfer-encoding: chunked\r\n");
    private static final byte[] KEEP_ALIVE = ascii("connection: keep-alive\r\n");
    private static final byte[] CLOSE = ascii("connection: close\r\n");
    private static final byte[] CONNECTION_UPGRADE = ascii("connection: upgrade\r\n");
    private static final byte[] UPGRADE = ascii("upgrade: ");
    private static final byte[] DATE = ascii("date: ");
    private static final byte[] SET_COOKIE = ascii("set-cookie: ");
    private static final byte[] CONTENT_TYPE = ascii("content-type: ");
    private static final byte[] CONTENT_LENGTH = ascii("content-length: ");

    private static final int UPGRADE_REQUIRED = 426;

    private ResponseHeadWriter() {}

    /** The value of the {@code Connection} header. */
    enum Connection {
        /** No header: HTTP/1.1 keeps alive by default. */
        IMPLIED,
        KEEP_ALIVE,
        CLOSE,
        UPGRADE
    }

    /**
     * Writes the head of a relayed response.
     *
     * @param chunked whether the body is sent with chunked coding
     * @param setCookie the value of a {@code Set-Cookie} header to add, or null
     */
    static void write(
            ByteSink out,
            ResponseHead head,
            HeaderEdits edits,
            boolean chunked,
            @Nullable ByteSink setCookie,
            Connection connection) {
        byte[] in = head.bytes();
        out.put(VERSION);
        out.putDecimal(head.status());
        out.put(' ');
        out.put(in, head.reasonStart(), head.reasonEnd());
        out.putCrlf();
        writeHeaders(out, head, edits);
        if (head.status() >= 200 && head.find(HeaderId.DATE) < 0) {
            writeDate(out, edits);
        }
        if (chunked) {
            out.put(CHUNKED);
        }
        if (setCookie != null) {
            out.put(SET_COOKIE);
            out.put(setCookie.bytes(), 0, setCookie.length());
            out.putCrlf();
        }
        switch (connection) {
            case IMPLIED -> {}
            case KEEP_ALIVE -> out.put(KEEP_ALIVE);
            case CLOSE -> out.put(CLOSE);
            case UPGRADE -> writeUpgrade(out, head);
        }
        if (head.status() == UPGRADE_REQUIRED && head.find(HeaderId.UPGRADE) >= 0) {
            writeUpgrade(out, head);
        }
        out.put(edits.appended());
        out.putCrlf();
    }

    /** Relays the hop-by-hop {@code Upgrade} headers: the protocols that a 101 switches to or a 426 requires. */
    private static void writeUpgrade(ByteSink out, ResponseHead head) {
        out.put(CONNECTION_UPGRADE);
        for (int i = 0; i < head.headerCount(); i++) {
            if (head.headerId(i) == HeaderId.UPGRADE) {
                out.put(UPGRADE);
                out.put(head.bytes(), head.valueStart(i), head.valueEnd(i));
                out.putCrlf();
            }
        }
    }

    /** Adds {@code Date} unless the route sets or removes it. Caches compute ages from it (RFC 9110, section 6.6.1). */
    private static void writeDate(ByteSink out, @Nullable HeaderEdits edits) {
        if (edits == null || !edits.dropsAny() || !edits.drops(DATE, 0, DATE.length - ": ".length())) {
            out.put(DATE);
            out.put(HttpDate.now());
            out.putCrlf();
        }
    }

    private static void writeHeaders(ByteSink out, ResponseHead head, HeaderEdits edits) {
        byte[] in = head.bytes();
        int runStart = -1;
        int count = head.headerCount();
        for (int i = 0; i < count; i++) {
            boolean passes =
                    !head.hopByHop(i) && !(edits.dropsAny() && edits.drops(in, head.nameStart(i), head.nameEnd(i)));
            if (passes && runStart < 0) {
                runStart = head.lineStart(i);
            } else if (!passes && runStart >= 0) {
                out.put(in, runStart, head.lineStart(i));
                runStart = -1;
            }
        }
        if (runStart >= 0) {
            out.put(in, runStart, head.lineEnd(count - 1));
        }
    }

    static void write(ByteSink out, LocalResponse response, @Nullable HeaderEdits edits, Connection connection) {
        out.put(VERSION);
        out.putDecimal(response.status());
        out.put(' ');
        out.put(LocalResponse.phrase(response.status()));
        out.putCrlf();
        writeDate(out, edits);
        out.put(response.headerLines());
        if (response.body().length > 0) {
            out.put(CONTENT_TYPE);
            out.put(response.contentType());
            out.putCrlf();
        }
        if (response.status() != 204 && response.status() != 304) {
            out.put(CONTENT_LENGTH);
            out.putDecimal(response.body().length);
            out.putCrlf();
        }
        if (connection == Connection.CLOSE) {
            out.put(CLOSE);
        } else if (connection == Connection.KEEP_ALIVE) {
            out.put(KEEP_ALIVE);
        }
        if (edits != null) {
            out.put(edits.appended());
        }
        out.putCrlf();
    }
}
