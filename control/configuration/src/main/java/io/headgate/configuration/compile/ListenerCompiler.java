package io.headgate.configuration.compile;

import io.headgate.configuration.model.CidrBlock;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.http.HeadLimits;
import io.headgate.http.HostTable;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.Listener;
import io.headgate.proxy.route.PoolShares;
import io.headgate.proxy.route.RouteAction.Respond;
import io.headgate.proxy.route.TcpListener;
import io.headgate.proxy.route.UdpListener;
import io.headgate.proxy.route.VirtualHost;
import io.headgate.proxy.tls.ServerTls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compiles listener configurations for the data plane, with their certificates, the hosts that they serve and the pools
 * to which they forward connections.
 */
final class ListenerCompiler {
    private final Set<String> pools;
    private final Duration drain;
    private final ListenerTlsCompiler tlsCompiler;

    /** Creates the compiler for one configuration, whose pools have these names. */
    ListenerCompiler(Set<String> pools, Duration drain, ListenerTlsCompiler tlsCompiler) {
        this.pools = pools;
        this.drain = drain;
        this.tlsCompiler = tlsCompiler;
    }

    Listener listener(ListenerConfig config, Function<ListenerConfig.Http, HostTable<VirtualHost>> hosts)
            throws IOException {
        return switch (config) {
            case ListenerConfig.Http http -> http(http, hosts.apply(http));
            case ListenerConfig.Tcp tcp -> tcp(tcp);
            case ListenerConfig.Udp udp ->
                new UdpListener(
                        udp.name(),
                        udp.bind(),
                        udp.isIpv4Only(),
                        shares(udp.shares()),
                        udp.idleTimeout(),
                        udp.sessions(),
                        drain,
                        udp.access());
            case ListenerConfig.Kernel _, ListenerConfig.RateLimit _ ->
                throw new IllegalArgumentException(config + " (expected: a listener of the data plane)");
        };
    }

    @SuppressWarnings("NullAway") // it does not see @Nullable on a nested type that it reads from a class file
    private HttpListener http(ListenerConfig.Http config, HostTable<VirtualHost> hosts) throws IOException {
        ServerTls tls = config.transport() instanceof ListenerConfig.Transport.Tls transport
                ? tlsCompiler.listener(config, transport)
                : null;
        ListenerConfig.HttpsRedirect toHttps = config.transport().redirect();
        var redirect = toHttps == null
                ? null
                : new io.headgate.proxy.route.RouteAction.Redirect(
                        toHttps.status(), null, "https", null, toHttps.port(), null, null);
        ListenerConfig.Http.Limits limits = config.limits();
        ListenerConfig.Http.Timeouts timeouts = config.timeouts();
        return new HttpListener(
                config.name(),
                config.bind(),
                config.isIpv4Only(),
                config.socketFile(),
                tls,
                new HeadLimits(limits.requestLineBytes(), limits.headBytes(), limits.headers()),
                limits.connections(),
                config.http2() ? limits.streams() : 0,
                config.http3() ? limits.streams() : 0,
                new HttpListener.Timeouts(timeouts.head(), timeouts.idle(), timeouts.body()),
                CidrBlock.networks(config.trustedProxies()),
                config.proxyProtocol(),
                redirect,
                hosts,
                config.externalPort(),
                passthrough(config),
                config.dropsUnderscores(),
                config.forwarding(),
                errorPages(config));
    }

    private static Map<Integer, Respond> errorPages(ListenerConfig.Http config) {
        // The statuses of a range share one copy of their page.
        Map<ListenerConfig.Http.Page, byte[]> bodies = new HashMap<>();
        Map<Integer, Respond> pages = new HashMap<>();
        config.errorPages().forEach((status, page) -> {
            byte[] body = bodies.computeIfAbsent(page, _ -> page.content().getBytes(StandardCharsets.ISO_8859_1));
            pages.put(status, new Respond(status, page.contentType(), body));
        });
        return pages;
    }

    private @Nullable TcpListener passthrough(ListenerConfig.Http config) {
        if (!(config.transport() instanceof ListenerConfig.Transport.Tls tls)
                || tls.names().passthrough().isEmpty()) {
            return null;
        }
        return new TcpListener(
                config.name(),
                config.bind(),
                byServerName(tls.names().passthrough(), /* otherwise= */ null),
                CidrBlock.networks(List.of()),
                config.timeouts().head(),
                ListenerConfig.Tcp.DEFAULT_IDLE,
                config.limits().connections(),
                drain);
    }

    private TcpListener tcp(ListenerConfig.Tcp config) throws IOException {
        ListenerConfig.TcpTls tls = config.tls();
        return new TcpListener(
                config.name(),
                config.bind(),
                config.isIpv4Only(),
                config.socketFile(),
                switch (config.target()) {
                    case ListenerConfig.Target.ToPool(var pool) -> new TcpListener.Target.ToPools(only(pool));
                    case ListenerConfig.Target.Split(var shares) -> new TcpListener.Target.ToPools(shares(shares));
                    case ListenerConfig.Target.ByServerName(var names, var otherwise) -> byServerName(names, otherwise);
                },
                config.proxyProtocol(),
                config.headTimeout(),
                config.idleTimeout(),
                config.connections(),
                drain,
                tls == null ? null : tlsCompiler.termination(config.name(), tls),
                config.access());
    }

    private TcpListener.Target byServerName(List<ListenerConfig.ServerName> names, @Nullable String otherwise) {
        Map<String, PoolShares> byName = new LinkedHashMap<>();
        names.forEach(name -> byName.putIfAbsent(name.pattern().toString(), shares(name.shares())));
        if (otherwise != null) {
            byName.putIfAbsent("*", only(otherwise));
        }
        return new TcpListener.Target.ByServerName(HostTable.of(byName));
    }

    private PoolShares only(String pool) {
        return shares(List.of(new ListenerConfig.Share(pool, 1)));
    }

    private PoolShares shares(List<ListenerConfig.Share> shares) {
        List<PoolShares.Share> compiled = new ArrayList<>(shares.size());
        for (ListenerConfig.Share share : shares) {
            if (share.pool() != null && !pools.contains(share.pool())) {
                throw new IllegalArgumentException("pool: " + share.pool() + " (expected: one of " + pools + ")");
            }
            compiled.add(new PoolShares.Share(share.pool(), share.weight()));
        }
        return new PoolShares(compiled);
    }
}
