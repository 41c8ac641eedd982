package io.headgate.proxy.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.RequestHead;
import io.headgate.http.RequestPath;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RequestOrigin;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.worker.DownstreamConnection;

/** Builds the response of a redirect route, with its {@code Location} header. */
final class Redirects {
    private Redirects() {}

    /** The response that sends the client there; 400 if it named no host and the redirect names none. */
    static LocalResponse answer(
            RouteAction.Redirect redirect, DownstreamConnection client, RequestHead request, int matchedPrefixLength) {
        boolean namesHost = redirect.host() != null
                || redirect.location() != null
                || client.client().host() != null;
        if (!namesHost && request.hostStart() == request.hostEnd()) {
            // An HTTP/1.0 client: there is no place to send it to.
            return LocalResponse.error(400, "no-host");
        }
        return LocalResponse.redirect(
                redirect.status(), location(redirect, client.client(), request, client.path(), matchedPrefixLength));
    }

    /**
     * The Location value.
     *
     * @param client who is sent there: the URL is the one that it sees
     * @param path of the request, as the route was found by it
     * @param matchedPrefixLength bytes of the route's prefix, or -1
     */
    static String location(
            RouteAction.Redirect redirect,
            RequestOrigin client,
            RequestHead request,
            RequestPath path,
            int matchedPrefixLength) {
        String whole = redirect.location();
        if (whole != null) {
            return whole;
        }
        StringBuilder location = new StringBuilder();
        String newScheme = redirect.scheme();
        String scheme = newScheme == null ? latin1(client.scheme()) : newScheme;
        String asked = client.host();
        String authority =
                asked == null ? latin1(request.bytes(), request.authorityStart(), request.authorityEnd()) : asked;
        int portAt = portAt(authority);
        String newHost = redirect.host();
        String host = newHost == null ? withoutFinalDot(authority.substring(0, portAt)) : newHost;
        location.append(scheme).append("://").append(host);
        int port = redirect.port();
        if (port < 0 && newScheme == null) {
            location.append(authority, portAt, authority.length());
        } else if (port > 0 && port != (scheme.equals("https") ? 443 : 80)) {
            location.append(':').append(port);
        }
        String newPath = redirect.path();
        String newPrefix = redirect.prefix();
        if (newPath != null) {
            location.append(newPath);
        } else if (newPrefix != null && matchedPrefixLength >= 0) {
            ByteSink target = new ByteSink(newPrefix.length() + path.to() - path.from() + 1);
            RequestHeadWriter.putWithPrefix(
                    target,
                    newPrefix.getBytes(ISO_8859_1),
                    path.octets(),
                    path.behindPrefix(matchedPrefixLength),
                    path.to());
            location.append(target.asLatin1());
        } else {
            location.append(latin1(path.octets(), path.from(), path.to()));
        }
        if (request.queryStart() >= 0) {
            location.append('?').append(latin1(request.bytes(), request.queryStart(), request.queryEnd()));
        }
        return location.toString();
    }

    /** Where the colon before the port stands, or the end. */
    private static int portAt(String authority) {
        int colon = authority.lastIndexOf(':');
        return colon > authority.lastIndexOf(']') ? colon : authority.length();
    }

    private static String withoutFinalDot(String host) {
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    private static String latin1(byte[] bytes) {
        return latin1(bytes, 0, bytes.length);
    }

    private static String latin1(byte[] bytes, int from, int to) {
        return new String(bytes, from, to - from, ISO_8859_1);
    }
}
