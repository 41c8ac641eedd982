package io.headgate.proxy.route;

import io.headgate.proxy.message.ClientAccess;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The compiled configuration of a layer 4 listener that relays UDP datagrams unchanged. One client's datagrams and
 * their replies form a session, which uses one endpoint.
 *
 * @param idle the timeout of a session without traffic
 * @param maxSessions the limit of concurrent sessions across all workers, {@code 1..}; at the limit, a new session
 *     evicts the one that has been idle longest
 * @param drain how long sessions may continue after the listener is removed
 * @param access decides which clients may start a session; null if all may
 */
public record UdpListener(
        String name,
        InetSocketAddress bind,
        boolean isIpv4Only,
        PoolShares pools,
        Duration idle,
        int maxSessions,
        Duration drain,
        @Nullable ClientAccess access)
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
