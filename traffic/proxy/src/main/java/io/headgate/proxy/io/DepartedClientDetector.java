package io.headgate.proxy.io;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.util.AttributeKey;
import java.util.concurrent.TimeUnit;

/**
 * Closes the connection of a client that has sent its FIN and then left, while its response is idle. Confined to the
 * channel's event loop.
 *
 * <p>A FIN alone may be a half-close, and only a reset shows that the socket is gone. A closed socket resets any data,
 * so the detector has the first bytes of the response sent ahead. That happens at once if others wait for the request's
 * place, and otherwise after a second, so that an endpoint can finish the request of a client that never waits.
 *
 * <p>Where no byte can be sent ahead, keepalive probes cause the reset, once the client's kernel has dropped the
 * socket. On Linux that takes a minute. Netty no longer reads the channel, so with epoll its state is polled. Other
 * transports see only that a later write fails.
 */
public final class DepartedClientDetector implements Runnable {
    private static final AttributeKey<Boolean> IS_WATCHED =
            AttributeKey.valueOf(DepartedClientDetector.class, "watched");

    private static final int GRACE_MILLIS = 1000;
    private static final int FIRST_POLL_MILLIS = 50;
    private static final int LATER_POLL_MILLIS = 1000;
    private static final int MAX_PROBES = 3;
    private static final int TCP_CLOSE = 7;

    /** The connection whose input has ended. */
    public interface Client {
        /** Returns whether other requests wait, or are rejected, for a place that its request has. */
        boolean isAwaited();

        /** Sends one byte that does not change the meaning of the response. Returns false if there is none now. */
        boolean probe();
    }

    private final Channel channel;
    private final Client client;
    private long elapsedMillis;
    private int probes;

    private DepartedClientDetector(Channel channel, Client client) {
        this.channel = channel;
        this.client = client;
    }

    /** Watches a channel until it closes. Idempotent. */
    public static void watch(Channel channel, Client client) {
        if (channel.attr(IS_WATCHED).setIfAbsent(true) == null) {
            channel.eventLoop().execute(new DepartedClientDetector(channel, client));
        }
    }

    @Override
    public void run() {
        if (channel.isOpen() && channel instanceof EpollSocketChannel socket) {
            poll(socket);
        }
        if (!channel.isOpen()) {
            return;
        }
        if (probes < MAX_PROBES && (elapsedMillis >= GRACE_MILLIS || client.isAwaited()) && client.probe()) {
            probes++;
        }
        int delayMillis = elapsedMillis < 2 * GRACE_MILLIS ? FIRST_POLL_MILLIS : LATER_POLL_MILLIS;
        elapsedMillis += delayMillis;
        var _ = channel.eventLoop().schedule(this, delayMillis, TimeUnit.MILLISECONDS);
    }

    private void poll(EpollSocketChannel socket) {
        if (elapsedMillis == GRACE_MILLIS) {
            socket.config()
                    .setTcpKeepIdle(TcpKeepAlive.IDLE_SECONDS)
                    .setTcpKeepIntvl(TcpKeepAlive.INTERVAL_SECONDS)
                    .setTcpKeepCnt(TcpKeepAlive.PROBES);
        }
        if ((probes > 0 || elapsedMillis >= GRACE_MILLIS) && socket.tcpInfo().state() == TCP_CLOSE) {
            var _ = socket.close();
        }
    }
}
