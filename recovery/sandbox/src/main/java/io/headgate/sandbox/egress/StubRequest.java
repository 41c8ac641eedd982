package io.headgate.sandbox.egress;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP request to the egress stub, with the first {@link PayloadText#MAX_OCTETS} bytes of its body. All of its text
 * is safe to print. Confined to one thread.
 */
final class StubRequest {
    /** Limits the request line, and the headers together, as the proxy does by default. */
    static final int MAX_HEAD_BYTES = 32 << 10;

    /** RFC 9112, section 3.2.2. */
    private static final Pattern ABSOLUTE_FORM =
            Pattern.compile("(?is)http(?<tls>s)?://(?<authority>[^/?]*)(?<rest>.*)");

    private static final Pattern AUTHORITY =
            Pattern.compile("(?:.*@)?(?<host>\\[[!-~]*]|[!-~&&[^:]]*)(?::0*(?<port>\\d{1,5})?)?");

    private final String method;
    private final String host;
    private final int proxiedPort;
    private final String target;
    private final byte[] body = new byte[PayloadText.MAX_OCTETS];
    private int bodyBytes;

    /**
     * Finds the destination. Clients send CONNECT and absolute URLs only to forward proxies (RFC 9112, section 3.2).
     *
     * @param authority the Host header or {@code :authority}; empty if there is none
     */
    StubRequest(String method, String authority, String target) {
        int defaultPort = 0;
        Matcher url = ABSOLUTE_FORM.matcher(target);
        if (url.matches()) {
            authority = url.group("authority");
            target = url.group("rest");
            defaultPort = url.group("tls") == null ? 80 : 443;
        } else if (method.equals("CONNECT")) {
            authority = target;
            target = "";
            defaultPort = 80;
        }
        Matcher parts = AUTHORITY.matcher(authority);
        boolean isValid = authority.length() <= PayloadText.MAX_OCTETS && parts.matches();
        String port = isValid && defaultPort != 0 ? parts.group("port") : null;
        this.method = printable(method);
        this.host = isValid ? parts.group("host") : "";
        this.proxiedPort = port == null ? defaultPort : Integer.parseInt(port);
        this.target = target.isEmpty() ? "/" : printable(target);
    }

    /** Netty passes on control characters in a request's target. */
    private static String printable(String text) {
        return PayloadText.text(text.getBytes(ISO_8859_1), text.length());
    }

    /** Keeps as much of {@code data} as fits. */
    void append(ByteBuf data) {
        int kept = Math.min(data.readableBytes(), body.length - bodyBytes);
        data.getBytes(data.readerIndex(), body, bodyBytes, kept);
        bodyBytes += kept;
    }

    String method() {
        return method;
    }

    /** Returns the host without the port; empty if the request names no valid one. */
    String host() {
        return host;
    }

    /** Returns the destination port of a request to a forward proxy; 0 for a request to an origin server. */
    int proxiedPort() {
        return proxiedPort;
    }

    /** Returns the path and query. */
    String target() {
        return target;
    }

    /** Returns the beginning of the body. */
    String content() {
        return PayloadText.text(body, bodyBytes);
    }

    /** Whether a response with this status may have a body (RFC 9110, section 6.4.1). */
    boolean allowsResponseBody(int status) {
        return !method.equals("HEAD") && status != 204 && status != 304;
    }
}
