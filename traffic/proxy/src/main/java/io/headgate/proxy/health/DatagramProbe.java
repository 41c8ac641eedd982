package io.headgate.proxy.health;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.base.ErrorText;
import io.headgate.dns.wire.AddressQuery;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.upstream.Pool.HealthCheck;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends one UDP health probe from its own socket and evaluates the first reply. Confined to the prober's loop. */
final class DatagramProbe extends SimpleChannelInboundHandler<DatagramPacket> {
    /** Evaluates a reply: returns null if it passes, otherwise the reason. */
    @FunctionalInterface
    private interface ReplyCheck {
        @Nullable
        String failure(byte[] reply);
    }

    private final byte[] request;
    private final boolean needsReply;
    private final ReplyCheck check;
    private final CompletableFuture<@Nullable String> failure = new CompletableFuture<>();

    private DatagramProbe(byte[] request, boolean needsReply, ReplyCheck check) {
        this.request = request;
        this.needsReply = needsReply;
        this.check = check;
    }

    static DatagramProbe of(HealthCheck.Probe.Udp udp) {
        String expected = new String(HexFormat.of().parseHex(udp.expectHex()), ISO_8859_1);
        return new DatagramProbe(
                HexFormat.of().parseHex(udp.sendHex()),
                udp.needsReply(),
                reply -> new String(reply, ISO_8859_1).contains(expected)
                        ? null
                        : "the reply does not contain the expected bytes");
    }

    static DatagramProbe of(HealthCheck.Probe.Dns dns) {
        var query =
                new AddressQuery((short) ThreadLocalRandom.current().nextInt(), dns.name(), AddressQuery.Family.IPV4);
        return new DatagramProbe(query.octets(), /* needsReply= */ true, reply -> dnsFailure(query, reply));
    }

    private static @Nullable String dnsFailure(AddressQuery query, byte[] reply) {
        if (!query.isAnsweredBy(reply, reply.length)) {
            return "the reply is not a DNS response to the query";
        }
        try {
            return switch (query.read(reply, reply.length)) {
                case AddressQuery.Answer.Addresses _, AddressQuery.Answer.Truncated _ -> null;
                case AddressQuery.Answer.NoName _ -> "NXDOMAIN for " + query.name() + " (expected: NOERROR)";
                case AddressQuery.Answer.Failed(var code) ->
                    codeName(code) + " for " + query.name() + " (expected: NOERROR)";
            };
        } catch (IOException e) {
            return "malformed DNS response: " + ErrorText.of(e);
        }
    }

    private static String codeName(int code) {
        return switch (code) {
            case 2 -> "SERVFAIL";
            case 5 -> "REFUSED";
            default -> "response code " + code;
        };
    }

    /**
     * Sends the probe. Call it once, on {@code loop}.
     *
     * @param result receives null if the endpoint passed, otherwise the reason; once, on {@code loop}
     */
    void send(
            EventLoop loop,
            IoTransport transport,
            InetSocketAddress address,
            Duration timeout,
            Consumer<@Nullable String> result) {
        ChannelFuture connected = new Bootstrap()
                .group(loop)
                .channel(transport.datagramChannel())
                .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(IoTransport.MAX_DATAGRAM_BYTES))
                .handler(this)
                .connect(address);
        // If silence passes, the result has to be known before the health check's own deadline.
        var deadline = loop.schedule(
                () -> failure.complete(needsReply ? "no reply within " + timeout.toMillis() + " ms" : null),
                needsReply ? timeout.toNanos() : timeout.toNanos() / 2,
                TimeUnit.NANOSECONDS);
        connected.addListener(_ -> {
            if (connected.isSuccess()) {
                connected
                        .channel()
                        .writeAndFlush(
                                Unpooled.wrappedBuffer(request),
                                connected.channel().voidPromise());
            } else {
                failure.complete(ErrorText.of(connected.cause()));
            }
        });
        var _ = failure.thenAcceptAsync(
                reason -> {
                    deadline.cancel(false);
                    if (connected.isSuccess()) {
                        connected.channel().close();
                    }
                    result.accept(reason);
                },
                loop);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket reply) {
        failure.complete(check.failure(ByteBufUtil.getBytes(reply.content())));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        failure.complete(ErrorText.of(cause));
    }
}
