package io.headgate.proxy.message;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP response that Headgate generates itself, without an endpoint. Immutable.
 *
 * @param reason a short code for logs and metrics: {@code no-route}, {@code connect-failure}
 * @param contentType of {@code body}; not sent when that is empty
 * @param headerLines complete lines {@code name: value CRLF} in addition to those that every response has
 * @param close whether the connection must not be used again; for an error, only an HTTP/1 connection
 * @param detail the cause in words for operators, which the client never gets; null if the reason is all that is known
 */
@SuppressWarnings("ArrayRecordComponent") // wire bytes; never modified
public record LocalResponse(
        int status,
        String reason,
        String contentType,
        byte[] body,
        byte[] headerLines,
        boolean close,
        @Nullable String detail) {
    private static final byte[] EMPTY = {};

    private static final String REDIRECT = "redirect";

    /** The reason of a response that the configuration asks for, and that is no rejection or failure. */
    public static final String RESPOND = "respond";

    /** The reason of the response to an HTTP-01 challenge. */
    public static final String ACME_CHALLENGE = "acme-challenge";

    /** Part of a detail may come from an untrusted client. */
    private static final int MAX_DETAIL_LENGTH = 400;

    /** Creates a response without a detail. */
    public LocalResponse(
            int status, String reason, String contentType, byte[] body, byte[] headerLines, boolean close) {
        this(status, reason, contentType, body, headerLines, close, /* detail= */ null);
    }

    /** Returns an error response whose body has the status and reason: {@code 404 Not Found: no-route}. */
    public static LocalResponse error(int status, String reason) {
        return error(status, reason, /* close= */ false);
    }

    public static LocalResponse error(int status, String reason, boolean close) {
        byte[] body = (status + " " + phrase(status) + ": " + reason + "\n").getBytes(StandardCharsets.US_ASCII);
        return new LocalResponse(status, reason, "text/plain", body, EMPTY, close);
    }

    /** Returns whether the configuration asks for responses with this reason. */
    public static boolean isConfigured(String reason) {
        return reason.equals(RESPOND) || reason.equals(REDIRECT) || reason.equals(ACME_CHALLENGE);
    }

    /** Returns a response without a body. */
    public static LocalResponse empty(int status, String reason) {
        return new LocalResponse(status, reason, "text/plain", EMPTY, EMPTY, /* close= */ false);
    }

    public static LocalResponse redirect(int status, String location) {
        byte[] locationLine = ("location: " + location + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
        return new LocalResponse(status, REDIRECT, "text/plain", EMPTY, locationLine, /* close= */ false);
    }

    public static LocalResponse fixed(int status, String contentType, byte[] body) {
        return new LocalResponse(status, RESPOND, contentType, body, EMPTY, /* close= */ false);
    }

    /**
     * Returns a copy with one more header, such as {@code Retry-After}.
     *
     * @throws IllegalArgumentException if the name is not a token or the value contains control characters
     */
    public LocalResponse with(String name, String value) {
        byte[] line = HeaderEdits.line(name, value);
        byte[] more = Arrays.copyOf(headerLines, headerLines.length + line.length);
        System.arraycopy(line, 0, more, headerLines.length, line.length);
        return new LocalResponse(status, reason, contentType, body, more, close, detail);
    }

    /** Returns the same response, after which the connection is closed. */
    public LocalResponse closing() {
        return new LocalResponse(status, reason, contentType, body, headerLines, /* close= */ true, detail);
    }

    /** Returns the same response with a {@link #detail}, which must not contain a credential. */
    public LocalResponse withDetail(@Nullable String text) {
        String cut = text == null || text.length() <= MAX_DETAIL_LENGTH ? text : text.substring(0, MAX_DETAIL_LENGTH);
        return new LocalResponse(status, reason, contentType, body, headerLines, close, cut);
    }

    public LocalResponse withStatus(int newStatus) {
        return new LocalResponse(newStatus, reason, contentType, body, headerLines, close, detail);
    }

    public LocalResponse withBody(String newContentType, byte[] newBody) {
        return new LocalResponse(status, reason, newContentType, newBody, headerLines, close, detail);
    }

    /** Returns the lines of {@link #headerLines}, with names in lower case. */
    public List<HeaderEdits.Field> headers() {
        return new String(headerLines, StandardCharsets.ISO_8859_1)
                .lines()
                .map(line -> line.split(": ", 2))
                .map(parts -> new HeaderEdits.Field(parts[0], parts[1]))
                .toList();
    }

    /** Returns the same response without the {@link #headerLines} that {@code edits} replace or remove. */
    public LocalResponse without(HeaderEdits edits) {
        if (headerLines.length == 0 || !edits.dropsAny()) {
            return this;
        }
        var kept = new ByteArrayOutputStream(headerLines.length);
        for (HeaderEdits.Field header : headers()) {
            if (!edits.drops(header)) {
                kept.writeBytes((header.name() + ": " + header.value() + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        return new LocalResponse(status, reason, contentType, body, kept.toByteArray(), close, detail);
    }

    /** The reason phrase of RFC 9110, or {@code "Status"}. */
    public static String phrase(int status) {
        return switch (status) {
            case 200 -> "OK";
            case 201 -> "Created";
            case 202 -> "Accepted";
            case 204 -> "No Content";
            case 206 -> "Partial Content";
            case 301 -> "Moved Permanently";
            case 302 -> "Found";
            case 303 -> "See Other";
            case 304 -> "Not Modified";
            case 307 -> "Temporary Redirect";
            case 308 -> "Permanent Redirect";
            case 400 -> "Bad Request";
            case 401 -> "Unauthorized";
            case 403 -> "Forbidden";
            case 404 -> "Not Found";
            case 405 -> "Method Not Allowed";
            case 408 -> "Request Timeout";
            case 410 -> "Gone";
            case 411 -> "Length Required";
            case 412 -> "Precondition Failed";
            case 413 -> "Content Too Large";
            case 414 -> "URI Too Long";
            case 415 -> "Unsupported Media Type";
            case 416 -> "Range Not Satisfiable";
            case 417 -> "Expectation Failed";
            case 421 -> "Misdirected Request";
            case 422 -> "Unprocessable Content";
            case 429 -> "Too Many Requests";
            case 431 -> "Request Header Fields Too Large";
            case 500 -> "Internal Server Error";
            case 501 -> "Not Implemented";
            case 502 -> "Bad Gateway";
            case 503 -> "Service Unavailable";
            case 504 -> "Gateway Timeout";
            case 505 -> "HTTP Version Not Supported";
            case 507 -> "Insufficient Storage";
            default -> "Status";
        };
    }
}
