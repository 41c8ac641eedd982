package io.headgate.proxy.io;

import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.SocketOption;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.Map;

/**
 * The TCP keepalive settings that distinguish a dead endpoint from an idle one. The kernel sends probes, and a live
 * host's kernel acknowledges them whatever its application does. Linux's default is to send the first probe after two
 * hours.
 *
 * <p>A dead host's connection ends within {@value #IDLE_SECONDS} + {@value #PROBES} * {@value #INTERVAL_SECONDS}
 * seconds. That is longer than a network usually needs to find another way, and shorter than people wait.
 *
 * <p>The kernel does not ask while it waits for something that it has sent to be confirmed, and goes on sending that
 * for a quarter of an hour. So it is looked now and then whether {@link #isLost nothing was confirmed} for as long.
 * TCP_USER_TIMEOUT would do that too, but also ends connections to endpoints that are alive and do not read.
 */
public final class TcpKeepAlive {
    static final int IDLE_SECONDS = 10;
    static final int INTERVAL_SECONDS = 5;
    static final int PROBES = 4;

    private static final int SILENCE_MILLIS = (IDLE_SECONDS + PROBES * INTERVAL_SECONDS) * 1000;

    /** How often it is looked. Connections that end earlier cost nothing. */
    public static final long LOOK_NANOS = 10_000_000_000L;

    // linux/tcp.h
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_KEEPIDLE = 4;
    private static final int TCP_KEEPINTVL = 5;
    private static final int TCP_KEEPCNT = 6;

    /** For sockets of the JDK; those that this system has. */
    static final Map<ChannelOption<?>, Integer> OF_JDK = ofJdk();

    private TcpKeepAlive() {}

    private static Map<ChannelOption<?>, Integer> ofJdk() {
        Map<String, Integer> wanted =
                Map.of("TCP_KEEPIDLE", IDLE_SECONDS, "TCP_KEEPINTERVAL", INTERVAL_SECONDS, "TCP_KEEPCOUNT", PROBES);
        Map<ChannelOption<?>, Integer> options = new HashMap<>();
        try (SocketChannel any = SocketChannel.open()) {
            for (SocketOption<?> option : any.supportedOptions()) {
                Integer value = wanted.get(option.name());
                if (value != null) {
                    options.put(NioChannelOption.of(option), value);
                }
            }
        } catch (IOException _) {
            // Without a descriptor nothing else would work either.
        }
        return Map.copyOf(options);
    }

    /**
     * Whether the other side must be gone, by what the kernel tells of a connection.
     *
     * @param unconfirmed segments that were sent
     * @param silentMillis since the other side confirmed anything
     */
    public static boolean isLost(long unconfirmed, long silentMillis) {
        return unconfirmed > 0 && silentMillis >= SILENCE_MILLIS;
    }

    /** Sets all of it on a socket of ours. Four system calls. */
    public static void set(Socket socket) throws IOException {
        socket.setKeepAlive(true);
        socket.setIntOpt(IPPROTO_TCP, TCP_KEEPIDLE, IDLE_SECONDS);
        socket.setIntOpt(IPPROTO_TCP, TCP_KEEPINTVL, INTERVAL_SECONDS);
        socket.setIntOpt(IPPROTO_TCP, TCP_KEEPCNT, PROBES);
    }
}
