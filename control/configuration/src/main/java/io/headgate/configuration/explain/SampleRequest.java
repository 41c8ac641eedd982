package io.headgate.configuration.explain;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.configuration.match.MatchCompiler;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.http.MatchContext;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestPath;
import io.headgate.http.RouteTable;
import io.headgate.proxy.exchange.UnusualHeaderNames;
import io.headgate.proxy.filter.ClientIdentity;
import io.headgate.proxy.filter.RequestDetails;
import io.headgate.proxy.message.RequestOrigin;
import io.headgate.proxy.route.HttpListener;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A request that is only matched against routes. It has no TLS session. Confined to one thread. */
record SampleRequest(
        RequestHead head, RequestOrigin origin, InetSocketAddress peerAddress, InetSocketAddress listenerAddress)
        implements MatchContext, RequestDetails {

    /**
     * Parses a request as the listener would.
     *
     * @param headers lines of the form {@code name: value}
     * @throws IllegalArgumentException if the listener would reject the head
     */
    static SampleRequest of(HttpListener listener, String method, URI url, List<String> headers, InetAddress client) {
        String path = url.getRawPath().isEmpty() ? "/" : url.getRawPath();
        var text = new StringBuilder(method + " " + path + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery()));
        text.append(" HTTP/1.1\r\n");
        if (headers.stream().noneMatch(line -> line.regionMatches(/* ignoreCase= */ true, 0, "host:", 0, 5))) {
            text.append("Host: ").append(url.getRawAuthority()).append("\r\n");
        }
        headers.forEach(line -> text.append(line).append("\r\n"));
        byte[] bytes = text.append("\r\n").toString().getBytes(UTF_8);
        var head = new RequestHead(listener.headLimits());
        if (head.parse(bytes, 0, bytes.length) != bytes.length) {
            throw new IllegalArgumentException("the listener would reject this request as malformed or too large."
                    + " Check the method, and write each header as name: value.");
        }
        head = head.withEncodedPath();
        if (listener.dropsUnderscores()) {
            head = UnusualHeaderNames.dropFrom(head);
        }
        var origin = listener.origin(client, /* isSecure= */ listener.tls() != null);
        origin.read(head);
        return new SampleRequest(head, origin, new InetSocketAddress(client, 0), listener.bind());
    }

    /** Returns the normalised path, or null if it is invalid. A lookup changes it, so each needs its own. */
    @Nullable
    RequestPath parsePath() {
        var path = new RequestPath();
        boolean isValid = path.parsePlain(head.bytes(), head.pathStart(), head.pathEnd())
                || path.parse(new byte[RequestPath.scratchBytes(head.pathEnd() - head.pathStart())]);
        return isValid ? path : null;
    }

    boolean matches(MatchConfig match) {
        RequestPath path = parsePath();
        var table = RouteTable.inOrder(List.of(Map.entry(MatchCompiler.compile(match), true)));
        return path != null && table.find(head, path, this) != null;
    }

    @Override
    public byte[] address() {
        return origin.address();
    }

    @Override
    public @Nullable SSLSession tlsSession() {
        return null;
    }

    @Override
    public @Nullable ClientIdentity clientIdentity() {
        return null;
    }

    @Override
    public String protocol() {
        return "HTTP/1.1";
    }

    @Override
    public String originalTarget() {
        return new String(head.bytes(), head.targetStart(), head.targetEnd() - head.targetStart(), ISO_8859_1);
    }
}
