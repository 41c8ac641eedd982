package io.headgate.proxy.tls;

import io.headgate.base.ErrorText;
import io.headgate.proxy.stats.TlsRejection;
import io.headgate.proxy.tls.HandshakePlanner.Plan;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.AbstractSniHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the ClientHello before the TLS engine (BoringSSL or the JDK's) does, carries out the {@link HandshakePlanner}'s
 * decision, and replaces itself with the handshake handler. The engine alone would support only one certificate and one
 * policy, and would accept a client whose ALPN list has no HTTP protocol. Confined to one event loop.
 */
public final class ClientHelloHandler extends AbstractSniHandler<HandshakePlanner.Plan> {
    private static final Logger log = LoggerFactory.getLogger(ClientHelloHandler.class);

    private static final int MAX_HELLO_BYTES = 16 * 1024;
    /** Bounds what a client can send while it waits for a certificate: its ClientHello, and early data. */
    private static final int MAX_BUFFERED_BYTES = 64 * 1024;
    /** The longest wait for a certificate, as a multiple of the handshake timeout. */
    private static final int ON_DEMAND_TIMEOUT_FACTOR = 3;

    private final HandshakePlanner planner;
    private final long timeoutMillis;
    private ClientHelloOffer offer = ClientHelloOffer.UNKNOWN;

    /** The timeout of the ClientHello, and then that of the wait for a certificate. */
    private @Nullable Future<?> timer;
    /** Ends the wait for a certificate; null unless the handshake is waiting. */
    private @Nullable Promise<Boolean> waiting;

    private Plan.@Nullable Serve served;
    private @Nullable String requestedName;
    /** Whether the handshake has failed or the connection has closed. */
    private boolean hasEnded;

    public ClientHelloHandler(HandshakePlanner planner, long timeoutMillis) {
        // Netty's timeout would also end the wait for a certificate.
        super(MAX_HELLO_BYTES, /* handshakeTimeoutMillis= */ 0);
        this.planner = planner;
        this.timeoutMillis = timeoutMillis;
    }

    /** Returns the outcome of the completed handshake, or null if it was that of an ACME challenge. */
    public @Nullable DownstreamTls established(SSLSession session) {
        return served == null ? null : DownstreamTls.of(served, session);
    }

    /** Returns the client's SNI name, or null if it has sent none. */
    public @Nullable String serverName() {
        return requestedName;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        startTimer(context, () -> fail(context, TlsRejection.TIMEOUT), timeoutMillis);
    }

    /** Also called when the connection closes. */
    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) throws Exception {
        hasEnded = true;
        cancelTimer();
        if (waiting != null) {
            waiting.trySuccess(false);
        }
        super.handlerRemoved0(context);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof ChannelInputShutdownEvent) {
            fail(context, TlsRejection.OTHER);
        } else {
            super.userEventTriggered(context, event);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Exception {
        if (hasEnded) {
            in.skipBytes(in.readableBytes());
        } else if (waiting == null) {
            super.decode(context, in, out);
        } else if (in.readableBytes() > MAX_BUFFERED_BYTES) {
            fail(context, TlsRejection.OTHER);
        }
    }

    @Override
    protected Future<Plan> lookup(ChannelHandlerContext context, @Nullable ByteBuf hello) throws Exception {
        offer = ClientHelloOffer.read(hello);
        return super.lookup(context, hello);
    }

    @Override
    protected Future<Plan> lookup(ChannelHandlerContext context, @Nullable String serverName) {
        requestedName = serverName;
        Plan plan = planner.plan(serverName, offer);
        return plan instanceof Plan.Missing missing
                ? awaitCertificate(context, missing)
                : context.executor().newSucceededFuture(plan);
    }

    private Future<Plan> awaitCertificate(ChannelHandlerContext context, Plan.Missing missing) {
        Promise<Plan> plan = context.executor().newPromise();
        CompletionStage<?> issued = missing.managed().request(missing.name());
        if (issued == null) {
            return plan.setSuccess(missing.otherwise());
        }
        Semaphore waitingRoom = missing.managed().waitingRoom();
        if (!waitingRoom.tryAcquire()) {
            return plan.setSuccess(new Plan.Reject(TlsRejection.ON_DEMAND_OVERLOADED));
        }
        // The stage refers only to this promise, which drops its listener, and so the connection, on completion.
        Promise<Boolean> wait = context.executor().newPromise();
        waiting = wait;
        wait.addListener(_ -> {
            waiting = null;
            waitingRoom.release();
            plan.setSuccess(planner.plan(missing.name(), offer));
        });
        startTimer(context, () -> wait.trySuccess(false), ON_DEMAND_TIMEOUT_FACTOR * timeoutMillis);
        var _ = issued.whenComplete((_, _) -> wait.trySuccess(true));
        return plan;
    }

    @Override
    protected void onLookupComplete(ChannelHandlerContext context, @Nullable String serverName, Future<Plan> plan) {
        if (hasEnded || !context.channel().isActive()) {
            return;
        }
        try {
            follow(context, plan.getNow());
        } catch (SSLException e) {
            log.warn("Cannot use a certificate: {}", ErrorText.of(e));
            reject(context, TlsRejection.OTHER);
        }
    }

    private void follow(ChannelHandlerContext context, Plan plan) throws SSLException {
        switch (plan) {
            case Plan.Serve serve -> {
                served = serve;
                start(
                        context,
                        serve.certificate()
                                .newHandler(context.alloc(), serve.parameters(), serve.clientAuth(), serve.tickets()));
            }
            case Plan.Challenge(var certificate) ->
                start(
                        context,
                        certificate.newHandler(
                                context.alloc(),
                                TlsParameters.ALPN_CHALLENGE,
                                /* clientAuth= */ null,
                                /* tickets= */ null));
            case Plan.Reject(var reason) -> reject(context, reason);
            case Plan.Missing missing -> follow(context, missing.otherwise());
        }
    }

    private void start(ChannelHandlerContext context, SslHandler handshake) {
        handshake.setHandshakeTimeoutMillis(timeoutMillis);
        context.pipeline().replace(this, "tls", handshake);
    }

    private void reject(ChannelHandlerContext context, TlsRejection reason) {
        context.writeAndFlush(Unpooled.wrappedBuffer(HandshakeFailures.alert(reason)));
        fail(context, reason);
    }

    /** Reports the failure to the next handler, which counts it and closes the connection. */
    private void fail(ChannelHandlerContext context, TlsRejection reason) {
        if (!hasEnded) {
            hasEnded = true;
            context.fireUserEventTriggered(
                    new SslHandshakeCompletionEvent(new HandshakeFailures.HelloRejectedException(reason)));
        }
    }

    private void startTimer(ChannelHandlerContext context, Runnable task, long delayMillis) {
        cancelTimer();
        timer = context.executor().schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(/* mayInterruptIfRunning= */ false);
        }
    }
}
