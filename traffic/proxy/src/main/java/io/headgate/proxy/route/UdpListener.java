package io.headgate.proxy.route;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;

/**
 * The compiled configuration of a layer 4 listener that relays UDP datagrams unchanged. One client's datagrams and
 * their replies form a session, which uses one endpoint.
 *
 * @param idle silence after which a session ends
 * @param maxSessions at one time over all workers, {@code 1..}; the one longest silent makes room for a new one
 * @param drain how long sessions may go on when the listener is no longer configured
 */
public record UdpListener(
        String name, InetSocketAddress bind, PoolShares pools, Duration idle, int maxSessions, Duration drain)
        implements Listener {

    public UdpListener {
        Objects.requireNonNull(name);
        Objects.requireNonNull(bind);
        Objects.requireNonNull(pools);
        Listener.requirePositive("idle", idle);
        if (maxSessions < 1) {
            throw new IllegalArgumentException("maxSessions: " + maxSessions + " (expected: 1..)");
        }
    }
}
