package io.headgate.proxy.io;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Closes upstream connections whose host has stopped acknowledging data; {@link TcpKeepAlive} explains why the kernel
 * alone does not. Costs one system call per connection every ten seconds. Works with epoll only, because the other
 * transports do not expose TCP_INFO. Confined to one event loop.
 */
public final class DeadPeerDetector extends TimerWheel.Timer {
    /** The state of the data that was sent on a connection. */
    public enum Delivery {
        ACKNOWLEDGED,
        IN_FLIGHT,
        /** TCP is retransmitting after a timeout, and has received no recent ACK. The connection may still recover. */
        STALLED
    }

    /** Longer than a round trip around the world. */
    private static final int RECENT_ACK_MILLIS = 500;

    private static final int TCP_ESTABLISHED = 1;

    private final TimerWheel wheel;
    private final Set<EpollSocketChannel> watched = new LinkedHashSet<>();
    private final EpollTcpInfo info = new EpollTcpInfo();

    public DeadPeerDetector(TimerWheel wheel) {
        this.wheel = wheel;
    }

    /** Monitors a connection until it closes. */
    public void watch(Channel connection) {
        if (connection instanceof EpollSocketChannel channel) {
            if (watched.isEmpty()) {
                wheel.arm(this, System.nanoTime() + TcpKeepAlive.POLL_NANOS);
            }
            watched.add(channel);
            channel.closeFuture().addListener(_ -> watched.remove(channel));
        }
    }

    /** Takes one system call. Returns {@link Delivery#ACKNOWLEDGED} if the state is unknown. */
    public Delivery delivery(Channel connection) {
        if (!readInfo(connection) || info.unacked() == 0) {
            return Delivery.ACKNOWLEDGED;
        }
        return info.retransmits() > 0 && info.lastAckRecv() >= RECENT_ACK_MILLIS
                ? Delivery.STALLED
                : Delivery.IN_FLIGHT;
    }

    /** Takes one system call. Returns false if the state is unknown. */
    public boolean lacksRecentAck(Channel connection) {
        return readInfo(connection) && info.lastAckRecv() >= RECENT_ACK_MILLIS;
    }

    /** Returns whether a FIN or a reset has arrived, even if it is still unread. Takes one system call. */
    public boolean isClosedByPeer(Channel connection) {
        return readInfo(connection) && info.state() != TCP_ESTABLISHED;
    }

    private boolean readInfo(Channel connection) {
        if (connection instanceof EpollSocketChannel channel && channel.isOpen()) {
            channel.tcpInfo(info);
            return true;
        }
        return false;
    }

    @Override
    public void expired(long nowNanos) {
        for (EpollSocketChannel channel : List.copyOf(watched)) {
            if (readInfo(channel) && TcpKeepAlive.isLost(info.unacked(), info.lastAckRecv())) {
                channel.close();
            }
        }
        if (!watched.isEmpty()) {
            wheel.arm(this, nowNanos + TcpKeepAlive.POLL_NANOS);
        }
    }
}
