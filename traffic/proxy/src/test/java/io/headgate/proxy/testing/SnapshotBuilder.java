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
import io.headgate.preamble.ProxyProtocolHeader;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.message.CidrSet;
import io.headgate.proxy.message.ForwardingTrust;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.ProxyHeaderPolicy;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.route.RouteTracing;
import io.headgate.proxy.route.VirtualHost;
import io.headgate.proxy.tls.HostTls;
import io.headgate.proxy.tls.ServerTls;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.UpstreamTls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds a configuration with one listener {@code web}, one catch-all route and one pool {@code pool}; a test overrides
 * the settings that it needs. Not thread-safe; may be changed and built again.
 */
public final class SnapshotBuilder {
    public static final String LISTENER = "web";
    public static final String QUIC_LISTENER = LISTENER + "/quic";
    public static final String POOL = "pool";

    private final List<EndpointSpec> specs = new ArrayList<>();
    private final List<Pool.Endpoint> endpoints = new ArrayList<>();
    private String poolName = POOL;
    private BalancingPolicy policy = new BalancingPolicy.RoundRobin();
    private @Nullable EjectionPolicy ejection;
    private EndpointLimits endpointLimits = EndpointLimits.UNLIMITED;
    private Pool.HashKey hashKey = Pool.HashKey.Source.WHOLE;
    private Pool.Protocol protocol = Pool.Protocol.HTTP1;
    private @Nullable UpstreamTls clientTls;
    private ProxyProtocolHeader.@Nullable Version proxyHeader;
    private Pool.@Nullable Persistence persistence;
    private Pool.@Nullable HealthCheck health;
    private Pool.Timeouts poolTimeouts = Pool.Timeouts.DEFAULT;
    private Pool.RetryBudgetPolicy retryBudget = new Pool.RetryBudgetPolicy(20, 10);

    private @Nullable RouteAction action;
    private List<HttpFilter> filters = List.of();
    private @Nullable Duration timeout;
    private @Nullable Duration perTryTimeout;
    private HeaderEdits requestEdits = HeaderEdits.NONE;
    private HeaderEdits responseEdits = HeaderEdits.NONE;
    private Route.RetryPolicy retries = Route.RetryPolicy.DEFAULT;

    private InetSocketAddress bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private @Nullable ServerTls serverTls;
    private HeadLimits headLimits = HeadLimits.DEFAULT;
    private int maxConnections = 1000;
    private int http3Streams;
    private HttpListener.Timeouts listenerTimeouts = HttpListener.Timeouts.DEFAULT;
    private CidrSet trusted = CidrSet.NONE;
    private boolean proxyProtocol;
    private boolean dropsUnderscores;
    private @Nullable RouteTracing tracing;
    private boolean buffersByDefault;
    private Map<Integer, RouteAction.Respond> errorPages = Map.of();
    private RouteAction.@Nullable Redirect redirect;
    private final Map<String, HostTls> hostTls = new HashMap<>(Map.of("*", HostTls.NONE));
    private final List<Special> specials = new ArrayList<>();

    /** A route of its own for some paths; without an action it leads to the pool. */
    private record Special(PathMatch path, @Nullable RouteAction action, Route.@Nullable Rewrite rewrite) {}

    public static SnapshotBuilder to(ScriptedEndpoint... endpoints) {
        SnapshotBuilder builder = new SnapshotBuilder();
        for (ScriptedEndpoint endpoint : endpoints) {
            builder.endpoint(endpoint.address(), /* draining= */ false);
        }
        return builder;
    }

    static NewWorkPolicy newWork(boolean draining) {
        return draining ? NewWorkPolicy.NEVER : NewWorkPolicy.ALWAYS;
    }

    public SnapshotBuilder endpoint(InetSocketAddress address, boolean draining) {
        String id = idOf(address);
        specs.add(new EndpointSpec(id, "", 1, newWork(draining)));
        endpoints.add(new Pool.Endpoint(id, "", address));
        return this;
    }

    public static String idOf(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }

    /** Names the pool otherwise: to the proxy it is another pool. */
    public SnapshotBuilder pool(String changed) {
        poolName = changed;
        return this;
    }

    public SnapshotBuilder policy(BalancingPolicy changed) {
        policy = changed;
        return this;
    }

    public SnapshotBuilder ejection(EjectionPolicy changed) {
        ejection = changed;
        return this;
    }

    public SnapshotBuilder endpointLimits(EndpointLimits changed) {
        endpointLimits = changed;
        return this;
    }

    SnapshotBuilder hashKey(Pool.HashKey changed) {
        hashKey = changed;
        return this;
    }

    public SnapshotBuilder protocol(Pool.Protocol changed) {
        protocol = changed;
        return this;
    }

    public SnapshotBuilder tlsToEndpoints(UpstreamTls changed) {
        clientTls = changed;
        return this;
    }

    SnapshotBuilder proxyHeader(ProxyProtocolHeader.Version changed) {
        proxyHeader = changed;
        return this;
    }

    public SnapshotBuilder persistence(Pool.Persistence changed) {
        persistence = changed;
        return this;
    }

    public SnapshotBuilder health(Pool.HealthCheck changed) {
        health = changed;
        return this;
    }

    public SnapshotBuilder poolTimeouts(Pool.Timeouts changed) {
        poolTimeouts = changed;
        return this;
    }

    public SnapshotBuilder retryBudget(int percent, int minPerSecond) {
        retryBudget = new Pool.RetryBudgetPolicy(percent, minPerSecond);
        return this;
    }

    public SnapshotBuilder action(RouteAction changed) {
        action = changed;
        return this;
    }

    /** Decides about what goes to the pool. */
    public SnapshotBuilder filters(HttpFilter... changed) {
        filters = List.of(changed);
        return this;
    }

    public SnapshotBuilder timeout(Duration changed) {
        timeout = changed;
        return this;
    }

    public SnapshotBuilder perTryTimeout(Duration changed) {
        perTryTimeout = changed;
        return this;
    }

    public SnapshotBuilder edits(HeaderEdits ofRequests, HeaderEdits ofResponses) {
        requestEdits = ofRequests;
        responseEdits = ofResponses;
        return this;
    }

    public SnapshotBuilder retries(Route.RetryPolicy changed) {
        retries = changed;
        return this;
    }

    public SnapshotBuilder bind(InetSocketAddress changed) {
        bind = changed;
        return this;
    }

    public SnapshotBuilder tls(ServerTls changed) {
        serverTls = changed;
        return this;
    }

    /** Also serves HTTP/3, at the address of {@link #QUIC_LISTENER}. Needs {@link #tls} and the epoll transport. */
    public SnapshotBuilder http3(int streams) {
        http3Streams = streams;
        return this;
    }

    /** Adds a host with the same routes, or changes the TLS settings of one. The default host is {@code *}. */
    public SnapshotBuilder host(String name, HostTls tls) {
        hostTls.put(name, tls);
        return this;
    }

    public SnapshotBuilder headLimits(HeadLimits changed) {
        headLimits = changed;
        return this;
    }

    public SnapshotBuilder maxConnections(int changed) {
        maxConnections = changed;
        return this;
    }

    public SnapshotBuilder listenerTimeouts(Duration head, Duration idle, Duration body) {
        listenerTimeouts = new HttpListener.Timeouts(head, idle, body);
        return this;
    }

    public SnapshotBuilder trusted(String... networks) {
        trusted = CidrSet.of(List.of(networks));
        return this;
    }

    /** Trusted peers begin with a PROXY header. */
    SnapshotBuilder proxyProtocol() {
        proxyProtocol = true;
        return this;
    }

    public SnapshotBuilder redirect(RouteAction.Redirect changed) {
        redirect = changed;
        return this;
    }

    /** Answers 403 to what matches. */
    public SnapshotBuilder refuse(PathMatch path) {
        specials.add(new Special(path, new RouteAction.Respond(403, "text/plain", new byte[0]), null));
        return this;
    }

    /** Endpoints get another prefix than clients ask for. */
    public SnapshotBuilder replace(String prefix, String by) {
        specials.add(new Special(new PathMatch.Prefix(prefix), null, Route.rewrite(null, by, null)));
        return this;
    }

    @SuppressWarnings("NullAway") // it does not see @Nullable on a nested type that it reads from a class file
    public ProxySnapshot build() {
        BalancerConfig config = new BalancerConfig(
                policy,
                /* ownSite= */ "",
                /* panicPercent= */ 50,
                AllDownPolicy.USE_ALL,
                ejection,
                Duration.ZERO,
                endpointLimits,
                /* spillOverPercent= */ 140,
                /* healthChecked= */ health != null);
        Pool pool = new Pool(
                poolName,
                BalancerPlan.compile(config, specs),
                endpoints,
                hashKey,
                protocol,
                clientTls,
                proxyHeader,
                persistence,
                health,
                poolTimeouts,
                retryBudget);
        List<Map.Entry<RouteMatch, Route>> routes = new ArrayList<>();
        for (Special special : specials) {
            routes.add(route(special.path().toString(), special, pool));
        }
        routes.add(route("all", new Special(new PathMatch.Prefix("/"), action, null), pool));
        Map<String, VirtualHost> hosts = new HashMap<>();
        hostTls.forEach((name, tls) ->
                hosts.put(name, new VirtualHost(name, RouteTable.of(routes)).withTls(tls, /* newRedirect= */ null)));
        HttpListener listener = new HttpListener(
                LISTENER,
                bind,
                /* isIpv4Only= */ false,
                /* socketFile= */ null,
                serverTls,
                headLimits,
                maxConnections,
                /* http2Streams= */ 100,
                http3Streams,
                listenerTimeouts,
                trusted,
                proxyProtocol ? ProxyHeaderPolicy.listed(trusted) : ProxyHeaderPolicy.OFF,
                redirect,
                HostTable.of(hosts),
                /* externalPort= */ 0,
                /* passthrough= */ null,
                dropsUnderscores,
                ForwardingTrust.DEFAULT,
                errorPages);
        return new ProxySnapshot(/* revision= */ 1, List.of(listener), List.of(pool));
    }

    public SnapshotBuilder listenerErrorPage(int status, String body) {
        errorPages =
                Map.of(status, new RouteAction.Respond(status, "text/html", body.getBytes(StandardCharsets.UTF_8)));
        return this;
    }

    public SnapshotBuilder bufferingByDefault() {
        buffersByDefault = true;
        return this;
    }

    public SnapshotBuilder tracing(RouteTracing changed) {
        tracing = changed;
        return this;
    }

    public SnapshotBuilder dropUnderscores() {
        dropsUnderscores = true;
        return this;
    }

    private Map.Entry<RouteMatch, Route> route(String name, Special special, Pool pool) {
        RouteAction chosen = special.action();
        boolean hasPrefix = special.path() instanceof PathMatch.Prefix(var prefix) && !prefix.equals("/");
        Route route = new Route(
                "*",
                name,
                chosen == null ? new RouteAction.ToPool(pool.name()) : chosen,
                hasPrefix ? ((PathMatch.Prefix) special.path()).path().length() : 0,
                special.rewrite(),
                requestEdits,
                responseEdits,
                timeout,
                perTryTimeout,
                retries);
        var options = new Route.Options(
                /* internal= */ false,
                Route.Options.DEFAULT.tunnelTimeout(),
                /* tie= */ null,
                tracing,
                buffersByDefault,
                buffersByDefault);
        return Map.entry(
                new RouteMatch(special.path(), Set.of(), List.of(), List.of()),
                route.withFilters(filters).withOptions(options));
    }
}
