package io.headgate.server.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.testkit.Await;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** A fake systemd that receives the status notifications of services and takes no action. Thread-safe. */
public final class FakeServiceManager implements AutoCloseable {
    public static final String PING = "WATCHDOG=1";

    private final Path path;
    private final List<String> heard = new CopyOnWriteArrayList<>();
    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final Channel channel;

    public FakeServiceManager(Path folder) {
        path = folder.resolve("notify");
        channel = new Bootstrap()
                .group(group)
                .channel(EpollDomainDatagramChannel.class)
                .handler(new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, DomainDatagramPacket packet) {
                        heard.add(packet.content().toString(UTF_8));
                    }
                })
                .bind(new DomainSocketAddress(path.toString()))
                .syncUninterruptibly()
                .channel();
    }

    /** What systemd would set for the service. */
    public Map<String, String> environment() {
        return Map.of("NOTIFY_SOCKET", path.toString());
    }

    /** Returns the environment of a unit with a short {@code WatchdogSec}, as a successor inherits it. */
    public Map<String, String> environmentWithWatchdog() {
        return Map.of("NOTIFY_SOCKET", path.toString(), "WATCHDOG_USEC", "400000", "WATCHDOG_PID", "1");
    }

    /** Waits for another ping of the watchdog. */
    public void awaitPing() throws Exception {
        int before = Collections.frequency(heard(), PING);
        Await.until("a ping", () -> Collections.frequency(heard(), PING) > before);
    }

    /** Returns all messages so far, except for the watchdog's pings. */
    public List<String> heardWithoutPings() {
        return heard.stream().filter(message -> !message.equals(PING)).toList();
    }

    /** All messages so far. */
    public List<String> heard() {
        return List.copyOf(heard);
    }

    @Override
    public void close() {
        channel.close().syncUninterruptibly();
        group.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
