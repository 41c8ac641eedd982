package io.headgate.proxy.upstream;

import io.headgate.balance.BalancerPlan;
import io.headgate.balance.CookieSecret;
import io.headgate.balance.HealthPolicy;
import io.headgate.base.AddressText;
import io.headgate.preamble.ProxyProtocolHeader;
import io.headgate.proxy.resolve.EndpointDestination;
import io.headgate.proxy.script.TcpScript;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The compiled configuration of an upstream pool: interchangeable endpoints, their load-balancing policy, protocol,
 * timeouts and health check. Immutable; shared by all workers.
 *
 * @param name unique in a {@code ProxySnapshot}; state carries over from one snapshot to the next by name
 * @param plan the load balancer's plan; its endpoints are those of {@code endpoints}, in the same order
 * @param hashKey the input of consistent hashing and of session persistence by header
 * @param protocol the upstream protocol
 * @param tls null for clear text
 * @param proxyHeader the version of the PROXY header with which upstream connections begin; null for none
 * @param persistence the session persistence (sticky sessions); null for none
 * @param health the active health check; if null, endpoints count as healthy from the start
 * @param closesWhenDown whether an endpoint's connections and sessions are closed when it turns unhealthy
 * @param certificateForwarding the part of a client's certificate chain that endpoints get
 * @param errorStatuses the statuses for requests that no endpoint accepts
 */
public record Pool(
        String name,
        BalancerPlan plan,
        List<Endpoint> endpoints,
        HashKey hashKey,
        Protocol protocol,
        @Nullable UpstreamTls tls,
        ProxyProtocolHeader.@Nullable Version proxyHeader,
        @Nullable Persistence persistence,
        @Nullable HealthCheck health,
        Timeouts timeouts,
        RetryBudgetPolicy retryBudget,
        boolean closesWhenDown,
        CertificateForwarding certificateForwarding,
        ErrorStatuses errorStatuses) {

    public Pool {
        Objects.requireNonNull(name);
        Objects.requireNonNull(plan);
        endpoints = List.copyOf(endpoints);
    }

    /** Creates a pool that leaves the connections of unhealthy endpoints open, and forwards no certificates. */
    public Pool(
            String name,
            BalancerPlan plan,
            List<Endpoint> endpoints,
            HashKey hashKey,
            Protocol protocol,
            @Nullable UpstreamTls tls,
            ProxyProtocolHeader.@Nullable Version proxyHeader,
            @Nullable Persistence persistence,
            @Nullable HealthCheck health,
            Timeouts timeouts,
            RetryBudgetPolicy retryBudget) {
        this(
                name,
                plan,
                endpoints,
                hashKey,
                protocol,
                tls,
                proxyHeader,
                persistence,
                health,
                timeouts,
                retryBudget,
                /* closesWhenDown= */ false,
                CertificateForwarding.NONE,
                ErrorStatuses.HEADGATE);
    }

    /** Returns the hash key for a client of which only the address is known. */
    public HashKey.Source sourceKey() {
        return hashKey instanceof HashKey.Source source ? source : HashKey.Source.WHOLE;
    }

    /**
     * One server, or all servers that a DNS name resolves to. It is selected, limited and counted as a unit.
     *
     * @param id the same as in the plan: {@code site/address:port}
     * @param label the id as logs show it, with an IPv6 address in canonical form
     * @param healthPort the port of its health checks; null for that of the pool's check
     */
    public record Endpoint(
            String id,
            String label,
            String site,
            EndpointDestination destination,
            @Nullable Integer healthPort) {
        public Endpoint(String id, String site, EndpointDestination destination, @Nullable Integer healthPort) {
            this(id, AddressText.canonical(id), site, destination, healthPort);
        }

        public Endpoint(String id, String site, EndpointDestination destination) {
            this(id, site, destination, /* healthPort= */ null);
        }

        public Endpoint(String id, String site, InetSocketAddress address) {
            this(id, site, new EndpointDestination.Fixed(address));
        }

        /** Describes the endpoint's addresses for operators, or the reason why its name has none. */
        public String describeAddresses() {
            return destination instanceof EndpointDestination.Named(var name, var _) ? name.describe() : label;
        }

        /**
         * Returns the current address, or the first of several. For an unresolved name, returns a placeholder that
         * accepts no connections.
         */
        public SocketAddress address() {
            return switch (destination) {
                case EndpointDestination.Fixed(var address) -> address;
                case EndpointDestination.Unix(var address) -> address;
                case EndpointDestination.Named named -> {
                    List<InetSocketAddress> addresses = named.addresses();
                    yield addresses.isEmpty() ? named.unreachable() : addresses.getFirst();
                }
            };
        }
    }

    /** The protocol of upstream connections. */
    public enum Protocol {
        HTTP1,
        /** Negotiated by ALPN over TLS, and used with prior knowledge in clear text. */
        HTTP2,
        /** FastCGI 1.0, in the responder role. */
        FASTCGI,
        /** The binary protocol of uWSGI. */
        UWSGI
    }

    /** The headers of RFC 9440 that endpoints get from a request with a verified client certificate. */
    public enum CertificateForwarding {
        NONE,
        /** {@code Client-Cert}. */
        LEAF,
        /** {@code Client-Cert} and {@code Client-Cert-Chain}. */
        CHAIN
    }

    /** The part of a request that is hashed. */
    public sealed interface HashKey {
        /** The client's address, masked to a prefix. */
        record Source(int prefix4, int prefix6) implements HashKey {
            public static final Source WHOLE = new Source(32, 128);
        }

        /** A request header's value; the source when it is absent. */
        record Header(String name) implements HashKey {}

        /** A request cookie's value; the source when it is absent. */
        record Cookie(String name) implements HashKey {}

        /** The normalised path. */
        record Path() implements HashKey {}
    }

    /** Session persistence (sticky sessions), which sends a client's later requests to the same endpoint. */
    public sealed interface Persistence {
        /**
         * A signed cookie names the endpoint.
         *
         * @param ttl how long the browser keeps it; null for the session
         * @param secrets supplies the currently valid secrets, starting with the signing one. It returns the same list
         *     until they change, and is called for every request, on any thread
         * @param attributes the text after the value, without {@code Secure} and {@code Max-Age}
         * @param alwaysSecure whether it is {@code Secure} in clear text too
         */
        record SignedCookie(
                String name,
                @Nullable Duration ttl,
                Supplier<List<CookieSecret>> secrets,
                String attributes,
                boolean alwaysSecure)
                implements Persistence {
            /** The validity of a cookie without a TTL. Browsers usually discard a session cookie earlier. */
            public static final Duration SESSION = Duration.ofDays(1);
        }
    }

    /**
     * An active health check.
     *
     * @param policy the probe interval, and the thresholds at which the health status changes
     * @param probe the type and parameters of a probe
     * @param port the port to probe; null for the endpoint's own
     * @param proxyHeader the PROXY header that starts each probe's connection; null for none
     */
    public record HealthCheck(
            HealthPolicy policy,
            Probe probe,
            @Nullable Integer port,
            ProxyProtocolHeader.@Nullable Version proxyHeader,
            TlsMode tls) {
        /** Creates a check that uses TLS if the pool does. */
        public HealthCheck(
                HealthPolicy policy,
                Probe probe,
                @Nullable Integer port,
                ProxyProtocolHeader.@Nullable Version proxyHeader) {
            this(policy, probe, port, proxyHeader, new TlsMode.Inherited());
        }

        /** Creates a check of the endpoint's own port, without a PROXY header. */
        public HealthCheck(HealthPolicy policy, Probe probe) {
            this(policy, probe, null, null);
        }

        /** Returns the TLS configuration of probes to the endpoints of {@code pool}; null for clear text. */
        public @Nullable UpstreamTls tlsIn(Pool pool) {
            return switch (tls) {
                case TlsMode.Inherited() -> pool.tls();
                case TlsMode.Off() -> null;
                case TlsMode.Own(var own) -> own;
            };
        }

        /** Specifies whether the connections of probes use TLS. */
        public sealed interface TlsMode {
            /** Like the pool's requests. */
            record Inherited() implements TlsMode {}

            record Off() implements TlsMode {}

            record Own(UpstreamTls tls) implements TlsMode {}
        }

        /** Statuses {@code first..last}. */
        public record StatusRange(int first, int last) {
            /** Returns the range as the configuration spells it. */
            @Override
            public String toString() {
                return first == last ? Integer.toString(first) : first + "-" + last;
            }
        }

        /** The request of a health check, and its success criteria. */
        public sealed interface Probe {
            /** A probe over a TCP connection. */
            sealed interface Stream extends Probe {}

            /** A TCP connect, which passes if the endpoint accepts it. */
            record Tcp() implements Stream {}

            /** A conversation over TCP. */
            record Script(TcpScript script) implements Stream {}

            /**
             * A request without a body, in the pool's protocol.
             *
             * @param headers further request headers, by lower-case name
             * @param status which statuses pass
             * @param body text that the first 64 KiB of the body must contain, or null
             * @param host the Host header, or null for the endpoint's address
             */
            record Http(
                    String method,
                    String path,
                    Map<String, String> headers,
                    List<StatusRange> status,
                    @Nullable String body,
                    @Nullable String host)
                    implements Stream {
                /** Creates a GET without further headers. */
                public Http(String path, List<StatusRange> status, @Nullable String body, @Nullable String host) {
                    this("GET", path, Map.of(), status, body, host);
                }
            }

            /** The gRPC health protocol, {@code grpc.health.v1.Health/Check}. */
            record Grpc(String service) implements Stream {}

            /**
             * A UDP datagram.
             *
             * @param sendHex its payload, at least one byte
             * @param expectHex bytes that a reply must contain; empty if any reply passes
             * @param needsReply false if silence passes too, and only an ICMP error fails
             */
            record Udp(String sendHex, String expectHex, boolean needsReply) implements Probe {}

            /** A DNS query over UDP for the A records of {@code name}. The response code NOERROR passes. */
            record Dns(String name) implements Probe {}

            /**
             * A program, run without a shell. Exit code 0 passes.
             *
             * @param words the program, then its arguments
             * @param directory the working directory
             */
            record Command(List<String> words, Path directory) implements Probe {}
        }
    }

    /**
     * The timeouts of upstream connections.
     *
     * @param connect for a connection, TLS included
     * @param idle how long an unused connection is kept
     * @param response from the request's last byte to the response head, unless the route overrides it
     * @param read the longest pause in a response body; zero for no limit
     * @param readsPerTry whether a route's per-try timeout overrides {@code read} too
     */
    public record Timeouts(Duration connect, Duration idle, Duration response, Duration read, boolean readsPerTry) {
        public static final Timeouts DEFAULT =
                new Timeouts(Duration.ofSeconds(2), Duration.ofSeconds(60), Duration.ofSeconds(60));

        public Timeouts {
            requirePositive("connect", connect);
            requirePositive("idle", idle);
            requirePositive("response", response);
        }

        /** Creates timeouts that do not limit the pauses in a response body. */
        public Timeouts(Duration connect, Duration idle, Duration response) {
            this(connect, idle, response, /* read= */ Duration.ZERO, /* readsPerTry= */ false);
        }

        /** Returns the read timeout, or 0 for none, given the route's per-try timeout, or 0 if it has none. */
        public long readNanos(long perTryNanos) {
            return readsPerTry && perTryNanos > 0 ? perTryNanos : read.toNanos();
        }

        private static void requirePositive(String name, Duration timeout) {
            if (!timeout.isPositive()) {
                throw new IllegalArgumentException(name + ": " + timeout + " (expected: more than 0)");
            }
        }
    }

    /**
     * The retry budget, which limits retries to a share of the requests.
     *
     * @param percent of the requests of the last ten seconds, {@code 0..100}
     * @param minPerSecond retries always allowed, over all workers
     */
    public record RetryBudgetPolicy(int percent, int minPerSecond) {
        public static final RetryBudgetPolicy DEFAULT = new RetryBudgetPolicy(20, 3);
    }
}
