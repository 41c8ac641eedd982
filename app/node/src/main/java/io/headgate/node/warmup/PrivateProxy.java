package io.headgate.node.warmup;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.model.Configuration;
import io.headgate.limit.SecretHash;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.accesslog.AccessLogPlan;
import io.headgate.proxy.accesslog.LogTemplate;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.ratelimit.RateLimits;
import io.headgate.systables.RequestRecorder;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A proxy with its own event loop, limits and stub endpoints, which shares no state with the node's. Confined to one
 * thread.
 */
final class PrivateProxy {
    /** The features that need the proxy. */
    static final Set<WarmUpFeature> PROTOCOLS =
            Set.of(WarmUpFeature.HTTP, WarmUpFeature.TLS, WarmUpFeature.TCP, WarmUpFeature.UDP);

    private static final int COOKIE_SECRET_BYTES = 32;

    private final Set<WarmUpFeature> features;
    private final WarmUpConfig config;
    private final RateLimits limits =
            new RateLimits(() -> new byte[SecretHash.SECRET_BYTES], System::nanoTime, new TaskSupervisor());
    private final SnapshotCompiler compiler = new SnapshotCompiler(
            /* ownSite= */ "", PersistenceSecretSource.lasting(new byte[COOKIE_SECRET_BYTES]), limits.providers());
    private final Proxy proxy;

    /** Starts the proxy and its endpoints, and adds them to {@code resources}. */
    PrivateProxy(Set<WarmUpFeature> features, IoTransport transport, WarmUpResources resources)
            throws IOException, GeneralSecurityException {
        this.features = features;
        config = new WarmUpConfig(features);
        int first = resources.add(new StubHttpEndpoint()).port();
        int second = resources.add(new StubHttpEndpoint()).port();
        int datagrams = features.contains(WarmUpFeature.UDP)
                ? resources.add(new StubUdpEndpoint()).port()
                : 0;
        resources.<AutoCloseable>add(limits::abandon);
        proxy = resources.add(new Proxy(/* workers= */ 1, transport, _ -> {}));
        // Every node has this observer, and compiled code relies on its class.
        proxy.observeExchanges(new RequestRecorder());
        if (features.contains(WarmUpFeature.ACCESS_LOG)) {
            proxy.logBy(AccessLogPlan.of(List.of(
                    new AccessLogPlan.Log(_ -> {}, /* format= */ null, /* condition= */ null, /* syslog= */ null),
                    new AccessLogPlan.Log(_ -> {}, LogTemplate.COMBINED, /* condition= */ null, /* syslog= */ null))));
        }
        serve(WarmUpConfig.Upstreams.UNKNOWN);
        int http = proxy.localAddress(WarmUpConfig.HTTP).getPort();
        int https = config.hasHttps() ? proxy.localAddress(WarmUpConfig.HTTPS).getPort() : http;
        serve(new WarmUpConfig.Upstreams(first, second, datagrams, http, https));
    }

    private void serve(WarmUpConfig.Upstreams upstreams) throws IOException {
        Configuration configuration = config.configuration(upstreams);
        proxy.swap(compiler.compile(configuration, proxy.snapshot().revision() + 1));
        limits.adopt(configuration);
    }

    /** Returns a client for each protocol. They connect in their first round. */
    List<WarmUpTraffic> clients() throws IOException {
        List<WarmUpRequest> requests = WarmUpRequest.mix(config.prefixes());
        List<WarmUpTraffic> clients = new ArrayList<>();
        if (features.contains(WarmUpFeature.HTTP)) {
            clients.add(new Http1WarmUpTraffic(WarmUpConnection.to(proxy.localAddress(WarmUpConfig.HTTP)), requests));
        }
        if (features.contains(WarmUpFeature.TLS)) {
            clients.add(new Http1WarmUpTraffic(tls("http/1.1"), requests));
        }
        if (features.contains(WarmUpFeature.HTTP2)) {
            clients.add(new Http2WarmUpTraffic(tls("h2"), requests));
        }
        if (features.contains(WarmUpFeature.HTTP3)) {
            clients.add(new Http3WarmUpTraffic(proxy.localAddress(WarmUpConfig.QUIC), requests));
        }
        if (features.contains(WarmUpFeature.TCP)) {
            clients.add(new Http1WarmUpTraffic(WarmUpConnection.to(proxy.localAddress(WarmUpConfig.TCP)), requests));
        }
        if (features.contains(WarmUpFeature.UDP)) {
            List<byte[]> datagrams = List.of(new byte[48], new byte[128], new byte[1_200]);
            clients.add(new DatagramWarmUpTraffic(proxy.localAddress(WarmUpConfig.UDP), datagrams));
        }
        return clients;
    }

    private WarmUpConnection.Connector tls(String protocol) throws IOException {
        return WarmUpTlsChannel.to(proxy.localAddress(WarmUpConfig.HTTPS), protocol);
    }

    ProxyStats stats() {
        return proxy.stats();
    }
}
