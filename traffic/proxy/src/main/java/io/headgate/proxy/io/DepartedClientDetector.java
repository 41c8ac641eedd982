package io.headgate.proxy.io;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.util.AttributeKey;
import java.util.concurrent.TimeUnit;

/**
 * Closes the connection of a client that has sent its FIN and then left, while its response is idle. Works with epoll
 * only. Confined to the channel's event loop.
 *
 * <p>A FIN alone may be a half-close, and only a reset shows that the socket is gone. An idle response sends nothing
 * that could cause one, so keepalive probes do: the client's kernel resets them once it has dropped the socket, which
 * on Linux takes a minute. Netty no longer reads the channel by then, so its state is polled.
 */
public final class DepartedClientDetector {
    private static final AttributeKey<Boolean> IS_WATCHED =
            AttributeKey.valueOf(DepartedClientDetector.class, "watched");
    private static final long POLL_SECONDS = 1;
    private static final int TCP_CLOSE = 7;

    private DepartedClientDetector() {}

    /** Watches a channel whose input has ended. One that closes within a second costs no system call. */
    public static void watch(Channel channel) {
        if (channel instanceof EpollSocketChannel socket
                && socket.attr(IS_WATCHED).setIfAbsent(true) == null) {
            later(socket, () -> {
                socket.config()
                        .setTcpKeepIdle(TcpKeepAlive.IDLE_SECONDS)
                        .setTcpKeepIntvl(TcpKeepAlive.INTERVAL_SECONDS)
                        .setTcpKeepCnt(TcpKeepAlive.PROBES);
                poll(socket);
            });
        }
    }

    private static void poll(EpollSocketChannel socket) {
        if (socket.tcpInfo().state() == TCP_CLOSE) {
            var _ = socket.close();
        } else {
            later(socket, () -> poll(socket));
        }
    }

    private static void later(EpollSocketChannel socket, Runnable step) {
        Runnable ifOpen = () -> {
            if (socket.isOpen()) {
                step.run();
            }
        };
        var _ = socket.eventLoop().schedule(ifOpen, POLL_SECONDS, TimeUnit.SECONDS);
    }
}
