package io.headgate.delivery.send;

import io.headgate.configuration.delivery.SubscriptionConfig.Target;
import io.headgate.configuration.model.DeliveryConfig;
import io.headgate.delivery.model.AttemptResult;
import io.headgate.delivery.model.Event;
import io.headgate.delivery.model.EventId;
import io.headgate.delivery.model.ResolvedSubscription;
import io.headgate.delivery.model.SubscriberClient;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.exchange.OutboundRequest;
import io.headgate.proxy.io.FileDescriptorGuard;
import io.headgate.proxy.resolve.HostNameResolver;
import io.headgate.proxy.resolve.LookupResult;
import java.net.InetAddress;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Sends events over HTTP to pools and URLs. Thread-safe. The constructor, {@link #reconfigure} and {@link #close} may
 * block, and are not for event loops. No thread starts before the first attempt at a URL.
 */
public final class HttpSubscriberClient implements SubscriberClient {
    private final Proxy proxy;
    private final ConnectionRules rules;
    private final UrlSender urls;

    /**
     * @param proxy sends the requests to pools; to be closed after this client
     * @param fleetAddresses those that URLs must not lead to, besides the addresses of this machine's interfaces
     */
    public HttpSubscriberClient(Proxy proxy, DeliveryConfig config, Set<InetAddress> fleetAddresses) {
        this(
                proxy,
                new ConnectionRules(config, fleetAddresses),
                HostNameResolver.ofMachine()::findIndependently,
                Math.min(SendLimits.MAX_CONNECTIONS, FileDescriptorGuard.allowed() / 2));
    }

    HttpSubscriberClient(
            Proxy proxy, ConnectionRules rules, Function<String, LookupResult> resolver, int maxConnections) {
        this.proxy = proxy;
        this.rules = rules;
        urls = new UrlSender(proxy.transport(), rules, resolver, maxConnections);
    }

    /**
     * Applies new settings to all later attempts, and closes the connections that they do not allow. If the CAs cannot
     * be read, attempts over TLS fail with that reason until they can.
     */
    public void reconfigure(DeliveryConfig config, Set<InetAddress> fleetAddresses) {
        rules.update(config, fleetAddresses);
        urls.enforceRules();
    }

    /** Returns the current address policy. */
    public AddressPolicy policy() {
        return rules.policy();
    }

    @Override
    public CompletableFuture<AttemptResult> send(
            long subscriptionId, ResolvedSubscription subscription, EventId id, Event event) {
        long timeoutNanos = subscription.config().timeout().toNanos();
        var request = WebhookRequest.of(id, event, subscription.secrets(), System.currentTimeMillis());
        var collector = new ResponseCollector();
        switch (subscription.config().target()) {
            case Target.Url(var url) -> urls.send(subscriptionId, url, request, timeoutNanos, collector);
            case Target.Pool(var pool, var path) -> {
                String key = event.key().isEmpty() ? id.toString() : event.key();
                long deadlineNanos = System.nanoTime() + timeoutNanos;
                proxy.send(new OutboundRequest(
                        pool, path, request.headers(), request.body().buffer(), key, deadlineNanos, collector));
            }
        }
        return collector.result();
    }

    @Override
    public void release(long subscriptionId) {
        urls.release(subscriptionId);
    }

    @Override
    public void close() {
        urls.close();
    }
}
