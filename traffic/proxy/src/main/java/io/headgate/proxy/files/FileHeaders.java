package io.headgate.proxy.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.HeadLimits;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.message.ByteRange;
import io.headgate.proxy.message.HttpDate;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The validators of one version of a file, and the heads of its responses. Confined to one event loop. */
final class FileHeaders {
    private static final HeadLimits LIMITS = new HeadLimits(64, 4_096, 10);

    private final long size;
    private final long modifiedSeconds;
    private final String etag;
    private final String contentType;
    private final @Nullable PrecompressedEncoding encoding;
    /** The lines that every response has. */
    private final String commonLines;

    private @Nullable ResponseHead whole;
    private @Nullable ResponseHead notModified;

    /** @param varies whether another {@code Accept-Encoding} could have selected another file */
    FileHeaders(FileVersion version, String contentType, @Nullable PrecompressedEncoding encoding, boolean varies) {
        this.contentType = contentType;
        this.encoding = encoding;
        size = version.size();
        // RFC 9110, section 8.8.2.1: never later than the response's Date.
        modifiedSeconds = Math.clamp(version.modifiedSeconds(), 0, Instant.now().getEpochSecond());
        etag = '"'
                + Long.toHexString(version.modifiedSeconds())
                + (version.modifiedNanos() == 0 ? "" : "." + Integer.toHexString(version.modifiedNanos()))
                + "-" + Long.toHexString(size)
                + (encoding == null ? "" : "-" + encoding.token())
                + '"';
        commonLines = line("last-modified", HttpDate.format(modifiedSeconds))
                + line("etag", etag)
                + (varies ? line("vary", "Accept-Encoding") : "");
    }

    long size() {
        return size;
    }

    long modifiedSeconds() {
        return modifiedSeconds;
    }

    /** Returns the strong entity tag, with its quotes. */
    String etag() {
        return etag;
    }

    boolean isEncoded() {
        return encoding != null;
    }

    /** Returns the head of a 200 response to GET or HEAD. */
    ResponseHead whole(RequestMethod method) {
        if (method == RequestMethod.HEAD) {
            return buildWhole(method);
        }
        if (whole == null) {
            whole = buildWhole(method);
        }
        return whole;
    }

    private ResponseHead buildWhole(RequestMethod method) {
        return head("200 OK", bodyLines(contentType, size) + line("accept-ranges", "bytes"), method);
    }

    ResponseHead notModified() {
        if (notModified == null) {
            notModified = head("304 Not Modified", "", RequestMethod.GET);
        }
        return notModified;
    }

    ResponseHead partial(ByteRange range) {
        return head(
                "206 Partial Content", bodyLines(contentType, range.length()) + rangeLine(range), RequestMethod.GET);
    }

    ResponseHead multipart(String boundary, long length) {
        String lines = bodyLines("multipart/byteranges; boundary=" + boundary, length);
        return head("206 Partial Content", lines, RequestMethod.GET);
    }

    /** Returns the text before a range in a multipart body (RFC 9110, section 14.6). */
    String partHead(String boundary, ByteRange range) {
        return "\r\n--" + boundary + "\r\n" + line("content-type", contentType) + rangeLine(range) + "\r\n";
    }

    private String bodyLines(String type, long length) {
        return line("content-type", type)
                + line("content-length", Long.toString(length))
                + (encoding == null ? "" : line("content-encoding", encoding.token()));
    }

    private String rangeLine(ByteRange range) {
        return line("content-range", "bytes " + range.from() + "-" + (range.to() - 1) + "/" + size);
    }

    private static String line(String name, String value) {
        return name + ": " + value + "\r\n";
    }

    private ResponseHead head(String status, String lines, RequestMethod method) {
        byte[] bytes = ("HTTP/1.1 " + status + "\r\n" + lines + commonLines + "\r\n").getBytes(ISO_8859_1);
        var head = new ResponseHead(LIMITS);
        if (head.parse(bytes, 0, bytes.length, method) != bytes.length) {
            throw new IllegalStateException("invalid response head: " + lines);
        }
        return head;
    }
}
