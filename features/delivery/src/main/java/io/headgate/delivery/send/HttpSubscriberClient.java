package io.headgate.delivery.send;

import io.headgate.configuration.delivery.SubscriberAuth;
import io.headgate.configuration.delivery.SubscriptionConfig.Target;
import io.headgate.configuration.model.DeliveryConfig;
import io.headgate.delivery.model.AttemptResult;
import io.headgate.delivery.model.Event;
import io.headgate.delivery.model.EventId;
import io.headgate.delivery.model.ResolvedSubscription;
import io.headgate.delivery.model.SubscriberClient;
import io.headgate.delivery.send.TokenExchange.Outcome;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.exchange.OutboundRequest;
import io.headgate.proxy.io.FileDescriptorGuard;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.resolve.HostNameResolver;
import io.headgate.proxy.resolve.LookupResult;
import io.headgate.proxy.trace.TracePlan;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Sends events over HTTP to pools and URLs. Thread-safe. The constructor, {@link #reconfigure} and {@link #close} may
 * block, and are not for event loops. No thread starts before the first attempt at a URL.
 */
public final class HttpSubscriberClient implements SubscriberClient {
    private final Proxy proxy;
    private final ConnectionRules rules;
    private final UrlSender urls;

    /** By subscription. */
    private final Map<Long, ClientTokens> tokens = new ConcurrentHashMap<>();

    private record ClientTokens(SubscriberAuth.OAuth2 client, TokenCache cache) {}

    private record Attempt(long subscriptionId, ResolvedSubscription subscription, EventId id, Event event) {}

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
        var attempt = new Attempt(subscriptionId, subscription, id, event);
        long timeoutNanos = subscription.config().timeout().toNanos();
        return switch (subscription.config().auth()) {
            case null -> post(attempt, CredentialHeader.NONE, timeoutNanos);
            case SubscriberAuth.Header header -> post(attempt, CredentialHeader.of(header), timeoutNanos);
            case SubscriberAuth.BasicApiKey(var key) ->
                post(attempt, CredentialHeader.basic(key, /* password= */ ""), timeoutNanos);
            case SubscriberAuth.Basic basic ->
                post(attempt, CredentialHeader.basic(basic.user(), basic.secret()), timeoutNanos);
            case SubscriberAuth.OAuth2 client -> postWithToken(attempt, client, timeoutNanos);
        };
    }

    private CompletableFuture<AttemptResult> post(Attempt attempt, CredentialHeader credential, long timeoutNanos) {
        Event event = attempt.event();
        var request = WebhookRequest.of(
                        attempt.id(), event, attempt.subscription().secrets(), System.currentTimeMillis())
                .with(credential);
        TracePlan tracing = proxy.tracePlan();
        DeliverySpan span = tracing == null ? null : DeliverySpan.start(tracing, event);
        if (span != null) {
            request = span.propagate(request);
        }
        var collector = new ResponseCollector();
        switch (attempt.subscription().config().target()) {
            case Target.Url(var url) -> urls.send(attempt.subscriptionId(), url, request, timeoutNanos, collector);
            case Target.Pool(var pool, var path) -> {
                String key = event.key().isEmpty() ? attempt.id().toString() : event.key();
                long deadlineNanos = System.nanoTime() + timeoutNanos;
                proxy.send(new OutboundRequest(
                        pool, path, request.headers(), request.body().buffer(), key, deadlineNanos, collector));
            }
        }
        return collector.result().thenApply(received -> {
            AttemptResult result = credential.mask(received);
            if (span != null) {
                span.end(attempt.subscription().config(), attempt.id(), result);
            }
            return result;
        });
    }

    private CompletableFuture<AttemptResult> postWithToken(
            Attempt attempt, SubscriberAuth.OAuth2 client, long timeoutNanos) {
        long startNanos = System.nanoTime();
        TokenCache cache = tokens.compute(
                        attempt.subscriptionId(),
                        (_, known) -> known != null && known.client().equals(client)
                                ? known
                                : new ClientTokens(client, new TokenCache()))
                .cache();
        return cache.get(startNanos, () -> requestToken(attempt.subscriptionId(), client, timeoutNanos))
                .thenCompose(outcome -> switch (outcome) {
                    case Outcome.Failed(var result) -> CompletableFuture.completedFuture(result);
                    case Outcome.Granted(var token) ->
                        postOnce(attempt, cache, token, timeoutNanos - (System.nanoTime() - startNanos));
                });
    }

    /** Has the event put back if the token is discarded, so that its next request counts against the rate. */
    private CompletableFuture<AttemptResult> postOnce(
            Attempt attempt, TokenCache cache, AccessToken token, long leftNanos) {
        if (leftNanos <= 0) {
            return CompletableFuture.completedFuture(AttemptResult.NOT_SENT);
        }
        return post(attempt, CredentialHeader.bearer(token), leftNanos)
                .thenApply(result ->
                        cache.replaces(token, result.status(), System.nanoTime()) ? AttemptResult.NOT_SENT : result);
    }

    /** Parsing the response, and signing for the attempts that have waited, is no work for the event loop. */
    private CompletableFuture<Outcome> requestToken(
            long subscriptionId, SubscriberAuth.OAuth2 client, long timeoutNanos) {
        long startNanos = System.nanoTime();
        var body = new ByteSink(0);
        var collector = new ResponseCollector(body);
        urls.send(
                tokenAccount(subscriptionId),
                client.tokenUrl(),
                TokenExchange.request(client),
                timeoutNanos,
                collector);
        return collector
                .result()
                .thenApplyAsync(
                        response -> TokenExchange.read(
                                client, response, Arrays.copyOf(body.bytes(), body.length()), startNanos),
                        Thread::startVirtualThread);
    }

    /** Returns the id under which token requests have their connections. No subscription's id is negative. */
    private static long tokenAccount(long subscriptionId) {
        return ~subscriptionId;
    }

    @Override
    public void release(long subscriptionId) {
        urls.release(subscriptionId);
        if (tokens.remove(subscriptionId) != null) {
            urls.release(tokenAccount(subscriptionId));
        }
    }

    @Override
    public void close() {
        urls.close();
    }
}
