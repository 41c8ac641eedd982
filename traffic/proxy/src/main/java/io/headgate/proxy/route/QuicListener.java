package io.headgate.proxy.route;

import java.net.InetSocketAddress;

/**
 * The UDP port on which an {@link HttpListener} serves HTTP/3. It is not among a snapshot's listeners, but opens and
 * closes like one, so that a reload can switch HTTP/3 on or off and leave the TCP sockets alone.
 *
 * @param configuredName the name of the HTTP listener
 */
public record QuicListener(String configuredName, InetSocketAddress bind, boolean isIpv4Only) implements Listener {
    @Override
    public String name() {
        return configuredName + "/quic";
    }
}
