package io.headgate.delivery.send;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.headgate.base.ErrorText;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.resolve.LookupResult;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The event loop that sends to URLs, with its attempts and connections. Its thread starts with the first attempt. Any
 * thread may call {@link #send}, {@link #release}, {@link #enforceRules} and {@link #close}; the rest is confined to
 * the loop.
 */
final class UrlSender implements AutoCloseable {
    private static final String STOPPED = "this node is stopping";

    /** The longest time for which a new address of this machine, or a changed CA file, goes unnoticed. */
    private static final int REFRESH_SECONDS = 10;

    private static final int SHUTDOWN_SECONDS = 10;
    private static final Executor THREADS =
            task -> Thread.ofVirtual().name("headgate-webhook-task").start(task);

    final EventLoop loop;
    final NameCache names;
    final ConnectionRules rules;

    private final EventLoopGroup group;
    private final IoTransport transport;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final int maxConnections;
    private final ConnectionQuota<UrlAttempt> quota;
    private final Map<Long, UrlSubscriber> subscribers = new HashMap<>();
    private final Set<UrlAttempt> attempts = new LinkedHashSet<>();
    private final Set<SubscriberConnection> connections = new LinkedHashSet<>();

    /** The one that has been idle longest is first. */
    private final SequencedSet<SubscriberConnection> idle = new LinkedHashSet<>();

    private boolean isClosed;

    UrlSender(
            IoTransport transport, ConnectionRules rules, Function<String, LookupResult> resolver, int maxConnections) {
        this.transport = transport;
        this.rules = rules;
        this.maxConnections = maxConnections;
        synchronized (IoTransport.INIT_LOCK) {
            group = new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("headgate-webhooks"), transport.ioHandlerFactory());
        }
        loop = group.next();
        names = new NameCache(loop, THREADS, resolver);
        quota = new ConnectionQuota<>(maxConnections);
    }

    void send(long subscriptionId, URI url, WebhookRequest request, long timeoutNanos, ResponseCollector collector) {
        if (!isStarted.get() && !isStarted.getAndSet(true)) {
            execute(this::startTimers);
        }
        if (!execute(() -> add(subscriptionId, url, request, timeoutNanos, collector))) {
            collector.onFailure(STOPPED);
        }
    }

    void release(long subscriptionId) {
        execute(() -> {
            UrlSubscriber subscriber = subscribers.remove(subscriptionId);
            if (subscriber != null) {
                subscriber.release();
            }
        });
    }

    /** Closes the connections that the current rules do not allow. */
    void enforceRules() {
        execute(() -> List.copyOf(connections).forEach(connection -> connection.enforce(rules)));
    }

    /** Fails the attempts in flight, and waits for the event loop to end. */
    @Override
    public void close() {
        isStarted.set(true);
        execute(() -> {
            isClosed = true;
            List.copyOf(attempts).forEach(attempt -> attempt.abort(STOPPED));
            List.copyOf(connections).forEach(SubscriberConnection::close);
        });
        group.shutdownGracefully(0, SHUTDOWN_SECONDS, SECONDS).awaitUninterruptibly(SHUTDOWN_SECONDS, SECONDS);
    }

    /** Runs a task on the loop, or returns false if that has not started or has ended. */
    private boolean execute(Runnable task) {
        if (!isStarted.get()) {
            return false;
        }
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    private void startTimers() {
        var _ = loop.scheduleWithFixedDelay(this::closeExpired, 1, 1, SECONDS);
        var _ = loop.scheduleWithFixedDelay(() -> THREADS.execute(this::refreshRules), 0, REFRESH_SECONDS, SECONDS);
    }

    private void refreshRules() {
        if (rules.refresh()) {
            enforceRules();
        }
    }

    private void closeExpired() {
        long nowNanos = System.nanoTime();
        while (!idle.isEmpty() && idle.getFirst().idleNanos(nowNanos) >= SendLimits.MAX_IDLE_NANOS) {
            idle.getFirst().close();
        }
    }

    private void add(
            long subscriptionId, URI url, WebhookRequest request, long timeoutNanos, ResponseCollector collector) {
        if (isClosed) {
            collector.onFailure(STOPPED);
            return;
        }
        UrlSubscriber subscriber;
        try {
            subscriber = subscriber(subscriptionId, url);
        } catch (IllegalArgumentException e) {
            collector.onFailure(String.valueOf(e.getMessage()));
            return;
        }
        var attempt = new UrlAttempt(this, subscriber, request, timeoutNanos, collector);
        attempts.add(attempt);
        quota.add(subscriptionId, attempt).forEach(UrlAttempt::start);
        attempt.limitWait();
    }

    private UrlSubscriber subscriber(long subscriptionId, URI url) {
        UrlSubscriber known = subscribers.get(subscriptionId);
        if (known != null && known.uri.equals(url)) {
            return known;
        }
        if (known != null) {
            known.release();
        }
        var created = new UrlSubscriber(subscriptionId, url);
        subscribers.put(subscriptionId, created);
        return created;
    }

    void ended(UrlAttempt attempt, boolean wasQuick) {
        attempts.remove(attempt);
        // As tasks, because a long queue of attempts that fail at once would overflow the stack.
        quota.remove(attempt.subscriber.subscriptionId, attempt, wasQuick).forEach(next -> execute(next::start));
    }

    /**
     * Creates an unconnected socket for an address. Every connection starts here, so none escapes the address policy.
     *
     * @throws IOException if the address is forbidden, or this node lacks the CAs or a file descriptor
     */
    SubscriberConnection open(UrlSubscriber subscriber, InetAddress address) throws IOException {
        if (!rules.policy().allows(address)) {
            throw new IOException(AddressPolicy.forbidden(subscriber.url));
        }
        SubscriberTls tls = subscriber.url.isTls() ? rules.tls() : null;
        if (tls instanceof SubscriberTls.Unavailable(var reason)) {
            throw new IOException(reason);
        }
        if (connections.size() >= maxConnections && !idle.isEmpty()) {
            idle.getFirst().close();
        }
        Channel channel = newChannel();
        if (tls instanceof SubscriberTls.Loaded loaded) {
            channel.pipeline().addLast(loaded.newHandler(channel.alloc(), subscriber.url, THREADS));
        }
        var connection = new SubscriberConnection(this, subscriber, channel, address, tls);
        channel.pipeline().addLast(connection);
        connections.add(connection);
        return connection;
    }

    private Channel newChannel() throws IOException {
        // On the loop itself, registration completes at once.
        ChannelFuture registered = new Bootstrap()
                .group(loop)
                .channel(transport.socketChannel())
                .option(ChannelOption.TCP_NODELAY, true)
                // A subscriber may respond and close before it has read the whole request.
                .option(ChannelOption.AUTO_CLOSE, false)
                .handler(new ChannelInboundHandlerAdapter())
                .register();
        if (!registered.isSuccess()) {
            throw new IOException("cannot open a socket: " + ErrorText.of(registered.cause()));
        }
        return registered.channel();
    }

    @Nullable
    SubscriberConnection takeIdle(UrlSubscriber subscriber, long nowNanos) {
        SubscriberConnection connection = subscriber.reusable(nowNanos);
        if (connection != null) {
            removeIdle(connection);
        }
        return connection;
    }

    /** Keeps a connection for reuse, or returns false if it is not needed. */
    boolean keepIdle(SubscriberConnection connection) {
        return connection.subscriber.addIdle(connection) && idle.add(connection);
    }

    /** Drops a connection that is being closed. */
    void forget(SubscriberConnection connection) {
        connections.remove(connection);
        removeIdle(connection);
    }

    private void removeIdle(SubscriberConnection connection) {
        idle.remove(connection);
        connection.subscriber.removeIdle(connection);
    }
}
