package io.headgate.configuration.compile;

import io.headgate.balance.AllDownPolicy;
import io.headgate.balance.BalancerConfig;
import io.headgate.balance.BalancerPlan;
import io.headgate.balance.BalancingPolicy;
import io.headgate.balance.EjectionPolicy;
import io.headgate.balance.EndpointLimits;
import io.headgate.balance.EndpointSpec;
import io.headgate.balance.HealthPolicy;
import io.headgate.balance.NewWorkPolicy;
import io.headgate.base.WildcardAddresses;
import io.headgate.configuration.model.BalancingPolicyConfig;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.HealthCheckConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.PersistenceConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.read.AddressReader;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.pki.CertifiedKey;
import io.headgate.preamble.ProxyProtocolHeader;
import io.headgate.proxy.io.FileDescriptorGuard;
import io.headgate.proxy.resolve.EndpointDestination;
import io.headgate.proxy.upstream.ErrorStatuses;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.Pool.HealthCheck;
import io.headgate.proxy.upstream.UpstreamTls;
import io.headgate.proxy.upstream.UpstreamTlsLoader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compiles pool configurations for the data plane: names their endpoints, loads CA certificates and builds the
 * load-balancing plan.
 */
final class PoolCompiler {
    private static final int MAGLEV_TABLE_SIZE = 65_537;
    private static final int JITTER_PERCENT = 20;
    private static final int SPILL_OVER_PERCENT = 140;

    /** Each tunnel, TCP connection or slow client needs two file descriptors. */
    private static final int MAX_EXEMPT = FileDescriptorGuard.allowed() / 2;

    private final String ownSite;
    private final PersistenceSecretSource secret;
    private final Function<EndpointConfig, EndpointDestination> named;

    /** @param named returns the destination of an endpoint that {@link #needsLookup} */
    PoolCompiler(String ownSite, PersistenceSecretSource secret, Function<EndpointConfig, EndpointDestination> named) {
        this.ownSite = ownSite;
        this.secret = secret;
        this.named = named;
    }

    /**
     * @param drainedSites sites whose endpoints are used in need only
     * @param excludedSites sites whose endpoints get only the traffic that is tied there
     * @param tiedPools the pools that get tied traffic
     * @param contexts of TLS, which pools share
     * @throws IOException naming place and cause when a file cannot be used
     */
    @SuppressWarnings("NullAway") // it does not see @Nullable on a nested type that it reads from a class file
    Pool pool(
            PoolConfig config,
            Set<String> drainedSites,
            Set<String> excludedSites,
            Set<String> tiedPools,
            UpstreamTlsLoader contexts)
            throws IOException {
        List<EndpointSpec> specs = new ArrayList<>();
        List<Pool.Endpoint> endpoints = new ArrayList<>();
        for (EndpointConfig endpoint : config.endpoints()) {
            String site = endpoint.site() == null ? "" : endpoint.site();
            String id = endpoint.id();
            specs.add(new EndpointSpec(
                    id, site, endpoint.weight(), newWork(endpoint, drainedSites), endpoint.backupLevel()));
            endpoints.add(new Pool.Endpoint(id, site, destination(endpoint), endpoint.healthPort()));
        }
        // An endpoint whose name has no address is out of use as if a check had failed.
        boolean isJudged = config.health() != null
                || endpoints.stream().anyMatch(endpoint -> endpoint.destination() instanceof EndpointDestination.Named);
        PoolConfig.Ejection ejection = config.ejection();
        BalancerConfig balancer = new BalancerConfig(
                policy(config),
                ownSite,
                config.panicPercent(),
                switch (config.whenAllDown()) {
                    case USE_ALL -> AllDownPolicy.USE_ALL;
                    case REFUSE -> AllDownPolicy.REFUSE;
                },
                ejection == null
                        ? null
                        : new EjectionPolicy(ejection.consecutiveFailures(), ejection.base(), ejection.maxPercent()),
                config.slowStart(),
                new EndpointLimits(
                        config.limits().connections(),
                        config.limits().pending(),
                        config.limits().requests(),
                        config.limits().countsAll() ? 0 : MAX_EXEMPT),
                SPILL_OVER_PERCENT,
                isJudged);
        Pool.Protocol protocol = switch (config.protocol()) {
            case HTTP1 -> Pool.Protocol.HTTP1;
            case HTTP2 -> Pool.Protocol.HTTP2;
            case FASTCGI -> Pool.Protocol.FASTCGI;
            case UWSGI -> Pool.Protocol.UWSGI;
        };
        PoolConfig.Tls tls = config.tls();
        BalancerPlan plan = BalancerPlan.compile(balancer, specs, excludedSites);
        return new Pool(
                config.name(),
                tiedPools.contains(config.name()) ? plan.withSites() : plan,
                endpoints,
                hashKey(config),
                protocol,
                tls == null ? null : tls(tls, config, protocol, contexts),
                header(config.proxyProtocol()),
                config.persistence() instanceof PersistenceConfig.Cookie(var name, var ttl, var attributes)
                        ? new Pool.Persistence.SignedCookie(
                                name, ttl, secret.secrets(), attributes.text(), attributes.alwaysSecure())
                        : null,
                health(config, protocol, contexts),
                timeouts(config.timeouts()),
                new Pool.RetryBudgetPolicy(
                        config.retryBudget().percent(), config.retryBudget().minPerSecond()),
                config.closeWhenDown(),
                certificateForwarding(config.forwardClientCertificate()),
                switch (config.errorStatuses()) {
                    case HEADGATE -> ErrorStatuses.HEADGATE;
                    case NGINX -> ErrorStatuses.NGINX;
                    case CADDY -> ErrorStatuses.CADDY;
                });
    }

    /** Settings without a client certificate get the pool's, so a health check with its own CA still presents it. */
    private static UpstreamTls tls(
            PoolConfig.Tls settings, PoolConfig pool, Pool.Protocol protocol, UpstreamTlsLoader contexts)
            throws IOException {
        ListenerConfig.Certificate certificate = settings.certificate();
        if (certificate == null && pool.tls() != null) {
            certificate = pool.tls().certificate();
        }
        CertifiedKey clientKey = certificate == null ? null : certificate.served();
        UpstreamTlsLoader.Verification verification = null;
        if (settings.usesCaFile()) {
            verification = contexts.trusting(settings.ca(), settings.sans());
        } else if (settings.verify()) {
            verification =
                    new UpstreamTlsLoader.Verification(/* file= */ null, settings.authorities(), settings.sans());
        }
        return contexts.load(verification, settings.serverName(), clientKey, protocol);
    }

    /** Returns whether compiling {@code config} again would give the same pool, as its CA files are unchanged. */
    static boolean isCurrent(Pool pool, PoolConfig config, UpstreamTlsLoader contexts) throws IOException {
        if (pool.tls() != null
                && config.tls() != null
                && !contexts.isCurrent(pool.tls(), config.tls().ca())) {
            return false;
        }
        if (pool.health() != null
                && pool.health().tls() instanceof HealthCheck.TlsMode.Own(var loaded)
                && config.health() != null
                && config.health().target().tls() instanceof HealthCheckConfig.TlsMode.Own(var own)) {
            return contexts.isCurrent(loaded, own.ca());
        }
        return true;
    }

    private static Pool.CertificateForwarding certificateForwarding(
            PoolConfig.@Nullable ForwardedCertificates forwarded) {
        if (forwarded == null) {
            return Pool.CertificateForwarding.NONE;
        }
        return switch (forwarded) {
            case LEAF -> Pool.CertificateForwarding.LEAF;
            case CHAIN -> Pool.CertificateForwarding.CHAIN;
        };
    }

    private NewWorkPolicy newWork(EndpointConfig endpoint, Set<String> drainedSites) {
        if (endpoint.drain()) {
            return NewWorkPolicy.NEVER;
        }
        return endpoint.site() != null && drainedSites.contains(endpoint.site())
                ? NewWorkPolicy.IN_NEED
                : NewWorkPolicy.ALWAYS;
    }

    /** Returns whether an endpoint has a name, or an untrusted address, which is checked like that of a name. */
    static boolean needsLookup(EndpointConfig endpoint) {
        EndpointAddress address = endpoint.address();
        return endpoint.isUntrusted() || (!address.isSocket() && AddressReader.unbracketed(address.host()) == null);
    }

    private EndpointDestination destination(EndpointConfig endpoint) {
        EndpointAddress address = endpoint.address();
        Path socket = address.socket();
        if (socket != null) {
            return new EndpointDestination.Unix(UnixDomainSocketAddress.of(socket));
        }
        InetAddress ip = AddressReader.unbracketed(address.host());
        return ip == null || endpoint.isUntrusted()
                ? named.apply(endpoint)
                : new EndpointDestination.Fixed(
                        new InetSocketAddress(WildcardAddresses.toLoopback(ip), address.port()));
    }

    /** Source and header persistence are consistent hashing by that key: nothing to remember, nothing to replicate. */
    private static BalancingPolicy policy(PoolConfig config) {
        if (config.persistence() instanceof PersistenceConfig.SourceAddress
                || config.persistence() instanceof PersistenceConfig.Header) {
            return new BalancingPolicy.Maglev(MAGLEV_TABLE_SIZE);
        }
        return switch (config.policy()) {
            case BalancingPolicyConfig.RoundRobin() -> new BalancingPolicy.RoundRobin();
            case BalancingPolicyConfig.LeastRequest() -> new BalancingPolicy.LeastRequest(2);
            case BalancingPolicyConfig.PeakEwma() -> new BalancingPolicy.PeakEwma(java.time.Duration.ofSeconds(10));
            case BalancingPolicyConfig.Random() -> new BalancingPolicy.Random();
            case BalancingPolicyConfig.Maglev _ -> new BalancingPolicy.Maglev(MAGLEV_TABLE_SIZE);
        };
    }

    private static Pool.HashKey hashKey(PoolConfig config) {
        PersistenceConfig persistence = config.persistence();
        if (persistence instanceof PersistenceConfig.SourceAddress(var prefix4, var prefix6)) {
            return new Pool.HashKey.Source(prefix4, prefix6);
        }
        if (persistence instanceof PersistenceConfig.Header(var name)) {
            return new Pool.HashKey.Header(name);
        }
        if (config.policy() instanceof BalancingPolicyConfig.Maglev(var key)) {
            return switch (key) {
                case BalancingPolicyConfig.HashKey.SourceAddress() -> Pool.HashKey.Source.WHOLE;
                case BalancingPolicyConfig.HashKey.Header(var name) -> new Pool.HashKey.Header(name);
                case BalancingPolicyConfig.HashKey.Cookie(var name) -> new Pool.HashKey.Cookie(name);
                case BalancingPolicyConfig.HashKey.Path() -> new Pool.HashKey.Path();
            };
        }
        return Pool.HashKey.Source.WHOLE;
    }

    /** Without {@code case null}: Java would make several classes for such a switch, at every start. */
    private static ProxyProtocolHeader.@Nullable Version header(PoolConfig.@Nullable ProxyProtocol version) {
        if (version == null) {
            return null;
        }
        return switch (version) {
            case V1 -> ProxyProtocolHeader.Version.V1;
            case V2 -> ProxyProtocolHeader.Version.V2;
        };
    }

    @SuppressWarnings("NullAway") // it does not see @Nullable on a nested type that it reads from a class file
    private static @Nullable HealthCheck health(PoolConfig pool, Pool.Protocol protocol, UpstreamTlsLoader contexts)
            throws IOException {
        HealthCheckConfig health = pool.health();
        if (health == null) {
            return null;
        }
        HealthCheckConfig.Schedule schedule = health.schedule();
        HealthPolicy policy = new HealthPolicy(
                schedule.interval(), schedule.timeout(), schedule.healthy(), schedule.unhealthy(), JITTER_PERCENT);
        HealthCheck.Probe probe = switch (health) {
            case HealthCheckConfig.Http(
                    var method,
                    var path,
                    var headers,
                    var status,
                    var body,
                    var host,
                    var _,
                    var _) ->
                new HealthCheck.Probe.Http(
                        method,
                        path,
                        headers,
                        status.stream()
                                .map(range -> new HealthCheck.StatusRange(range.first(), range.last()))
                                .toList(),
                        body,
                        host);
            case HealthCheckConfig.Tcp tcp ->
                tcp.script() == null ? new HealthCheck.Probe.Tcp() : new HealthCheck.Probe.Script(tcp.script());
            case HealthCheckConfig.Grpc grpc -> new HealthCheck.Probe.Grpc(grpc.service());
            case HealthCheckConfig.Udp udp ->
                new HealthCheck.Probe.Udp(udp.sendHex(), udp.expectHex(), udp.needsReply());
            case HealthCheckConfig.Dns dns -> new HealthCheck.Probe.Dns(dns.name());
            case HealthCheckConfig.Command command ->
                new HealthCheck.Probe.Command(command.words(), command.directory());
        };
        HealthCheckConfig.Target target = health.target();
        HealthCheck.TlsMode tls = switch (target.tls()) {
            case HealthCheckConfig.TlsMode.Inherited() -> new HealthCheck.TlsMode.Inherited();
            case HealthCheckConfig.TlsMode.Off() -> new HealthCheck.TlsMode.Off();
            case HealthCheckConfig.TlsMode.Own(var own) ->
                new HealthCheck.TlsMode.Own(tls(own, pool, protocol, contexts));
        };
        return new HealthCheck(
                policy, probe, target.port(), target.proxyProtocol() ? header(pool.proxyProtocol()) : null, tls);
    }

    private static Pool.Timeouts timeouts(PoolConfig.Timeouts config) {
        return new Pool.Timeouts(
                config.connect(),
                config.idle(),
                Pool.Timeouts.DEFAULT.response(),
                config.read().equals(DurationBounds.NONE) ? Duration.ZERO : config.read(),
                config.readsPerTry());
    }
}
