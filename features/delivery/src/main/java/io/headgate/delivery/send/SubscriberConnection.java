package io.headgate.delivery.send;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.headgate.base.ErrorText;
import io.headgate.base.WildcardAddresses;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.cert.CertPathBuilderException;
import org.jspecify.annotations.Nullable;

/** An HTTP/1.1 connection of one subscription, which serves one attempt at a time. Confined to one event loop. */
final class SubscriberConnection extends SimpleChannelInboundHandler<ByteBuf> {
    final UrlSubscriber subscriber;

    private final UrlSender sender;
    private final Channel channel;
    private final InetAddress address;

    /** Null for plain text. */
    private final @Nullable SubscriberTls tls;

    private final long openedNanos = System.nanoTime();
    private long idleSinceNanos;
    private int requests;
    private boolean isHandshaking;

    // The current request.
    private @Nullable UrlAttempt attempt;
    private @Nullable ResponseReader response;
    private boolean isWritten;

    SubscriberConnection(
            UrlSender sender,
            UrlSubscriber subscriber,
            Channel channel,
            InetAddress address,
            @Nullable SubscriberTls tls) {
        this.sender = sender;
        this.subscriber = subscriber;
        this.channel = channel;
        this.address = address;
        this.tls = tls;
        isHandshaking = tls != null;
    }

    long idleNanos(long nowNanos) {
        return nowNanos - idleSinceNanos;
    }

    boolean isHandshaking() {
        return isHandshaking;
    }

    ChannelFuture connect(long timeoutNanos) {
        channel.config().setConnectTimeoutMillis(Math.clamp(NANOSECONDS.toMillis(timeoutNanos), 1, Integer.MAX_VALUE));
        // channelInactive is a later task of the event loop, and an attempt may take an idle connection before it.
        channel.closeFuture().addListener(_ -> {
            if (attempt == null) {
                close();
            }
        });
        return channel.connect(new InetSocketAddress(WildcardAddresses.toLoopback(address), subscriber.url.port()));
    }

    /** Sends a request. Over TLS, it is held back until the subscriber's certificate has been verified. */
    void send(UrlAttempt next, WebhookRequest request) {
        attempt = next;
        response = null;
        isWritten = false;
        requests++;
        SubscriberUrl url = subscriber.url;
        String head =
                "POST " + url.target() + " HTTP/1.1\r\nhost: " + url.authority() + "\r\n" + request.headers() + "\r\n";
        write(head.getBytes(US_ASCII), request.body().buffer());
    }

    /** A failed write is not reported: the read that follows gets an early response, or else the error. */
    private void write(byte[] head, ByteBuffer body) {
        int count = Math.min(body.remaining(), SendLimits.WRITE_BYTES);
        ByteBuf part = channel.alloc().directBuffer(head.length + count);
        part.writeBytes(head).writeBytes(body.slice(body.position(), count));
        body.position(body.position() + count);
        channel.writeAndFlush(part).addListener(written -> {
            if (written.isSuccess() && body.hasRemaining()) {
                write(new byte[0], body);
            } else {
                isWritten = written.isSuccess();
            }
        });
    }

    /** Closes the connection if its address is now forbidden, or if it is idle and the trusted CAs have changed. */
    void enforce(ConnectionRules rules) {
        if (!rules.policy().allows(address)) {
            fail(AddressPolicy.forbidden(subscriber.url));
        } else if (attempt == null && requests > 0 && !isTrustCurrent(rules)) {
            close();
        }
    }

    private boolean isTrustCurrent(ConnectionRules rules) {
        return tls == null || tls.equals(rules.tls());
    }

    /** Closes the connection without reporting that to its attempt. */
    void close() {
        attempt = null;
        sender.forget(this);
        var _ = channel.close();
    }

    private void fail(String reason) {
        UrlAttempt failed = attempt;
        close();
        if (failed != null) {
            failed.fail(reason);
        }
    }

    private void lost(String reason) {
        if (attempt != null && requests == 2 && response == null) {
            subscriber.suspendReuse();
        }
        fail(reason);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf in) {
        UrlAttempt current = attempt;
        if (current == null) {
            // Such as a 408 for an idle connection.
            close();
            return;
        }
        if (response == null) {
            response = new ResponseReader(current.collector);
        }
        ResponseReader.Progress progress = response.read(in);
        if (progress == ResponseReader.Progress.MORE) {
            return;
        }
        attempt = null;
        response = null;
        idleSinceNanos = System.nanoTime();
        boolean isReusable = progress == ResponseReader.Progress.REUSABLE
                && isWritten
                && idleSinceNanos - openedNanos < SendLimits.MAX_CONNECTION_AGE_NANOS
                && isTrustCurrent(sender.rules);
        if (!isReusable || !sender.keepIdle(this)) {
            close();
        }
        current.end();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            isHandshaking = false;
            if (!handshake.isSuccess()) {
                fail("TLS handshake failed: " + handshakeFailure(handshake.cause()));
            }
        }
    }

    private static String handshakeFailure(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertPathBuilderException) {
                return "the certificate is not issued by a CA of the system or of delivery.trust";
            }
        }
        return ErrorText.of(failure);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        lost("the connection was closed without a response");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        lost("the connection failed: " + ErrorText.of(cause));
    }
}
