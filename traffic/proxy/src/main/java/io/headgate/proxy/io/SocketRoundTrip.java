package io.headgate.proxy.io;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.Socket;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.IntSupplier;

/**
 * Reads the shortest round trip that the kernel has seen on a TCP connection. Unlike the smoothed one, it leaves out
 * delayed ACKs and queueing. Netty's {@code EpollTcpInfo} lacks that field. Stateless.
 */
public final class SocketRoundTrip {
    public static final int UNKNOWN = -1;

    /** Provides the result of {@link #minMicros} for a channel that is not a TCP socket. */
    public static final AttributeKey<IntSupplier> SOURCE = AttributeKey.valueOf(SocketRoundTrip.class, "source");

    // linux/tcp.h: getsockopt(TCP_INFO), and the offset of tcpi_min_rtt in struct tcp_info.
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_INFO = 11;
    private static final int MIN_RTT_AT = 148;

    private SocketRoundTrip() {}

    /** Returns microseconds, or {@link #UNKNOWN} unless the channel is an open TCP socket of the epoll transport. */
    public static int minMicros(Channel channel) {
        if (channel.hasAttr(SOURCE)) {
            return channel.attr(SOURCE).get().getAsInt();
        }
        if (!(channel instanceof EpollSocketChannel socket) || !channel.isOpen()) {
            return UNKNOWN;
        }
        ByteBuffer info = ByteBuffer.allocate(MIN_RTT_AT + Integer.BYTES).order(ByteOrder.nativeOrder());
        try {
            new Socket(socket.fd().intValue()).getRawOpt(IPPROTO_TCP, TCP_INFO, info);
        } catch (IOException _) {
            return UNKNOWN;
        }
        // Without a sample, the kernel reports the largest unsigned value.
        int micros = info.getInt(MIN_RTT_AT);
        return micros > 0 ? micros : UNKNOWN;
    }
}
