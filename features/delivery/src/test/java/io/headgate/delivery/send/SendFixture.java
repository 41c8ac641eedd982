package io.headgate.delivery.send;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.headgate.configuration.delivery.EventFilterConfig;
import io.headgate.configuration.delivery.PaceConfig;
import io.headgate.configuration.delivery.SubscriberAuth;
import io.headgate.configuration.delivery.SubscriptionConfig;
import io.headgate.configuration.delivery.SubscriptionConfig.Target;
import io.headgate.configuration.model.CidrBlock;
import io.headgate.configuration.model.DeliveryConfig;
import io.headgate.delivery.model.AttemptResult;
import io.headgate.delivery.model.Event;
import io.headgate.delivery.model.EventId;
import io.headgate.delivery.model.ResolvedSubscription;
import io.headgate.delivery.model.SigningSecret;
import io.headgate.events.EventPosition;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.resolve.LookupResult;
import io.headgate.store.Bytes;
import io.headgate.testkit.Await;
import io.headgate.testkit.TestWorkers;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A client that may connect to loopback, and that resolves only the names which a test defines. */
final class SendFixture implements AutoCloseable {
    static final EventId ID = new EventId(3, new EventPosition(0, 1207), 1_800_000_000_000L);
    static final int MAX_CONNECTIONS = 64;

    final Proxy proxy = new Proxy(TestWorkers.orElse(1), IoTransport.AUTO, _ -> {});
    final Map<String, CompletableFuture<LookupResult>> names = new ConcurrentHashMap<>();
    final HttpSubscriberClient client = new HttpSubscriberClient(
            proxy, new ConnectionRules(config(null, "127.0.0.0/8"), Set.of()), this::find, MAX_CONNECTIONS);

    // For the next attempts.
    Event event = new Event("", "", "", "", List.of(), Bytes.of("{}"));
    List<SigningSecret> secrets = List.of();
    Duration timeout = Duration.ofMinutes(5);

    @Nullable
    SubscriberAuth auth;

    static DeliveryConfig config(@Nullable Path trust, String... allowedNetworks) {
        return new DeliveryConfig(DeliveryConfig.DEFAULT.quotaBytes(), networks(allowedNetworks), trust);
    }

    static List<CidrBlock> networks(String... networks) {
        return Stream.of(networks)
                .map(network -> network.split("/", 2))
                .map(parts -> new CidrBlock(InetAddress.ofLiteral(parts[0]), Integer.parseInt(parts[1])))
                .toList();
    }

    void resolves(String name, String... loopbackAddresses) {
        List<InetAddress> all =
                Stream.of(loopbackAddresses).map(InetAddress::ofLiteral).toList();
        List<InetAddress> four =
                all.stream().filter(Inet4Address.class::isInstance).toList();
        List<InetAddress> six =
                all.stream().filter(address -> !four.contains(address)).toList();
        names.computeIfAbsent(name, _ -> new CompletableFuture<>())
                .complete(new LookupResult(four, six, Duration.ofMinutes(1), /* problem= */ null));
    }

    private LookupResult find(String name) {
        CompletableFuture<LookupResult> known = names.get(name);
        return known == null ? LookupResult.notFound("not found by the name server 127.0.0.53") : known.join();
    }

    AttemptResult send(String url) throws Exception {
        return await(start(/* subscriptionId= */ 1, url));
    }

    CompletableFuture<AttemptResult> start(long subscriptionId, String url) {
        return start(subscriptionId, new Target.Url(URI.create(url)));
    }

    CompletableFuture<AttemptResult> start(long subscriptionId, Target target) {
        var config = new SubscriptionConfig(
                "billing",
                "orders",
                target,
                EventFilterConfig.ALL,
                /* ratePerSecond= */ 100,
                /* burst= */ 100,
                /* concurrency= */ 100,
                /* senders= */ 1,
                /* isOrdered= */ false,
                timeout,
                /* retryDelays= */ List.of(),
                /* maxAge= */ Duration.ofDays(1),
                PaceConfig.DEFAULT,
                /* secretFiles= */ List.of(),
                auth);
        return client.send(subscriptionId, new ResolvedSubscription(config, secrets), ID, event);
    }

    static AttemptResult await(CompletableFuture<AttemptResult> result) throws Exception {
        return result.get(Await.LIMIT.toSeconds(), SECONDS);
    }

    @Override
    public void close() {
        names.values().forEach(lookup -> lookup.cancel(/* mayInterruptIfRunning= */ false));
        client.close();
        proxy.close();
    }
}
