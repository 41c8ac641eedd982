package io.headgate.proxy.http2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.HeaderId;
import io.headgate.http.HpackEncoder;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.HttpDate;
import io.headgate.proxy.message.LocalResponse;
import org.jspecify.annotations.Nullable;

/**
 * Encodes HTTP/2 header blocks from heads in HTTP/1 form. The counterpart of {@code ResponseHeadWriter} and {@code
 * RequestHeadWriter}.
 */
public record Http2HeadWriter(FieldEncoder encoder) {
    /** The compression format of header fields. Each method appends to {@code out}. */
    public interface FieldEncoder {
        void status(ByteSink out, int status);

        /** Writes a field with its name in lower case. {@code id} is the name's {@link HeaderId}. */
        void field(ByteSink out, int id, byte[] name, int nameFrom, int nameTo, byte[] value, int from, int to);
    }

    static final Http2HeadWriter HPACK = new Http2HeadWriter(new Hpack());

    private static final byte[] SET_COOKIE = ByteSink.ascii("set-cookie");
    private static final byte[] CONTENT_TYPE = ByteSink.ascii("content-type");
    private static final byte[] CONTENT_LENGTH = ByteSink.ascii("content-length");
    private static final byte[] DATE = ByteSink.ascii("date");
    private static final byte[] CONNECT = ByteSink.ascii("CONNECT");
    private static final byte[] PROTOCOL = ByteSink.ascii(":protocol");
    private static final byte[] WEBSOCKET = ByteSink.ascii("websocket");

    /** Encodes a response head. {@code setCookie} is the value of a {@code Set-Cookie} header to add, or null. */
    public void response(ByteSink out, ResponseHead head, HeaderEdits edits, @Nullable ByteSink setCookie) {
        encoder.status(out, head.status());
        byte[] in = head.bytes();
        boolean dropsAny = edits.dropsAny();
        for (int i = 0; i < head.headerCount(); i++) {
            int nameFrom = head.nameStart(i);
            int nameTo = head.nameEnd(i);
            if (!head.hopByHop(i)
                    && !connectionSpecific(head.headerId(i))
                    && !(dropsAny && edits.drops(in, nameFrom, nameTo))) {
                encoder.field(out, head.headerId(i), in, nameFrom, nameTo, in, head.valueStart(i), head.valueEnd(i));
            }
        }
        if (head.status() >= 200 && head.find(HeaderId.DATE) < 0) {
            date(out, edits);
        }
        if (setCookie != null) {
            encoder.field(
                    out,
                    HeaderId.SET_COOKIE,
                    SET_COOKIE,
                    0,
                    SET_COOKIE.length,
                    setCookie.bytes(),
                    0,
                    setCookie.length());
        }
        lines(out, edits.appended(), 0, edits.appended().length);
    }

    /** Encodes the head of a local response. */
    public void local(ByteSink out, LocalResponse response, HeaderEdits edits) {
        encoder.status(out, response.status());
        date(out, edits);
        lines(out, response.headerLines(), 0, response.headerLines().length);
        int length = response.body().length;
        if (length > 0) {
            field(
                    out,
                    HeaderId.CONTENT_TYPE,
                    CONTENT_TYPE,
                    response.contentType().getBytes(ISO_8859_1));
        }
        if (response.status() != 204 && response.status() != 304) {
            field(out, HeaderId.CONTENT_LENGTH, CONTENT_LENGTH, ByteSink.ascii(Integer.toString(length)));
        }
        lines(out, edits.appended(), 0, edits.appended().length);
    }

    /** Adds {@code Date} unless the route sets or removes it, as for HTTP/1. */
    private void date(ByteSink out, HeaderEdits edits) {
        if (!edits.dropsAny() || !edits.drops(DATE, 0, DATE.length)) {
            field(out, HeaderId.DATE, DATE, HttpDate.now());
        }
    }

    /**
     * Encodes a request from the head that {@code RequestHeadWriter} made.
     *
     * @param head the whole head, its empty line included, in {@code [0..length)}
     */
    void request(ByteSink out, byte[] head, int length, boolean https) {
        method(out, head, indexOf(head, 0, (byte) ' '));
        lines(out, head, target(out, head, https), length);
    }

    /** Encodes a WebSocket handshake as an extended CONNECT (RFC 8441, section 5). */
    void webSocketRequest(ByteSink out, byte[] head, boolean https) {
        method(out, CONNECT, CONNECT.length);
        field(out, HeaderId.OTHER, PROTOCOL, WEBSOCKET);
        for (int line = target(out, head, https); head[line] != '\r'; ) {
            int id = HeaderId.of(head, line, indexOf(head, line, (byte) ':'));
            int next = indexOf(head, line, (byte) '\n') + 1;
            if (id != HeaderId.SEC_WEBSOCKET_KEY && id != HeaderId.CONTENT_LENGTH) {
                lines(out, head, line, next);
            }
            line = next;
        }
    }

    private static void method(ByteSink out, byte[] name, int length) {
        out.ensure(length + HpackEncoder.OVERHEAD);
        out.advance(HpackEncoder.method(out.bytes(), out.length(), name, 0, length) - out.length());
    }

    /** Writes scheme, path and authority, and returns the offset of the first header line. */
    private static int target(ByteSink out, byte[] head, boolean https) {
        int methodEnd = indexOf(head, 0, (byte) ' ');
        int targetEnd = indexOf(head, methodEnd + 1, (byte) ' ');
        out.ensure(targetEnd + 2 * HpackEncoder.OVERHEAD);
        byte[] to = out.bytes();
        int at = HpackEncoder.scheme(to, out.length(), https);
        at = HpackEncoder.path(to, at, head, methodEnd + 1, targetEnd);
        out.advance(at - out.length());
        int headersStart = indexOf(head, targetEnd, (byte) '\n') + 1;
        authority(out, head, headersStart);
        return headersStart;
    }

    public void trailers(ByteSink out, Trailers trailers) {
        for (int i = 0; i < trailers.headerCount(); i++) {
            if (connectionSpecific(trailers.headerId(i))) {
                continue;
            }
            byte[] in = trailers.bytes();
            encoder.field(
                    out,
                    trailers.headerId(i),
                    in,
                    trailers.nameStart(i),
                    trailers.nameEnd(i),
                    in,
                    trailers.valueStart(i),
                    trailers.valueEnd(i));
        }
    }

    /** Encodes {@code Host} as {@code :authority}. This is a separate pass because pseudo-headers must come first. */
    private static void authority(ByteSink out, byte[] head, int from) {
        for (int line = from; head[line] != '\r'; ) {
            int colon = indexOf(head, line, (byte) ':');
            int end = indexOf(head, colon, (byte) '\r');
            if (HeaderId.of(head, line, colon) == HeaderId.HOST) {
                int value = valueStart(head, colon, end);
                out.ensure(end - value + HpackEncoder.OVERHEAD);
                out.advance(HpackEncoder.authority(out.bytes(), out.length(), head, value, valueEnd(head, value, end))
                        - out.length());
                return;
            }
            line = end + 2;
        }
    }

    /** Encodes lines of the form {@code name: value CRLF}, except for {@code Host} and connection-specific headers. */
    private void lines(ByteSink out, byte[] in, int from, int to) {
        for (int line = from; line < to && in[line] != '\r'; ) {
            int colon = indexOf(in, line, (byte) ':');
            int end = indexOf(in, colon, (byte) '\r');
            int id = HeaderId.of(in, line, colon);
            if (id != HeaderId.HOST && !connectionSpecific(id)) {
                int value = valueStart(in, colon, end);
                encoder.field(out, id, in, line, colon, in, value, valueEnd(in, value, end));
            }
            line = end + 2;
        }
    }

    /** Returns whether a header is connection-specific, and so forbidden in HTTP/2 (RFC 9113, section 8.2.2). */
    private static boolean connectionSpecific(int id) {
        return switch (id) {
            case HeaderId.CONNECTION,
                    HeaderId.KEEP_ALIVE,
                    HeaderId.PROXY_CONNECTION,
                    HeaderId.TRANSFER_ENCODING,
                    HeaderId.UPGRADE -> true;
            default -> false;
        };
    }

    private static int valueStart(byte[] in, int colon, int end) {
        int at = colon + 1;
        while (at < end && (in[at] == ' ' || in[at] == '\t')) {
            at++;
        }
        return at;
    }

    private static int valueEnd(byte[] in, int start, int end) {
        int at = end;
        while (at > start && (in[at - 1] == ' ' || in[at - 1] == '\t')) {
            at--;
        }
        return at;
    }

    private static int indexOf(byte[] in, int from, byte wanted) {
        int at = from;
        while (in[at] != wanted) {
            at++;
        }
        return at;
    }

    private void field(ByteSink out, int id, byte[] name, byte[] value) {
        encoder.field(out, id, name, 0, name.length, value, 0, value.length);
    }

    private static final class Hpack implements FieldEncoder {
        @Override
        public void status(ByteSink out, int status) {
            out.ensure(HpackEncoder.OVERHEAD);
            out.advance(HpackEncoder.status(out.bytes(), out.length(), status) - out.length());
        }

        @Override
        public void field(ByteSink out, int id, byte[] name, int nameFrom, int nameTo, byte[] value, int from, int to) {
            out.ensure(nameTo - nameFrom + to - from + HpackEncoder.OVERHEAD);
            int past = HpackEncoder.field(out.bytes(), out.length(), id, name, nameFrom, nameTo, value, from, to);
            out.advance(past - out.length());
        }
    }
}
