package io.headgate.delivery.send;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.headgate.base.ErrorText;
import io.headgate.proxy.resolve.LookupResult;
import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a URL. Its timeout begins when the quota admits it, because the wait for that is not the subscriber's
 * doing. Confined to one event loop.
 */
final class UrlAttempt {
    /** An attempt that takes longer marks its subscription as slow for the {@link ConnectionQuota}. */
    private static final long QUICK_NANOS = SECONDS.toNanos(1);

    private enum Phase {
        QUEUED,
        RESOLVING,
        CONNECTING,
        SENT,
        ENDED
    }

    final UrlSubscriber subscriber;
    final ResponseCollector collector;

    private final UrlSender sender;
    private final WebhookRequest request;
    private final long timeoutNanos;
    private Phase phase = Phase.QUEUED;
    private long startNanos;
    private @Nullable Future<?> timer;
    private @Nullable SubscriberConnection connection;

    UrlAttempt(
            UrlSender sender,
            UrlSubscriber subscriber,
            WebhookRequest request,
            long timeoutNanos,
            ResponseCollector collector) {
        this.sender = sender;
        this.subscriber = subscriber;
        this.request = request;
        this.timeoutNanos = timeoutNanos;
        this.collector = collector;
    }

    /** Makes an attempt that the quota has not admitted end unsent after its timeout. */
    void limitWait() {
        if (phase == Phase.QUEUED) {
            startTimer();
        }
    }

    private void startTimer() {
        cancelTimer();
        startNanos = System.nanoTime();
        timer = sender.loop.schedule(this::expire, timeoutNanos, NANOSECONDS);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(/* mayInterruptIfRunning= */ false);
        }
    }

    /** Continues when the quota has admitted the attempt. */
    void start() {
        if (phase == Phase.ENDED) {
            return;
        }
        startTimer();
        SubscriberConnection idle = sender.takeIdle(subscriber, startNanos);
        InetAddress literal = subscriber.url.address();
        if (idle != null) {
            sendOn(idle);
        } else if (literal != null) {
            connectToAllowed(List.of(literal));
        } else {
            phase = Phase.RESOLVING;
            var _ = sender.names.find(subscriber.url.host()).thenAccept(this::resolved);
        }
    }

    private void resolved(LookupResult result) {
        if (phase == Phase.ENDED) {
            return;
        }
        if (!result.addresses().isEmpty()) {
            connectToAllowed(result.addresses());
            return;
        }
        // The resolver's own message names the internal name servers and search domains.
        boolean isDefinite = result.ipv4() != null && result.ipv6() != null;
        fail("cannot resolve " + subscriber.url.host() + (isDefinite ? ": no such host" : ": the lookup failed"));
    }

    private void connectToAllowed(List<InetAddress> addresses) {
        phase = Phase.CONNECTING;
        AddressPolicy policy = sender.rules.policy();
        List<InetAddress> allowed = addresses.stream().filter(policy::allows).toList();
        connect(subscriber.order(allowed), AddressPolicy.forbidden(subscriber.url));
    }

    /** Connects to the first of the addresses that accepts, or fails with the last reason if there is none. */
    private void connect(List<InetAddress> addresses, String lastReason) {
        if (addresses.isEmpty()) {
            fail(lastReason);
            return;
        }
        InetAddress address = addresses.getFirst();
        List<InetAddress> others = addresses.subList(1, addresses.size());
        long leftNanos = timeoutNanos - (System.nanoTime() - startNanos);
        long connectNanos = others.isEmpty() ? leftNanos : Math.min(leftNanos / 2, SendLimits.NEXT_ADDRESS_NANOS);
        try {
            SubscriberConnection opened = sender.open(subscriber, address);
            connection = opened;
            ChannelFuture connected = opened.connect(connectNanos);
            connected.addListener(_ -> {
                if (phase == Phase.ENDED) {
                    return;
                }
                if (connected.isSuccess()) {
                    subscriber.connectedTo(address);
                    sendOn(opened);
                } else {
                    opened.close();
                    connect(others, "cannot connect: " + ErrorText.of(connected.cause()));
                }
            });
        } catch (IOException e) {
            connect(others, ErrorText.of(e));
        }
    }

    private void sendOn(SubscriberConnection ready) {
        phase = Phase.SENT;
        connection = ready;
        ready.send(this, request);
    }

    private void expire() {
        boolean isHandshaking = connection != null && connection.isHandshaking();
        switch (phase) {
            case QUEUED -> {
                collector.onNotSent();
                end();
            }
            case RESOLVING -> abort("timed out resolving " + subscriber.url.host());
            case CONNECTING -> abort("timed out connecting");
            case SENT, ENDED ->
                abort(isHandshaking ? "timed out in the TLS handshake" : "timed out waiting for the response");
        }
    }

    /** Closes the attempt's connection, and fails it. */
    void abort(String reason) {
        SubscriberConnection used = connection;
        fail(reason);
        if (used != null) {
            used.close();
        }
    }

    void fail(String reason) {
        collector.onFailure(reason);
        end();
    }

    /** Ends an attempt whose collector has its result, and that no longer uses a connection. */
    void end() {
        if (phase == Phase.ENDED) {
            return;
        }
        phase = Phase.ENDED;
        connection = null;
        cancelTimer();
        sender.ended(this, /* wasQuick= */ System.nanoTime() - startNanos < Math.min(QUICK_NANOS, timeoutNanos));
    }
}
