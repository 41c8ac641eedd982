package io.headgate.apiclient;

import io.headgate.apiclient.HttpCallException.Kind;
import io.headgate.base.ErrorText;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The route of one request to its server, and the explanation of failures on it.
 *
 * @param proxy null unless the request is tunnelled through the outbound proxy
 * @param usesJvmProxy whether JVM properties such as {@code https.proxyHost} apply instead
 */
record OutboundRoute(@Nullable OutboundProxy proxy, boolean usesJvmProxy) {
    private static final int PROXY_AUTHENTICATION_REQUIRED = 407;

    // The JDK has no exception types for these failures.
    private static final String TUNNEL_FAILED = "Tunnel failed, got: ";
    private static final String TOO_LARGE = "body exceeds capacity: ";

    /** @param allowsJvmProxy whether the JVM's properties apply while the node has no outbound proxy */
    static OutboundRoute to(URI url, OutboundProxySource source, boolean allowsJvmProxy) {
        OutboundProxy proxy = source.current().orElse(null);
        if (proxy == null) {
            return new OutboundRoute(/* proxy= */ null, allowsJvmProxy);
        }
        boolean isTunnelled =
                url.getScheme().equalsIgnoreCase("https") && !proxy.isBypassed().test(url.getHost());
        return new OutboundRoute(isTunnelled ? proxy : null, /* usesJvmProxy= */ false);
    }

    boolean sharesConnectionsWith(OutboundRoute other) {
        return usesJvmProxy == other.usesJvmProxy && Objects.equals(proxyAddress(), other.proxyAddress());
    }

    /** Unresolved, so that each connection looks the name up again. */
    private @Nullable InetSocketAddress proxyAddress() {
        return proxy == null
                ? null
                : InetSocketAddress.createUnresolved(
                        loopbackForWildcard(proxy.url().getHost()), proxy.url().getPort());
    }

    /** For a wildcard address, the JDK would connect to the address of this machine's host name. */
    private static String loopbackForWildcard(String host) {
        return switch (host) {
            case "0.0.0.0" -> "127.0.0.1";
            case "[::]" -> "[::1]";
            default -> host;
        };
    }

    /** An HTTPS URL keeps its host, because the server's certificate is checked against it. */
    private static HttpRequest withoutWildcard(HttpRequest request) {
        URI url = request.uri();
        String host = loopbackForWildcard(url.getHost());
        if (host.equals(url.getHost()) || !url.getScheme().equalsIgnoreCase("http")) {
            return request;
        }
        String text = url.toString().replaceFirst(Pattern.quote(url.getHost()), host);
        return HttpRequest.newBuilder(request, (_, _) -> true)
                .uri(URI.create(text))
                .build();
    }

    void configure(HttpClient.Builder client) {
        if (!usesJvmProxy) {
            client.proxy(ProxySelector.of(proxyAddress()));
        }
    }

    /**
     * Returns the request as it is sent: with the proxy's credentials, and without a wildcard address. The JDK sends
     * {@code Proxy-*} headers with CONNECT, and never in the tunnel.
     */
    HttpRequest authorize(HttpRequest request) throws IOException, InterruptedException {
        String authorization;
        try {
            authorization = proxy == null ? null : proxy.credentials().current().authorization();
        } catch (IOException e) {
            throw noTunnel("cannot read the password of " + proxy + ": " + ErrorText.of(e));
        }
        return authorization == null
                ? withoutWildcard(request)
                : HttpRequest.newBuilder(request, (_, _) -> true)
                        .setHeader("Proxy-Authorization", authorization)
                        .build();
    }

    /** Rejects a 407 to CONNECT, which the JDK returns as if it were the server's response, but with a null body. */
    void checkTunnel(HttpResponse<?> response) throws HttpCallException {
        if (proxy != null && response.statusCode() == PROXY_AUTHENTICATION_REQUIRED && response.body() == null) {
            throw noTunnel(proxy + " requires a valid user and password (status 407)");
        }
    }

    /** Translates a failure of the JDK's client. */
    HttpCallException explain(Throwable failure) {
        if (failure instanceof HttpCallException explained) {
            return explained;
        }
        if (hasCause(failure, HttpTimeoutException.class)) {
            return failure(Kind.TIMED_OUT, "timed out", failure);
        }
        if (hasCause(failure, ConnectException.class)) {
            String reason = hasCause(failure, UnresolvedAddressException.class)
                    ? "its host name does not resolve"
                    : "the connection was refused, or there is no route";
            return proxy == null
                    ? failure(Kind.OTHER, reason, failure)
                    : noTunnel("cannot connect to " + proxy + ": " + reason);
        }
        String reason = ErrorText.of(failure);
        if (proxy != null && reason.startsWith(TUNNEL_FAILED)) {
            return noTunnel(proxy + " responded to CONNECT with status " + reason.substring(TUNNEL_FAILED.length()));
        }
        return reason.startsWith(TOO_LARGE)
                ? failure(
                        Kind.TOO_LARGE,
                        "the response exceeds " + reason.substring(TOO_LARGE.length()) + " bytes",
                        failure)
                : failure(Kind.OTHER, JsonApiClient.clipped(reason), failure);
    }

    /** Returns the end of a message about this route; empty without a proxy. */
    String suffix() {
        return proxy == null ? "" : " (through " + proxy + ")";
    }

    private HttpCallException failure(Kind kind, String reason, Throwable cause) {
        return new HttpCallException(kind, reason + suffix(), proxy != null, cause);
    }

    private static HttpCallException noTunnel(String message) {
        return new HttpCallException(Kind.NO_TUNNEL, message, /* isProxied= */ true, /* cause= */ null);
    }

    static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).anyMatch(type::isInstance);
    }
}
