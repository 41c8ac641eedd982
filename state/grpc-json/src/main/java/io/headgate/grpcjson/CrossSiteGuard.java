package io.headgate.grpcjson;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Detects cross-site and DNS-rebinding requests, by which a third-party web page uses its visitor's browser to reach
 * servers that the page's author cannot.
 *
 * <p>Two ways, and what gives them away:
 *
 * <ul>
 *   <li>The page posts to the server's address. The browser names the page's {@code Origin}, which then is not this
 *       server.
 *   <li>The page's own name is changed to stand for 127.0.0.1. To the browser the server then is the page's, and
 *       {@code Origin} and {@code Host} agree; but {@code Host} is that name, and no name of loopback.
 * </ul>
 */
public final class CrossSiteGuard {
    private CrossSiteGuard() {}

    /**
     * Why a request is refused; null if it is not a foreign page's.
     *
     * @param isLoopback whether the server listens at loopback
     */
    public static @Nullable String refusal(HttpRequest head, boolean isLoopback) {
        List<String> hosts = head.headers().getAll(HttpHeaderNames.HOST);
        for (String origin : head.headers().getAll(HttpHeaderNames.ORIGIN)) {
            String from = origin.substring(origin.lastIndexOf('/') + 1); // it has no path
            if (hosts.stream().noneMatch(from::equalsIgnoreCase)) {
                return "headgate: origin: " + origin + " is rejected: cross-origin requests are not allowed";
            }
        }
        for (String host : hosts) {
            if (isLoopback && !isLoopback(host)) {
                return "headgate: host: " + host + " (expected: localhost or a loopback address)";
            }
        }
        return null;
    }

    /** @param host a name or an address, and perhaps a port */
    private static boolean isLoopback(String host) {
        int colon = host.lastIndexOf(':');
        boolean hasPort = colon >= 0 && (host.indexOf(':') == colon || host.charAt(colon - 1) == ']');
        String name = (hasPort ? host.substring(0, colon) : host).toLowerCase(Locale.ROOT);
        byte @Nullable [] address = NetUtil.createByteArrayFromIpAddressString(name);
        if (address == null) {
            return name.equals("localhost") || name.endsWith(".localhost");
        }
        try {
            return InetAddress.getByAddress(address).isLoopbackAddress();
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
