package io.headgate.proxy.testing;

import io.headgate.balance.AllDownPolicy;
import io.headgate.balance.BalancerConfig;
import io.headgate.balance.BalancerPlan;
import io.headgate.balance.BalancingPolicy;
import io.headgate.balance.EjectionPolicy;
import io.headgate.balance.EndpointLimits;
import io.headgate.balance.EndpointSpec;
import io.headgate.balance.NewWorkPolicy;
import io.headgate.http.HeadLimits;
import io.headgate.http.HostTable;
import io.headgate.http.PathMatch;
import io.headgate.http.RouteMatch;
import io.headgate.http.RouteTable;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.message.CidrSet;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.route.VirtualHost;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.tls.ServerTls;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.UpstreamTls;
import io.headgate.testkit.TestWorkers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A Headgate in this process, with one listener and one pool; each setting has a default until {@link
 * #serve}.
 */
public final class Http2ProxyFixture implements AutoCloseable {
    /** All since the beginning. */
    public final List<ProxyEvent> events = new CopyOnWriteArrayList<>();

    private final Proxy proxy = new Proxy(TestWorkers.orElse(1), IoTransport.AUTO, events::add);

    public Pool.Protocol protocol = Pool.Protocol.HTTP2;

    public @Nullable ServerTls serverTls;

    public @Nullable UpstreamTls clientTls;

    public Pool.@Nullable HealthCheck health;
    public int streams = 100;
    HeadLimits headLimits = HeadLimits.DEFAULT;
    public HttpListener.Timeouts timeouts = HttpListener.Timeouts.DEFAULT;
    public Pool.Timeouts poolTimeouts = Pool.Timeouts.DEFAULT;
    public Route.RetryPolicy retries = Route.RetryPolicy.DEFAULT;
    public int maxConnections = 100;

    public @Nullable HttpFilter filter;

    /** Serves one route, for everything, to these endpoints. */
    public void serve(InetSocketAddress... addresses) throws IOException {
        proxy.swap(snapshot(pool(addresses)));
    }

    /** The pool of these endpoints. */
    @SuppressWarnings("NullAway") // it does not see @Nullable on a nested type that it reads from a class file
    public Pool pool(InetSocketAddress... addresses) {
        List<EndpointSpec> specs = new ArrayList<>();
        List<Pool.Endpoint> endpoints = new ArrayList<>();
        for (InetSocketAddress address : addresses) {
            String id = "127.0.0.1:" + address.getPort();
            specs.add(new EndpointSpec(id, "", 1, NewWorkPolicy.ALWAYS));
            endpoints.add(new Pool.Endpoint(id, "", address));
        }
        BalancerConfig balancer = new BalancerConfig(
                new BalancingPolicy.RoundRobin(),
                "",
                50,
                AllDownPolicy.USE_ALL,
                new EjectionPolicy(1000, Duration.ofSeconds(30), 50),
                Duration.ZERO,
                new EndpointLimits(maxConnections, 10_000, 10_000),
                140,
                health != null);
        return new Pool(
                "pool",
                BalancerPlan.compile(balancer, specs),
                endpoints,
                Pool.HashKey.Source.WHOLE,
                protocol,
                clientTls,
                null,
                null,
                health,
                poolTimeouts,
                new Pool.RetryBudgetPolicy(100, 1000));
    }

    @SuppressWarnings("NullAway") // as above
    private ProxySnapshot snapshot(Pool pool) {
        Route route = new Route(
                "*",
                "all",
                new RouteAction.ToPool(pool.name()),
                0,
                null,
                HeaderEdits.NONE,
                HeaderEdits.NONE,
                null,
                null,
                retries);
        RouteMatch everything = new RouteMatch(new PathMatch.Prefix("/"), Set.of(), List.of(), List.of());
        VirtualHost host = new VirtualHost(
                "*",
                RouteTable.of(
                        List.of(Map.entry(everything, filter == null ? route : route.withFilters(List.of(filter))))));
        HttpListener listener = new HttpListener(
                "web",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                serverTls,
                headLimits,
                1000,
                streams,
                timeouts,
                CidrSet.NONE,
                /* proxyProtocol= */ false,
                null,
                HostTable.of(Map.of("*", host)));
        return new ProxySnapshot(1, List.of(listener), List.of(pool));
    }

    public InetSocketAddress address() {
        return proxy.localAddress("web");
    }

    public RawHttp2Connection connect(int... settings) throws IOException {
        return RawHttp2Connection.client(address(), settings);
    }

    public Proxy proxy() {
        return proxy;
    }

    public ListenerStats listenerStats() {
        return proxy.stats().listener("web");
    }

    public EndpointStats endpointStats(InetSocketAddress endpoint) {
        return proxy.stats().endpoint("pool", "127.0.0.1:" + endpoint.getPort());
    }

    @Override
    public void close() {
        proxy.close();
    }
}
