package io.headgate.configuration.model;

import io.headgate.balance.WriterTie;
import io.headgate.configuration.yaml.ConfigKeyword;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.proxy.upstream.Pool.RetryBudgetPolicy;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a pool: a set of interchangeable upstream endpoints.
 *
 * @param persistence null: none
 * @param tls TLS to the endpoints; null: clear text
 * @param forwardClientCertificate the part of a client's certificate chain that endpoints get; null: none
 * @param proxyProtocol the PROXY protocol version that sends the client's address to endpoints; null: none
 * @param health active checks; null: none, endpoints count as healthy
 * @param ejection null: off
 * @param slowStart time over which a new or recovered endpoint's share grows to its full weight, {@code 100ms..1h};
 *     zero: at once
 * @param panicPercent below this share of healthy endpoints, health is ignored and all are used, {@code 0..100};
 *     0: never
 * @param closeWhenDown whether an endpoint's connections are closed when it turns unhealthy
 * @param errorStatuses the proxy whose statuses a request gets if no endpoint accepts it
 * @param rateLimits names of the limits on the requests to all endpoints together
 * @param endpoints no address twice; without any, requests get an error and connections are closed
 * @param srvNames the sources of further endpoints, which are added to {@code endpoints} while the pool is served
 * @param follows its tie to a data store; null: none
 */
public record PoolConfig(
        SourcePosition source,
        String name,
        BalancingPolicyConfig policy,
        @Nullable PersistenceConfig persistence,
        Protocol protocol,
        @Nullable Tls tls,
        @Nullable ForwardedCertificates forwardClientCertificate,
        @Nullable ProxyProtocol proxyProtocol,
        @Nullable HealthCheckConfig health,
        @Nullable Ejection ejection,
        Duration slowStart,
        Limits limits,
        RetryBudget retryBudget,
        int panicPercent,
        WhenAllDown whenAllDown,
        boolean closeWhenDown,
        StatusConvention errorStatuses,
        Timeouts timeouts,
        List<String> rateLimits,
        List<EndpointConfig> endpoints,
        List<SrvName> srvNames,
        @Nullable WriterTie follows) {

    public static final DurationBounds SLOW_START = new DurationBounds(Duration.ofMillis(100), Duration.ofHours(1));
    static final IntRange PERCENT = new IntRange(0, 100);
    public static final int DEFAULT_PANIC_PERCENT = 50;
    public static final Protocol DEFAULT_PROTOCOL = Protocol.HTTP1;
    public static final Duration DEFAULT_SLOW_START = Duration.ZERO;
    public static final WhenAllDown DEFAULT_WHEN_ALL_DOWN = WhenAllDown.USE_ALL;
    public static final StatusConvention DEFAULT_ERROR_STATUSES = StatusConvention.HEADGATE;

    public PoolConfig {
        if (!slowStart.isZero()) {
            SLOW_START.check("slowStart", slowStart);
        }
        PERCENT.check("panicPercent", panicPercent);
        rateLimits = List.copyOf(rateLimits);
        endpoints = List.copyOf(endpoints);
        srvNames = List.copyOf(srvNames);
    }

    /** Returns a builder with the defaults of the configuration file. */
    public static Builder builder(SourcePosition source, String name) {
        return new Builder(source, name);
    }

    /** Returns a builder for a changed copy. */
    public Builder toBuilder() {
        return builder(source, name)
                .policy(policy)
                .persistence(persistence)
                .protocol(protocol)
                .tls(tls)
                .forwardClientCertificate(forwardClientCertificate)
                .proxyProtocol(proxyProtocol)
                .health(health)
                .ejection(ejection)
                .slowStart(slowStart)
                .limits(limits)
                .retryBudget(retryBudget)
                .panicPercent(panicPercent)
                .whenAllDown(whenAllDown)
                .closeWhenDown(closeWhenDown)
                .errorStatuses(errorStatuses)
                .timeouts(timeouts)
                .rateLimits(rateLimits)
                .endpoints(endpoints)
                .srvNames(srvNames)
                .follows(follows);
    }

    /** Returns whether requests or health checks use TLS, whose CA files may change while the pool does not. */
    public boolean usesTls() {
        return tls != null || (health != null && health.target().tls() instanceof HealthCheckConfig.TlsMode.Own);
    }

    /** Returns the client certificates that requests and health checks present to endpoints. */
    public List<ListenerConfig.Certificate> clientCertificates() {
        Tls ofChecks =
                health != null && health.target().tls() instanceof HealthCheckConfig.TlsMode.Own(var own) ? own : null;
        return Stream.concat(Stream.ofNullable(tls), Stream.ofNullable(ofChecks))
                .flatMap(settings -> Stream.ofNullable(settings.certificate()))
                .toList();
    }

    /** Returns the port that health checks of {@code endpoint} connect to. */
    public int checkedPort(EndpointConfig endpoint) {
        Integer port = endpoint.healthPort() == null && health != null
                ? health.target().port()
                : endpoint.healthPort();
        return port == null ? endpoint.address().port() : port;
    }

    /** Returns a copy with other endpoints. */
    public PoolConfig with(List<EndpointConfig> now) {
        return toBuilder().endpoints(now).build();
    }

    /**
     * A DNS name whose SRV records are endpoints. The other components apply to each, as in {@link EndpointConfig}.
     *
     * @param name in lower case, without a trailing dot
     * @param backupLevel that of the records with the lowest priority number
     */
    public record SrvName(
            SourcePosition source,
            String name,
            @Nullable String site,
            boolean drain,
            int backupLevel,
            @Nullable Integer healthPort) {}

    /** The protocol of requests to the endpoints. */
    public enum Protocol implements ConfigKeyword {
        HTTP1("http1"),
        HTTP2("http2"),
        FASTCGI("fastcgi"),
        UWSGI("uwsgi");

        private final String word;

        Protocol(String word) {
            this.word = word;
        }

        @Override
        public String word() {
            return word;
        }
    }

    /** The version of the PROXY header that goes before a client's own bytes. */
    public enum ProxyProtocol implements ConfigKeyword {
        /** A line of text. */
        V1("v1"),
        /** Binary. */
        V2("v2");

        private final String word;

        ProxyProtocol(String word) {
            this.word = word;
        }

        @Override
        public String word() {
            return word;
        }
    }

    /** The certificates of a client that are sent in the headers of RFC 9440. */
    public enum ForwardedCertificates implements ConfigKeyword {
        LEAF,
        CHAIN;

        @Override
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A proxy's choice of statuses for requests that no endpoint accepts. */
    public enum StatusConvention implements ConfigKeyword {
        HEADGATE,
        NGINX,
        CADDY;

        @Override
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The behaviour when no endpoint is available. */
    public enum WhenAllDown implements ConfigKeyword {
        /** Uses all endpoints, regardless of their health. */
        USE_ALL("use-all"),
        /** Responds with an error. */
        REFUSE("refuse");

        private final String word;

        WhenAllDown(String word) {
            this.word = word;
        }

        @Override
        public String word() {
            return word;
        }
    }

    /**
     * TLS to the endpoints.
     *
     * @param ca a PEM file of trusted certificates, absolute, or {@link io.headgate.pki.TrustedCas#SYSTEM}
     * @param serverName sent as SNI and checked against the certificate; null: the endpoint's own host
     * @param verify false accepts any certificate
     * @param certificate presented to endpoints that ask for one; null: none, or for a health check the pool's
     * @param authorities trusted instead of those in {@code ca}, unless empty. Has no YAML key.
     * @param sans unless empty, the certificate must have one of these names instead of {@code serverName}, which is
     *     then only sent. Each starts with {@code DNS:} or {@code URI:}.
     */
    public record Tls(
            Path ca,
            @Nullable String serverName,
            boolean verify,
            ListenerConfig.@Nullable Certificate certificate,
            List<X509Certificate> authorities,
            List<String> sans) {
        public Tls {
            authorities = List.copyOf(authorities);
            sans = List.copyOf(sans);
            if (!sans.stream().allMatch(san -> san.startsWith("DNS:") || san.startsWith("URI:"))) {
                throw new IllegalArgumentException("sans: " + sans + " (expected: DNS:NAME or URI:URI)");
            }
        }

        /** Creates settings that trust the CAs in a file, and verify the server name. */
        public Tls(
                Path ca,
                @Nullable String serverName,
                boolean verify,
                ListenerConfig.@Nullable Certificate certificate) {
            this(ca, serverName, verify, certificate, List.of(), List.of());
        }

        /** Returns whether {@link #ca} is read. */
        public boolean usesCaFile() {
            return verify && authorities.isEmpty();
        }
    }

    /**
     * Passive health checking (outlier detection), which ejects an endpoint whose requests fail.
     *
     * @param consecutiveFailures in a row, {@code 1..1000}
     * @param base the first ejection; each further one is longer by as much, {@code 1s..1h}
     * @param maxPercent of the endpoints that may be ejected at once, {@code 0..100}
     */
    public record Ejection(int consecutiveFailures, Duration base, int maxPercent) {
        public static final IntRange FAILURES = new IntRange(1, 1_000);
        public static final DurationBounds BASE = new DurationBounds(Duration.ofSeconds(1), Duration.ofHours(1));
        public static final Ejection DEFAULT = new Ejection(5, Duration.ofSeconds(30), 50);

        public Ejection {
            FAILURES.check("consecutiveFailures", consecutiveFailures);
            BASE.check("base", base);
            PERCENT.check("maxPercent", maxPercent);
        }
    }

    /**
     * Per endpoint: open connections, requests waiting for one, requests running; each {@code 1..1000000}.
     *
     * @param countsAll whether tunnels, TCP connections and slow clients count towards them too
     */
    public record Limits(int connections, int pending, int requests, boolean countsAll) {
        public static final IntRange RANGE = new IntRange(1, 1_000_000);
        public static final Limits DEFAULT = new Limits(1_000, 1_000, 1_000, /* countsAll= */ false);

        public Limits {
            RANGE.check("connections", connections);
            RANGE.check("pending", pending);
            RANGE.check("requests", requests);
        }
    }

    /**
     * The limit on the pool's retries.
     *
     * @param percent of running requests, {@code 0..100}
     * @param minPerSecond allowed in any case, {@code 0..100000}
     */
    public record RetryBudget(int percent, int minPerSecond) {
        public static final IntRange MIN_PER_SECOND = new IntRange(0, 100_000);
        /** The proxy's default. */
        public static final RetryBudget DEFAULT =
                new RetryBudget(RetryBudgetPolicy.DEFAULT.percent(), RetryBudgetPolicy.DEFAULT.minPerSecond());

        public RetryBudget {
            PERCENT.check("percent", percent);
            MIN_PER_SECOND.check("minPerSecond", minPerSecond);
        }
    }

    /**
     * The timeouts of connections to endpoints.
     *
     * @param connect to accept a connection, TLS handshake included, {@code 10ms..24h} or {@link DurationBounds#NONE}
     * @param idle how long an unused connection is kept, {@code 1s..24h} or {@link DurationBounds#NONE}
     * @param read the longest pause in a response body, {@code 10ms..24h} or {@link DurationBounds#NONE}
     * @param readsPerTry whether the per-try timeout of a route that has one replaces {@code read}
     */
    public record Timeouts(Duration connect, Duration idle, Duration read, boolean readsPerTry) {
        public static final DurationBounds CONNECT = new DurationBounds(Duration.ofMillis(10), Duration.ofHours(24));
        public static final DurationBounds IDLE = new DurationBounds(Duration.ofSeconds(1), Duration.ofHours(24));
        public static final DurationBounds READ = new DurationBounds(Duration.ofMillis(10), Duration.ofHours(24));
        public static final Timeouts DEFAULT = new Timeouts(
                Duration.ofSeconds(2), Duration.ofSeconds(60), DurationBounds.NONE, /* readsPerTry= */ false);

        public Timeouts {
            if (!connect.equals(DurationBounds.NONE)) {
                CONNECT.check("connect", connect);
            }
            if (!idle.equals(DurationBounds.NONE)) {
                IDLE.check("idle", idle);
            }
            if (!read.equals(DurationBounds.NONE)) {
                READ.check("read", read);
            }
        }
    }

    /** A builder of {@link PoolConfig}, which documents the values. Not thread-safe. */
    public static final class Builder {
        private final SourcePosition source;
        private final String name;
        private BalancingPolicyConfig policy = new BalancingPolicyConfig.RoundRobin();
        private @Nullable PersistenceConfig persistence;
        private Protocol protocol = DEFAULT_PROTOCOL;
        private @Nullable Tls tls;
        private @Nullable ForwardedCertificates forwardClientCertificate;
        private @Nullable ProxyProtocol proxyProtocol;
        private @Nullable HealthCheckConfig health;
        private @Nullable Ejection ejection = Ejection.DEFAULT;
        private Duration slowStart = DEFAULT_SLOW_START;
        private Limits limits = Limits.DEFAULT;
        private RetryBudget retryBudget = RetryBudget.DEFAULT;
        private int panicPercent = DEFAULT_PANIC_PERCENT;
        private WhenAllDown whenAllDown = DEFAULT_WHEN_ALL_DOWN;
        private boolean closeWhenDown;
        private StatusConvention errorStatuses = DEFAULT_ERROR_STATUSES;
        private Timeouts timeouts = Timeouts.DEFAULT;
        private List<String> rateLimits = List.of();
        private List<EndpointConfig> endpoints = List.of();
        private List<SrvName> srvNames = List.of();
        private @Nullable WriterTie follows;

        private Builder(SourcePosition source, String name) {
            this.source = source;
            this.name = name;
        }

        public Builder policy(BalancingPolicyConfig policy) {
            this.policy = policy;
            return this;
        }

        public Builder persistence(@Nullable PersistenceConfig persistence) {
            this.persistence = persistence;
            return this;
        }

        public Builder protocol(Protocol protocol) {
            this.protocol = protocol;
            return this;
        }

        public Builder tls(@Nullable Tls tls) {
            this.tls = tls;
            return this;
        }

        public Builder forwardClientCertificate(@Nullable ForwardedCertificates forwardClientCertificate) {
            this.forwardClientCertificate = forwardClientCertificate;
            return this;
        }

        public Builder proxyProtocol(@Nullable ProxyProtocol proxyProtocol) {
            this.proxyProtocol = proxyProtocol;
            return this;
        }

        public Builder health(@Nullable HealthCheckConfig health) {
            this.health = health;
            return this;
        }

        public Builder ejection(@Nullable Ejection ejection) {
            this.ejection = ejection;
            return this;
        }

        public Builder slowStart(Duration slowStart) {
            this.slowStart = slowStart;
            return this;
        }

        public Builder limits(Limits limits) {
            this.limits = limits;
            return this;
        }

        public Builder retryBudget(RetryBudget retryBudget) {
            this.retryBudget = retryBudget;
            return this;
        }

        public Builder panicPercent(int panicPercent) {
            this.panicPercent = panicPercent;
            return this;
        }

        public Builder whenAllDown(WhenAllDown whenAllDown) {
            this.whenAllDown = whenAllDown;
            return this;
        }

        public Builder closeWhenDown(boolean closeWhenDown) {
            this.closeWhenDown = closeWhenDown;
            return this;
        }

        public Builder errorStatuses(StatusConvention errorStatuses) {
            this.errorStatuses = errorStatuses;
            return this;
        }

        public Builder timeouts(Timeouts timeouts) {
            this.timeouts = timeouts;
            return this;
        }

        public Builder rateLimits(List<String> rateLimits) {
            this.rateLimits = rateLimits;
            return this;
        }

        public Builder endpoints(List<EndpointConfig> endpoints) {
            this.endpoints = endpoints;
            return this;
        }

        public Builder srvNames(List<SrvName> srvNames) {
            this.srvNames = srvNames;
            return this;
        }

        public Builder follows(@Nullable WriterTie follows) {
            this.follows = follows;
            return this;
        }

        public PoolConfig build() {
            return new PoolConfig(
                    source,
                    name,
                    policy,
                    persistence,
                    protocol,
                    tls,
                    forwardClientCertificate,
                    proxyProtocol,
                    health,
                    ejection,
                    slowStart,
                    limits,
                    retryBudget,
                    panicPercent,
                    whenAllDown,
                    closeWhenDown,
                    errorStatuses,
                    timeouts,
                    rateLimits,
                    endpoints,
                    srvNames,
                    follows);
        }
    }
}
