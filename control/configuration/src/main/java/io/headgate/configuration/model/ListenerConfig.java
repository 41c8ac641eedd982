package io.headgate.configuration.model;

import io.headgate.base.AddressText;
import io.headgate.configuration.yaml.ConfigKeyword;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.SizeRange;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.nftables.KernelListener;
import io.headgate.pki.CertifiedKey;
import io.headgate.proxy.message.ClientAccess;
import io.headgate.proxy.message.ForwardingTrust;
import io.headgate.proxy.route.ProxyHeaderPolicy;
import io.headgate.proxy.route.SocketFile;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The configuration of a listener: an address on which clients are served, and its protocol. */
public sealed interface ListenerConfig {

    /** How long a client may take for what it says first. */
    DurationBounds HEAD = new DurationBounds(Duration.ofMillis(100), Duration.ofHours(24));

    /** How long a client may be silent. */
    DurationBounds IDLE = new DurationBounds(Duration.ofSeconds(1), Duration.ofHours(24));

    /** Clients at a time. */
    IntRange CONNECTIONS = new IntRange(1, 10_000_000);

    int DEFAULT_CONNECTIONS = 10_000;

    /** Precedes the port of a listener on all IPv4 addresses. */
    String IPV4 = "ipv4:";

    SourcePosition source();

    String name();

    /** An IP literal and a port; {@link SocketFile#ADDRESS} for a listener on a Unix socket. */
    InetSocketAddress bind();

    /** Returns whether the address is {@code ipv4:PORT}. {@link #bind} then has {@code 0.0.0.0}. */
    boolean isIpv4Only();

    /** Returns the Unix socket that the listener uses, or null. */
    default @Nullable SocketFile socketFile() {
        return null;
    }

    /** Returns the TLS settings of an https listener or of a tcp listener that terminates TLS; otherwise null. */
    default Transport.@Nullable Tls termination() {
        if (this instanceof Tcp tcp) {
            return tcp.tls == null ? null : tcp.tls.settings;
        }
        return this instanceof Http http && http.transport instanceof Transport.Tls tls ? tls : null;
    }

    /** Returns the policy for client certificates of the {@link #termination}, or null. */
    default @Nullable ClientAuthConfig clientAuth() {
        Transport.Tls tls = termination();
        return tls == null ? null : tls.clientAuth();
    }

    /** Returns the issuer of a tcp listener's managed certificates, or null. Those of https belong to its hosts. */
    default @Nullable String issuer() {
        return this instanceof Tcp tcp && tcp.tls != null ? tcp.tls.issuer : null;
    }

    /** Returns whether the listener serves HTTP/3, and so has its port for UDP as well as for TCP. */
    default boolean http3() {
        return false;
    }

    /** Returns the address or the Unix socket as a configuration writes it. */
    default String address() {
        SocketFile file = socketFile();
        if (file != null) {
            return file.address();
        }
        return isIpv4Only() ? IPV4 + bind().getPort() : AddressText.of(bind());
    }

    /** Returns this listener on another IP address or port. It must not use a Unix socket. */
    default ListenerConfig withBind(InetSocketAddress bind) {
        if (socketFile() != null) {
            throw new IllegalStateException("listener " + name() + " uses a Unix socket");
        }
        boolean isIpv4Only = isIpv4Only() && bind.getAddress().equals(bind().getAddress());
        return switch (this) {
            case Http http -> http.toBuilder().bind(bind).isIpv4Only(isIpv4Only).build();
            case Tcp tcp ->
                new Tcp(
                        source(),
                        name(),
                        bind,
                        isIpv4Only,
                        /* socketFile= */ null,
                        tcp.target,
                        tcp.proxyProtocol,
                        tcp.headTimeout,
                        tcp.idleTimeout,
                        tcp.connections,
                        tcp.tls,
                        tcp.access);
            case Udp udp ->
                new Udp(source(), name(), bind, isIpv4Only, udp.shares, udp.idleTimeout, udp.sessions, udp.access);
            case Kernel kernel -> new Kernel(source(), name(), bind, kernel.transport, kernel.dataPlane, kernel.pool);
            case RateLimit service ->
                new RateLimit(
                        source(),
                        name(),
                        bind,
                        isIpv4Only,
                        service.tls,
                        service.trustedProxies,
                        service.connections,
                        service.descriptors);
        };
    }

    private static void checkTimeout(DurationBounds bounds, String name, Duration timeout) {
        if (!timeout.equals(DurationBounds.NONE)) {
            bounds.check(name, timeout);
        }
    }

    /** How the file calls what is spoken there. */
    String protocol();

    /**
     * An HTTP or HTTPS listener, whose requests are routed by virtual hosts.
     *
     * @param transport clear text or TLS
     * @param http2 whether HTTP/2 is accepted as well as HTTP/1.1: by ALPN under TLS, by prior knowledge in clear text
     * @param http3 whether HTTP/3 is served on the same UDP port, which requires TLS and an IP address
     * @param trustedProxies peers whose {@code Forwarded} and {@code X-Forwarded-*} headers are trusted
     * @param proxyProtocol the peers that begin with a PROXY header
     * @param dropsUnderscores whether only request headers whose names are letters, digits and hyphens are kept
     * @param forwarding the headers of trusted peers that are used, and not only passed on
     * @param errorPages by status, the bodies of errors for requests that have no route or cannot be read
     * @param externalPort the port that clients connect to, if something translates it to that of {@code bind}; else
     *     0. Redirects to HTTPS and {@code ${port}} use it, and endpoints get it in {@code X-Forwarded-Port}. Has no
     *     YAML key.
     */
    record Http(
            SourcePosition source,
            String name,
            InetSocketAddress bind,
            boolean isIpv4Only,
            @Nullable SocketFile socketFile,
            Transport transport,
            boolean http2,
            boolean http3,
            boolean dropsUnderscores,
            ForwardingTrust forwarding,
            Map<Integer, Page> errorPages,
            List<CidrBlock> trustedProxies,
            ProxyHeaderPolicy proxyProtocol,
            Timeouts timeouts,
            Limits limits,
            int externalPort)
            implements ListenerConfig {
        public static final boolean DEFAULT_HTTP2 = true;

        public Http {
            errorPages = Map.copyOf(errorPages);
            trustedProxies = List.copyOf(trustedProxies);
            if (externalPort != 0) {
                EndpointAddress.PORT.check("externalPort", externalPort);
            }
        }

        /** An error page. Its bytes are Latin-1 text, so that equal pages are equal. */
        public record Page(String contentType, String content) {}

        /** Returns a builder with the defaults of the configuration file. */
        public static Builder builder(SourcePosition source, String name, InetSocketAddress bind, Transport transport) {
            return new Builder(source, name, bind, transport);
        }

        /** Returns a builder for a changed copy. */
        public Builder toBuilder() {
            return builder(source, name, bind, transport)
                    .isIpv4Only(isIpv4Only)
                    .socketFile(socketFile)
                    .http2(http2)
                    .http3(http3)
                    .dropsUnderscores(dropsUnderscores)
                    .forwarding(forwarding)
                    .errorPages(errorPages)
                    .trustedProxies(trustedProxies)
                    .proxyProtocol(proxyProtocol)
                    .timeouts(timeouts)
                    .limits(limits)
                    .externalPort(externalPort);
        }

        /** Returns the same listener with this {@link #externalPort}. */
        public Http withExternalPort(int port) {
            return toBuilder().externalPort(port).build();
        }

        @Override
        public String protocol() {
            return switch (transport) {
                case Transport.ClearText _ -> "http";
                case Transport.Tls _ -> "https";
            };
        }

        /**
         * The timeouts of client connections.
         *
         * @param head from the first byte of a request to the end of its head
         * @param idle without a request on the connection
         * @param body the longest gap between two reads or writes of a body
         */
        public record Timeouts(Duration head, Duration idle, Duration body) {
            public static final DurationBounds BODY = new DurationBounds(Duration.ofSeconds(1), Duration.ofHours(24));
            public static final Timeouts DEFAULT =
                    new Timeouts(Duration.ofSeconds(10), Duration.ofSeconds(60), Duration.ofSeconds(30));

            public Timeouts {
                checkTimeout(HEAD, "head", head);
                checkTimeout(IDLE, "idle", idle);
                checkTimeout(BODY, "body", body);
            }
        }

        /**
         * The limits on client connections and request sizes.
         *
         * @param connections open at a time, all clients together
         * @param headBytes of a request's whole head
         * @param headers the number of headers in a request
         * @param requestLineBytes of the request line, at most {@code headBytes}
         * @param streams HTTP/2 or HTTP/3 streams open at a time on one connection
         */
        public record Limits(int connections, int headBytes, int headers, int requestLineBytes, int streams) {
            public static final SizeRange HEAD = new SizeRange(1 << 10, 1 << 20);
            public static final IntRange HEADERS = new IntRange(1, 1_000);
            public static final SizeRange REQUEST_LINE = new SizeRange(256, 64 << 10);
            public static final IntRange STREAMS = new IntRange(1, 10_000);
            public static final Limits DEFAULT = new Limits(DEFAULT_CONNECTIONS, 32 << 10, 100, 8 << 10, 128);

            public Limits {
                CONNECTIONS.check("connections", connections);
                HEAD.check("headBytes", headBytes);
                HEADERS.check("headers", headers);
                REQUEST_LINE.check("requestLineBytes", requestLineBytes);
                STREAMS.check("streams", streams);
                if (requestLineBytes > headBytes) {
                    throw new IllegalArgumentException("requestLineBytes: " + requestLineBytes
                            + " (expected: at most headBytes, " + headBytes + ")");
                }
            }
        }

        /** A builder of {@link Http}, which documents the values. Not thread-safe. */
        public static final class Builder {
            private final SourcePosition source;
            private final String name;
            private InetSocketAddress bind;
            private boolean isIpv4Only;
            private @Nullable SocketFile socketFile;
            private Transport transport;
            private boolean http2 = DEFAULT_HTTP2;
            private boolean http3;
            private boolean dropsUnderscores;
            private ForwardingTrust forwarding = ForwardingTrust.DEFAULT;
            private Map<Integer, Page> errorPages = Map.of();
            private List<CidrBlock> trustedProxies = List.of();
            private ProxyHeaderPolicy proxyProtocol = ProxyHeaderPolicy.OFF;
            private Timeouts timeouts = Timeouts.DEFAULT;
            private Limits limits = Limits.DEFAULT;
            private int externalPort;

            private Builder(SourcePosition source, String name, InetSocketAddress bind, Transport transport) {
                this.source = source;
                this.name = name;
                this.bind = bind;
                this.transport = transport;
            }

            public Builder bind(InetSocketAddress bind) {
                this.bind = bind;
                return this;
            }

            public Builder isIpv4Only(boolean isIpv4Only) {
                this.isIpv4Only = isIpv4Only;
                return this;
            }

            public Builder socketFile(@Nullable SocketFile socketFile) {
                this.socketFile = socketFile;
                return this;
            }

            public Builder transport(Transport transport) {
                this.transport = transport;
                return this;
            }

            public Builder http2(boolean http2) {
                this.http2 = http2;
                return this;
            }

            public Builder http3(boolean http3) {
                this.http3 = http3;
                return this;
            }

            public Builder forwarding(ForwardingTrust forwarding) {
                this.forwarding = forwarding;
                return this;
            }

            public Builder errorPages(Map<Integer, Page> errorPages) {
                this.errorPages = errorPages;
                return this;
            }

            public Builder dropsUnderscores(boolean dropsUnderscores) {
                this.dropsUnderscores = dropsUnderscores;
                return this;
            }

            public Builder trustedProxies(List<CidrBlock> trustedProxies) {
                this.trustedProxies = trustedProxies;
                return this;
            }

            public Builder proxyProtocol(ProxyHeaderPolicy proxyProtocol) {
                this.proxyProtocol = proxyProtocol;
                return this;
            }

            public Builder timeouts(Timeouts timeouts) {
                this.timeouts = timeouts;
                return this;
            }

            public Builder limits(Limits limits) {
                this.limits = limits;
                return this;
            }

            public Builder externalPort(int externalPort) {
                this.externalPort = externalPort;
                return this;
            }

            public Http build() {
                return new Http(
                        source,
                        name,
                        bind,
                        isIpv4Only,
                        socketFile,
                        transport,
                        http2,
                        http3,
                        dropsUnderscores,
                        forwarding,
                        errorPages,
                        trustedProxies,
                        proxyProtocol,
                        timeouts,
                        limits,
                        externalPort);
            }
        }
    }

    /** What is passed on as it comes, without being read as requests. */
    sealed interface Layer4 extends ListenerConfig {

        /** Names of the pools that its clients may get to, in the order of the file, each once. */
        Set<String> pools();
    }

    /**
     * A listener that forwards TCP connections.
     *
     * @param proxyProtocol the peers that begin with a PROXY header, which cannot be optional
     * @param headTimeout the timeout for the data read before an endpoint is chosen: a PROXY header, a ClientHello, or
     *     the whole TLS handshake
     * @param idleTimeout the maximum time without a byte in either direction
     * @param connections the maximum number of concurrent connections
     * @param tls null if TLS is not terminated
     * @param access null if all clients are allowed
     */
    record Tcp(
            SourcePosition source,
            String name,
            InetSocketAddress bind,
            boolean isIpv4Only,
            @Nullable SocketFile socketFile,
            Target target,
            ProxyHeaderPolicy proxyProtocol,
            Duration headTimeout,
            Duration idleTimeout,
            int connections,
            @Nullable TcpTls tls,
            @Nullable ClientAccess access)
            implements Layer4 {
        public static final Duration DEFAULT_HEAD = Duration.ofSeconds(10);
        public static final Duration DEFAULT_IDLE = Duration.ofHours(1);

        public Tcp {
            checkTimeout(HEAD, "headTimeout", headTimeout);
            checkTimeout(IDLE, "idleTimeout", idleTimeout);
            CONNECTIONS.check("connections", connections);
        }

        /** Creates a listener without TLS, for all clients. */
        public Tcp(
                SourcePosition source,
                String name,
                InetSocketAddress bind,
                @Nullable SocketFile socketFile,
                Target target,
                List<CidrBlock> proxyProtocolFrom,
                Duration headTimeout,
                Duration idleTimeout,
                int connections) {
            this(
                    source,
                    name,
                    bind,
                    /* isIpv4Only= */ false,
                    socketFile,
                    target,
                    ProxyHeaderPolicy.listed(CidrBlock.networks(proxyProtocolFrom)),
                    headTimeout,
                    idleTimeout,
                    connections,
                    /* tls= */ null,
                    /* access= */ null);
        }

        @Override
        public String protocol() {
            return "tcp";
        }

        @Override
        public Set<String> pools() {
            return target.pools();
        }
    }

    /**
     * The TLS termination of a tcp listener.
     *
     * @param alpn the application protocols, in order of preference; empty to negotiate none
     * @param issuer null if only the certificates in {@code settings} are served
     * @param names the names and wildcards that get certificates from the issuer
     */
    record TcpTls(
            Transport.Tls settings,
            List<String> alpn,
            @Nullable String issuer,
            List<HostPattern> names) {
        public TcpTls {
            alpn = List.copyOf(alpn);
            names = List.copyOf(names);
        }
    }

    /** Where connections go. */
    sealed interface Target {

        /** See {@link Layer4#pools}. */
        Set<String> pools();

        /** All of them to one pool. */
        record ToPool(String pool) implements Target {
            @Override
            public Set<String> pools() {
                return Set.of(pool);
            }
        }

        /** Each to one of several pools, drawn by weight. Has no YAML key. */
        record Split(List<Share> shares) implements Target {
            public Split {
                shares = List.copyOf(shares);
            }

            @Override
            public Set<String> pools() {
                return Share.pools(shares);
            }
        }

        /**
         * To the pool of the name that a TLS client asks for in its ClientHello.
         *
         * @param names at least one, no pattern twice; the most exact one wins
         * @param otherwise for other names, for clients that give none, and for what is not TLS; null: these are closed
         */
        record ByServerName(
                List<ServerName> names, @Nullable String otherwise) implements Target {
            public ByServerName {
                names = List.copyOf(names);
                if (names.isEmpty()) {
                    throw new IllegalArgumentException("names: none (expected: at least one)");
                }
            }

            @Override
            public Set<String> pools() {
                Set<String> pools = new LinkedHashSet<>();
                names.forEach(name -> pools.addAll(Share.pools(name.shares())));
                if (otherwise != null) {
                    pools.add(otherwise);
                }
                return pools;
            }
        }
    }

    /** A name that TLS clients ask for, and the pools that get their connections. YAML can express only one pool. */
    record ServerName(HostPattern pattern, List<Share> shares) {
        public ServerName {
            shares = List.copyOf(shares);
        }

        public ServerName(HostPattern pattern, String pool) {
            this(pattern, List.of(new Share(pool, 1)));
        }
    }

    /**
     * A share of the connections or UDP sessions. If no share of a list has a weight, all clients are rejected.
     *
     * @param pool null: the clients of this share are rejected
     * @param weight {@code 0..1000000}
     */
    record Share(@Nullable String pool, int weight) {
        public Share {
            ActionConfig.WeightedPool.WEIGHT.check("weight", weight);
        }

        private static Set<String> pools(List<Share> shares) {
            Set<String> pools = new LinkedHashSet<>();
            for (Share share : shares) {
                if (share.pool != null) {
                    pools.add(share.pool);
                }
            }
            return pools;
        }
    }

    /**
     * Datagrams.
     *
     * @param shares where sessions go; YAML can express only one pool
     * @param idleTimeout how long a client keeps its endpoint without a datagram in either direction
     * @param sessions clients that have an endpoint, at a time
     * @param access null if all clients are allowed
     */
    record Udp(
            SourcePosition source,
            String name,
            InetSocketAddress bind,
            boolean isIpv4Only,
            List<Share> shares,
            Duration idleTimeout,
            int sessions,
            @Nullable ClientAccess access)
            implements Layer4 {
        public static final Duration DEFAULT_IDLE = Duration.ofSeconds(30);

        public Udp {
            shares = List.copyOf(shares);
            IDLE.check("idleTimeout", idleTimeout);
            CONNECTIONS.check("sessions", sessions);
        }

        /** Creates a listener for all clients. */
        public Udp(
                SourcePosition source,
                String name,
                InetSocketAddress bind,
                List<Share> shares,
                Duration idleTimeout,
                int sessions) {
            this(source, name, bind, /* isIpv4Only= */ false, shares, idleTimeout, sessions, /* access= */ null);
        }

        @Override
        public String protocol() {
            return "udp";
        }

        @Override
        public Set<String> pools() {
            return Share.pools(shares);
        }
    }

    /**
     * Connections or datagrams that do not come by: the kernel forwards them.
     *
     * @param dataPlane never {@link DataPlane#PROXY}
     */
    record Kernel(
            SourcePosition source,
            String name,
            InetSocketAddress bind,
            KernelListener.Protocol transport,
            DataPlane dataPlane,
            String pool)
            implements Layer4 {

        public Kernel {
            if (dataPlane == DataPlane.PROXY) {
                throw new IllegalArgumentException("dataPlane: proxy (expected: one that the kernel has)");
            }
        }

        /** Always false: the rules are for the IP version of the address in any case. */
        @Override
        public boolean isIpv4Only() {
            return false;
        }

        @Override
        public String protocol() {
            return transport.word();
        }

        @Override
        public Set<String> pools() {
            return Set.of(pool);
        }
    }

    /**
     * A listener for Envoy's rate limit service, which external proxies query to check requests against limits.
     *
     * @param tls null for plaintext
     * @param trustedProxies the only peers that may send requests; if empty, every peer that can connect may
     * @param connections the maximum number of concurrent connections
     * @param descriptors the descriptors that requests are matched against, in file order
     */
    record RateLimit(
            SourcePosition source,
            String name,
            InetSocketAddress bind,
            boolean isIpv4Only,
            @Nullable RateLimitTls tls,
            List<CidrBlock> trustedProxies,
            int connections,
            List<Descriptor> descriptors)
            implements ListenerConfig {

        public RateLimit {
            trustedProxies = List.copyOf(trustedProxies);
            descriptors = List.copyOf(descriptors);
            CONNECTIONS.check("connections", connections);
        }

        @Override
        public String protocol() {
            return "rate-limit";
        }
    }

    /**
     * What a listener for inquiries speaks.
     *
     * @param clientAuthority whose certificates clients have to show; null: none
     */
    record RateLimitTls(
            Certificate certificate,
            TlsVersion minVersion,
            @Nullable Path clientAuthority) {}

    /**
     * What proxies say of a request, and the limit that is for it.
     *
     * @param domain whose words these are
     * @param entries at least one; those without a value say the key of the limit, part by part
     */
    record Descriptor(String domain, List<Entry> entries, String limit) {
        public Descriptor {
            entries = List.copyOf(entries);
        }

        /**
         * A name, and what it has to have.
         *
         * @param value null: anything
         */
        public record Entry(String name, @Nullable String value) {}
    }

    /** The component and method that forward a layer-4 listener's packets. */
    enum DataPlane implements ConfigKeyword {
        /** This process. */
        PROXY("proxy"),
        /** The kernel, which translates addresses: endpoints see this machine's. */
        NAT("nat"),
        /** The kernel; endpoints see the client's address, and route replies through this machine. */
        TRANSPARENT_NAT("transparent-nat"),
        /**
         * The kernel, which sends packets on as they are; endpoints have the listener's address, and reply directly.
         */
        DIRECT("direct");

        private final String word;

        DataPlane(String word) {
            this.word = word;
        }

        @Override
        public String word() {
            return word;
        }
    }

    /** What is under HTTP. */
    sealed interface Transport {

        /** Returns the response to requests over plain HTTP, if it is a redirect. */
        @Nullable
        HttpsRedirect redirect();

        /** Protocol {@code http}; with {@code redirect} every request is answered with a redirect to https. */
        record ClearText(@Nullable HttpsRedirect redirect) implements Transport {}

        /**
         * Protocol {@code https}, and the part of its settings that a tcp listener shares.
         *
         * @param certificates in order of preference; may be empty if a host of the listener has an issuer
         * @param ciphers IANA names of the TLS 1.2 suites, in order of preference; empty: the defaults
         * @param groups names from {@link TlsAlgorithms#groups}, in order of preference; empty: the defaults
         * @param clientAuth the policy of hosts without their own; null: clients are not asked for certificates
         * @param names what applies to particular SNI names, before {@code certificates}
         * @param defaultSni the name, in lower case, that stands in for the SNI name of a client that sends none
         * @param redirect the response to plain HTTP; null: such a connection is closed
         */
        record Tls(
                List<Certificate> certificates,
                TlsVersion minVersion,
                List<String> ciphers,
                List<String> groups,
                @Nullable ClientAuthConfig clientAuth,
                TlsNames names,
                @Nullable String defaultSni,
                @Nullable HttpsRedirect redirect)
                implements Transport {
            public Tls {
                certificates = List.copyOf(certificates);
                ciphers = List.copyOf(ciphers);
                groups = List.copyOf(groups);
            }

            /** Creates settings without a default name. */
            public Tls(
                    List<Certificate> certificates,
                    TlsVersion minVersion,
                    List<String> ciphers,
                    List<String> groups,
                    @Nullable ClientAuthConfig clientAuth,
                    TlsNames names) {
                this(
                        certificates,
                        minVersion,
                        ciphers,
                        groups,
                        clientAuth,
                        names,
                        /* defaultSni= */ null,
                        /* redirect= */ null);
            }

            /** Creates settings under which the names in the certificates decide which one is served. */
            public Tls(
                    List<Certificate> certificates,
                    TlsVersion minVersion,
                    List<String> ciphers,
                    List<String> groups,
                    @Nullable ClientAuthConfig clientAuth) {
                this(certificates, minVersion, ciphers, groups, clientAuth, TlsNames.NONE);
            }

            /** Returns the same settings with these {@link #names}. */
            public Tls withNames(TlsNames others) {
                return new Tls(certificates, minVersion, ciphers, groups, clientAuth, others, defaultSni, redirect);
            }

            /** Returns the same settings with this {@link #redirect}. */
            public Tls withRedirect(@Nullable HttpsRedirect other) {
                return new Tls(certificates, minVersion, ciphers, groups, clientAuth, names, defaultSni, other);
            }
        }
    }

    /**
     * The certificates and passthrough rules of an https listener, by SNI name. The most exact pattern of both lists
     * decides; of equal ones, the first that is passed through, and else the first. Has no YAML key.
     *
     * @param passthrough names whose connections are relayed without being decrypted. Requests for them get 421.
     * @param isolated whether a request also gets 421 if its host selects another pattern than its SNI name does
     */
    record TlsNames(List<NamedCertificate> certificates, List<ServerName> passthrough, boolean isolated) {
        public static final TlsNames NONE = new TlsNames(List.of(), List.of(), /* isolated= */ false);

        public TlsNames {
            certificates = List.copyOf(certificates);
            passthrough = List.copyOf(passthrough);
        }
    }

    /**
     * The certificates for an SNI name, whichever names they contain. A key keeps its TLS sessions for as long as it is
     * the same instance.
     *
     * @param keys a client gets the first that it can verify; with none, its handshake is rejected
     */
    record NamedCertificate(HostPattern pattern, List<CertifiedKey> keys) {
        public NamedCertificate {
            keys = List.copyOf(keys);
        }
    }

    /** The oldest TLS version accepted. */
    enum TlsVersion implements ConfigKeyword {
        TLS_1_2("1.2"),
        TLS_1_3("1.3");

        private final String word;

        TlsVersion(String word) {
            this.word = word;
        }

        @Override
        public String word() {
            return word;
        }
    }

    /**
     * A certificate chain and its key, both absolute, checked to belong together.
     *
     * @param key the key, or the password of a PKCS #12 archive; the same file as {@code cert} if that needs neither
     * @param certified what was read from them; null where they are on other machines only
     */
    record Certificate(
            SourcePosition source,
            Path cert,
            Path key,
            @Nullable CertifiedKey certified) {
        /** Returns a certificate that has no files. Status and messages show {@code name} in their place. */
        public static Certificate inMemory(SourcePosition source, String name, CertifiedKey certified) {
            return new Certificate(source, Path.of(name), Path.of(name), certified);
        }

        /**
         * What clients are shown.
         *
         * @throws IllegalStateException if the files were not there
         */
        public CertifiedKey served() {
            if (certified == null) {
                throw new IllegalStateException(cert + ", " + key + " (expected: files of this machine)");
            }
            return certified;
        }
    }

    /**
     * The redirect of a listener's requests over plain HTTP.
     *
     * @param status 301, 302, 303, 307 or 308
     * @param port of the https listener as clients see it
     */
    record HttpsRedirect(int status, int port) {
        public static final int DEFAULT_STATUS = 308;
        public static final int DEFAULT_PORT = 443;

        public HttpsRedirect {
            RedirectConfig.checkStatus(status);
            EndpointAddress.PORT.check("port", port);
        }
    }
}
