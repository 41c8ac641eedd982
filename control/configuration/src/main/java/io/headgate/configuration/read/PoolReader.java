package io.headgate.configuration.read;

import io.headgate.base.WildcardAddresses;
import io.headgate.configuration.datastore.DataStoreReader;
import io.headgate.configuration.model.BalancingPolicyConfig;
import io.headgate.configuration.model.BalancingPolicyConfig.HashKey;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.HealthCheckConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.PersistenceConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.PoolConfig.Ejection;
import io.headgate.configuration.model.PoolConfig.ForwardedCertificates;
import io.headgate.configuration.model.PoolConfig.Limits;
import io.headgate.configuration.model.PoolConfig.Protocol;
import io.headgate.configuration.model.PoolConfig.ProxyProtocol;
import io.headgate.configuration.model.PoolConfig.RetryBudget;
import io.headgate.configuration.model.PoolConfig.StatusConvention;
import io.headgate.configuration.model.PoolConfig.Timeouts;
import io.headgate.configuration.model.PoolConfig.Tls;
import io.headgate.configuration.model.PoolConfig.WhenAllDown;
import io.headgate.configuration.yaml.ConfigKeyword;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.DeclaredNames;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.SpellingSuggestions;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.nftables.KernelListener;
import io.headgate.pki.CertifiedKey;
import io.headgate.proxy.upstream.Pool;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads one upstream pool from the configuration. */
final class PoolReader {
    private static final int MYSQL_PORT = 3306;

    private enum Policy implements ConfigKeyword {
        ROUND_ROBIN("round-robin"),
        LEAST_REQUEST("least-request"),
        PEAK_EWMA("peak-ewma"),
        RANDOM("random"),
        MAGLEV("maglev");

        private final String word;

        Policy(String word) {
            this.word = word;
        }

        @Override
        public String word() {
            return word;
        }
    }

    /** Netty asks a TLS client for no other kind of key, so the endpoint would get no certificate. */
    private static final List<String> CLIENT_KEY_ALGORITHMS = List.of("RSA", "EC");

    /** RFC 5280, section 4.2.1.6. Without {@code *}, which would be compared literally. The length is SPIFFE's. */
    private static final TextRule URI_SAN = new TextRule(
            Pattern.compile("(?!URI:)[A-Za-z][A-Za-z0-9+.-]*:[!-~&&[^*]]+"),
            2_048,
            "an absolute URI without wildcards, such as spiffe://example.org/api");

    private final EndpointReader endpoints;
    private final DeclaredNames limitNames;
    private final DeclaredNames dataStores;
    private final PoolReferences users;
    private final Predicate<String> isFilled;
    private final ReferencedFiles files;

    /** @param isFilled whether replicas of a pool bring their own endpoints, so that it may have none */
    PoolReader(
            DeclaredNames sites,
            DeclaredNames limits,
            DeclaredNames dataStores,
            PoolReferences users,
            Predicate<String> isFilled,
            ReferencedFiles files) {
        this.endpoints = new EndpointReader(sites, files);
        limitNames = limits;
        this.dataStores = dataStores;
        this.users = users;
        this.isFilled = isFilled;
        this.files = files;
    }

    @Nullable
    PoolConfig read(Named entry) {
        YamlValue value = entry.value();
        boolean isFree = users.ofLayer4(entry.name()) == null;
        PoolConfig known = isFree ? files.accepted().pool(value.node()) : null;
        if (known != null
                && known.source().equals(entry.keyAt())
                && users.ofSplitCookie(entry.name(), known.persistence()) == null
                && limitNames.referAll(known.rateLimits())
                && DataStoreReader.refer(known.follows(), dataStores)) {
            endpoints.refer(value.peek("endpoints"));
            return known;
        }
        int before = value.problems().count();
        PoolConfig pool = value.object(section -> pool(section, entry));
        // What else it depends on: files that it names, for whom the PROXY protocol is spoken, and whether it may be
        // empty.
        if (isFree
                && pool != null
                && !(pool.endpoints().isEmpty() && pool.srvNames().isEmpty())
                && !namesFiles(pool)
                && pool.proxyProtocol() == null
                && value.problems().count() == before) {
            files.accepted().keep(value.node(), pool);
        }
        return pool;
    }

    private static boolean namesFiles(PoolConfig pool) {
        return pool.usesTls()
                || pool.health() instanceof HealthCheckConfig.Command
                || pool.endpoints().stream()
                        .anyMatch(endpoint -> endpoint.address().isSocket());
    }

    private static boolean abandonsMysqlHandshake(@Nullable HealthCheckConfig health, EndpointConfig endpoint) {
        if (!(health instanceof HealthCheckConfig.Tcp tcp) || tcp.script() != null) {
            return false;
        }
        Integer port = endpoint.healthPort() == null ? tcp.target().port() : endpoint.healthPort();
        return (port == null ? endpoint.address().port() : port) == MYSQL_PORT;
    }

    private @Nullable PoolConfig pool(YamlSection section, Named entry) {
        var policy = policy(section);
        var persistence = section.read("persistence", value -> value.object(PersistenceReader::persistence));
        var protocol = section.word("protocol", PoolConfig.DEFAULT_PROTOCOL, Protocol.values());
        var tls = section.read("tls", value -> value.object(settings -> tls(settings, files)));
        var forwarded = section.read("forward-client-certificate", value -> value.word(ForwardedCertificates.values()));
        var proxyProtocol = section.read("proxy-protocol", value -> value.word(ProxyProtocol.values()));
        YamlValue check = section.find("health");
        var health = check == null ? null : new HealthCheckReader(protocol, proxyProtocol != null, files).read(check);
        var ejection = ejectionOrOff(section);
        var limits = section.object("limits", PoolReader::limits);
        var retryBudget = section.object("retry-budget", PoolReader::retryBudget);
        var timeouts = section.object("timeouts", PoolReader::timeouts);
        var slowStart = section.read("slow-start", PoolConfig.DEFAULT_SLOW_START, PoolReader::slowStart);
        // The check of a database often selects the primary, so an endpoint that fails it is the wrong one.
        boolean failsClosed = users.hasTcpListener(entry.name());
        var panic = section.percent("panic", failsClosed ? 0 : PoolConfig.DEFAULT_PANIC_PERCENT);
        var whenAllDown = section.word(
                "when-all-down",
                failsClosed ? WhenAllDown.REFUSE : PoolConfig.DEFAULT_WHEN_ALL_DOWN,
                WhenAllDown.values());
        boolean closeWhenDown = section.flag("close-when-down", false);
        if (closeWhenDown) {
            checkCloseWhenDown(section, entry.name(), check != null);
        }
        var statuses = section.word("error-statuses", PoolConfig.DEFAULT_ERROR_STATUSES, StatusConvention.values());
        List<String> rateLimits = section.read("rate-limits", List.of(), limitNames::referEach);
        var follows = DataStoreReader.follows(section, dataStores);
        boolean mayBeEmpty = isFilled.test(entry.name());
        var entries = section.require("endpoints", value -> endpoints.read(value, mayBeEmpty));
        var servers = endpoints.withDrains(entries == null ? null : entries.endpoints(), section.find("drained"));
        List<PoolConfig.SrvName> srvNames = entries == null ? List.of() : entries.srvNames();
        for (PoolConfig.SrvName srv : srvNames) {
            String conflict = healthPortConflict(srv.healthPort(), check, health);
            if (conflict != null) {
                reject(entry, srv.source(), srv.name() + " " + conflict);
            }
        }
        if (policy instanceof BalancingPolicyConfig.Maglev(var hash)
                && persistence != null
                && sameKey(hash, persistence)) {
            section.warn(
                    "persistence",
                    "policy maglev already hashes the same key to one endpoint. Use only one of the two.");
        }
        String split = users.ofSplitCookie(entry.name(), persistence);
        if (split != null) {
            section.conflict(
                    "persistence", split + " sets a cookie of the same name for its split. Rename one of the two.");
        }
        refuseMisfits(section, entry.name(), protocol, policy, persistence);
        if (servers != null) {
            refuseUnforwardable(entry, servers);
            if (servers.stream().anyMatch(endpoint -> abandonsMysqlHandshake(health, endpoint))) {
                section.warn(
                        "health",
                        "MySQL blocks an address that keeps connecting without a handshake."
                                + " If this port is MySQL's or MariaDB's, use tcp: mysql.");
            }
            for (EndpointConfig endpoint : servers) {
                String conflict = endpoint.address().isSocket()
                        ? socketConflict(entry.name(), endpoint, health)
                        : healthPortConflict(endpoint.healthPort(), check, health);
                if (conflict != null) {
                    reject(entry, endpoint, conflict);
                }
            }
        }
        if (limits == null || retryBudget == null || timeouts == null || servers == null) {
            return null;
        }
        return PoolConfig.builder(entry.keyAt(), entry.name())
                .policy(policy)
                .persistence(persistence)
                .protocol(protocol)
                .tls(tls)
                .forwardClientCertificate(forwarded)
                .proxyProtocol(proxyProtocol)
                .health(health)
                .ejection(ejection)
                .slowStart(slowStart)
                .limits(limits)
                .retryBudget(retryBudget)
                .panicPercent(panic)
                .whenAllDown(whenAllDown)
                .closeWhenDown(closeWhenDown)
                .errorStatuses(statuses)
                .timeouts(timeouts)
                .rateLimits(rateLimits)
                .endpoints(servers)
                .srvNames(srvNames)
                .follows(follows)
                .build();
    }

    /** Rejects settings that are incompatible with the way the pool is used. */
    private void refuseMisfits(
            YamlSection section,
            String name,
            Protocol protocol,
            BalancingPolicyConfig policy,
            @Nullable PersistenceConfig persistence) {
        String layer4 = users.ofLayer4(name);
        if (layer4 != null) {
            section.conflict(
                    "rate-limits", layer4 + " uses this pool and does not parse requests. Remove rate-limits.");
            String packets = users.ofPackets(name);
            if (packets != null) {
                section.conflict("tls", packets + " uses this pool and forwards packets unchanged. Remove tls.");
            }
            section.conflict(
                    "forward-client-certificate",
                    layer4 + " uses this pool and does not parse requests. Remove forward-client-certificate.");
            if (protocol == Protocol.FASTCGI || protocol == Protocol.UWSGI) {
                section.conflict("protocol", layer4 + " uses this pool and forwards bytes unchanged. Remove protocol.");
            }
            if (policy instanceof BalancingPolicyConfig.Maglev(var hash) && !(hash instanceof HashKey.SourceAddress)) {
                section.conflict("hash", layer4 + " uses this pool and does not parse requests. Use hash: source.");
            }
            if (persistence != null && !(persistence instanceof PersistenceConfig.SourceAddress)) {
                section.conflict(
                        "persistence",
                        layer4 + " uses this pool and does not parse requests. Use persistence by source.");
            }
        }
        String kernel = users.ofKernel(name);
        if (kernel != null) {
            section.conflict(
                    "proxy-protocol",
                    kernel + " uses this pool and forwards in the kernel, which cannot add a PROXY header."
                            + " Remove proxy-protocol.");
            section.conflict(
                    "follows",
                    kernel + " uses this pool and forwards in the kernel, so Headgate cannot close its connections to"
                            + " a former writer. Use data-plane: proxy.");
            if (policy instanceof BalancingPolicyConfig.LeastRequest
                    || policy instanceof BalancingPolicyConfig.PeakEwma) {
                section.conflict(
                        "policy",
                        kernel + " uses this pool and forwards in the kernel, so Headgate cannot measure load."
                                + " Use maglev, random or round-robin.");
            }
        }
        checkProxyProtocol(section, name, protocol);
    }

    private void checkProxyProtocol(YamlSection section, String name, Protocol protocol) {
        String datagrams = users.ofDatagrams(name);
        String requests = users.ofRequests(name);
        if (datagrams != null) {
            section.conflict(
                    "proxy-protocol",
                    datagrams
                            + " uses this pool, but the PROXY protocol does not work over UDP. Remove proxy-protocol.");
        } else if (requests != null && protocol != Protocol.HTTP1) {
            String reason = protocol == Protocol.HTTP2
                    ? "whose connections carry the requests of many clients. Use protocol: http1, or X-Forwarded-For."
                    : "which sends the client's address in REMOTE_ADDR. Remove proxy-protocol.";
            section.conflict(
                    "proxy-protocol", requests + " uses this pool with protocol " + protocol.word() + ", " + reason);
        }
    }

    private void checkCloseWhenDown(YamlSection section, String name, boolean isChecked) {
        String kernel = users.ofKernel(name);
        if (kernel != null) {
            section.conflict(
                    "close-when-down",
                    kernel + " uses this pool and forwards in the kernel, so Headgate has no connections to close."
                            + " Remove close-when-down.");
        } else if (!isChecked) {
            section.conflict("close-when-down", "requires a health check. Add health to the pool.");
        }
    }

    /** Returns why a Unix socket cannot be an endpoint of this pool, or null. */
    private @Nullable String socketConflict(String pool, EndpointConfig endpoint, @Nullable HealthCheckConfig health) {
        String user = users.ofPackets(pool);
        if (user != null) {
            return "is a Unix socket, but " + user + " uses this pool and forwards packets (expected: host:port)";
        }
        if (health instanceof HealthCheckConfig.Udp || health instanceof HealthCheckConfig.Dns) {
            return "is a Unix socket, which cannot be checked over UDP. Use an http, tcp, grpc or command check.";
        }
        if (endpoint.healthPort() != null || (health != null && health.target().port() != null)) {
            return "is a Unix socket, which cannot be checked on a port."
                    + " Set health-port on the other endpoints only, instead of health.port.";
        }
        return null;
    }

    /** Returns why an endpoint cannot have its {@code health-port}, or null. */
    private static @Nullable String healthPortConflict(
            @Nullable Integer healthPort, @Nullable YamlValue check, @Nullable HealthCheckConfig health) {
        if (healthPort == null) {
            return null;
        }
        if (check == null) {
            return "has a health-port, but the pool has no health check. Add health to the pool.";
        }
        if (health instanceof HealthCheckConfig.Command) {
            return "has a health-port, which does not apply to command checks";
        }
        if (health != null && health.target().proxyProtocol() && check.peek("proxy-protocol") == null) {
            return "has a health-port, which may not expect the pool's PROXY header."
                    + " Set health.proxy-protocol to true or false.";
        }
        return null;
    }

    private static void reject(Named pool, EndpointConfig endpoint, String problem) {
        reject(pool, endpoint.source(), endpoint.address() + " " + problem);
    }

    private static void reject(Named pool, SourcePosition at, String message) {
        pool.value()
                .problems()
                .error(ConfigProblem.Kind.CONFLICT, at, pool.value().path() + ".endpoints", message);
    }

    /** Refuses endpoints that the kernel cannot send a listener's packets to. What is behind a name shows later. */
    private void refuseUnforwardable(Named entry, List<EndpointConfig> endpoints) {
        for (ListenerConfig.Kernel listener : users.forwardedTo(entry.name())) {
            boolean direct = listener.dataPlane() == ListenerConfig.DataPlane.DIRECT;
            for (EndpointConfig endpoint : endpoints) {
                InetAddress ip = AddressReader.unbracketed(endpoint.address().host());
                String expected = ip == null
                        ? null
                        : KernelListener.misfit(
                                listener.bind(),
                                direct,
                                new InetSocketAddress(
                                        WildcardAddresses.toLoopback(ip),
                                        endpoint.address().port()));
                if (expected != null) {
                    reject(
                            entry,
                            endpoint,
                            "cannot be an endpoint of listener " + listener.name()
                                    + " at " + BoundAddresses.shown(listener.bind()) + " (expected: " + expected
                                    + ")");
                }
            }
        }
    }

    private static @Nullable Duration slowStart(YamlValue value) {
        DurationBounds upToLongest = new DurationBounds(Duration.ZERO, PoolConfig.SLOW_START.max());
        Duration slowStart = value.duration(upToLongest);
        return slowStart == null || slowStart.isZero() || PoolConfig.SLOW_START.contains(slowStart)
                ? slowStart
                : value.wrong("0s, or " + PoolConfig.SLOW_START);
    }

    private static BalancingPolicyConfig policy(YamlSection section) {
        var policy = section.word("policy", Policy.ROUND_ROBIN, Policy.values());
        HashKey hash = section.read("hash", new HashKey.SourceAddress(), PoolReader::hashKey);
        if (policy != Policy.MAGLEV) {
            section.conflict("hash", "requires policy maglev, but the policy is " + policy.word());
        }
        return switch (policy) {
            case ROUND_ROBIN -> new BalancingPolicyConfig.RoundRobin();
            case LEAST_REQUEST -> new BalancingPolicyConfig.LeastRequest();
            case PEAK_EWMA -> new BalancingPolicyConfig.PeakEwma();
            case RANDOM -> new BalancingPolicyConfig.Random();
            case MAGLEV -> new BalancingPolicyConfig.Maglev(hash);
        };
    }

    private static @Nullable HashKey hashKey(YamlValue value) {
        String expected = "source, path, header:NAME or cookie:NAME";
        String text = value.text(new TextRule(TextRule.ANY.pattern(), 256, expected));
        if (text == null) {
            return null;
        }
        int colon = text.indexOf(':');
        String kind = colon < 0 ? text : text.substring(0, colon + 1);
        String name = colon < 0 ? "" : text.substring(colon + 1);
        boolean named = TextRule.TOKEN.accepts(name);
        return switch (kind) {
            case "source" -> new HashKey.SourceAddress();
            case "path" -> new HashKey.Path();
            case "header:" -> named ? new HashKey.Header(name.toLowerCase(Locale.ROOT)) : value.wrong(expected);
            case "cookie:" -> named ? new HashKey.Cookie(name) : value.wrong(expected);
            default -> {
                var nearest = SpellingSuggestions.to(kind, List.of("source", "path", "header:", "cookie:"));
                yield value.wrong(
                        nearest.stream()
                                .map(n -> n.endsWith(":") ? n + name : n)
                                .toList(),
                        expected);
            }
        };
    }

    private static boolean sameKey(HashKey hash, PersistenceConfig persistence) {
        return switch (hash) {
            case HashKey.SourceAddress() -> persistence instanceof PersistenceConfig.SourceAddress;
            case HashKey.Header(var name) -> persistence.equals(new PersistenceConfig.Header(name));
            case HashKey.Cookie _, HashKey.Path _ -> false;
        };
    }

    /** Reads the TLS settings of a pool or of its health check. */
    static Tls tls(YamlSection section, ReferencedFiles files) {
        Path named = section.read("ca", files::authorities);
        String serverName = section.read("server-name", value -> value.text(TextRule.HOST));
        List<String> sans = section.read("uri-sans", List.of(), PoolReader::uriSans);
        boolean verify = section.flag("verify", true);
        if (!verify) {
            section.conflict("uri-sans", "has no effect with verify: false. Remove one of the two.");
        }
        return new Tls(
                named == null ? files.systemAuthorities() : named,
                serverName,
                verify,
                clientCertificate(section, files),
                /* authorities= */ List.of(),
                sans);
    }

    private static @Nullable List<String> uriSans(YamlValue value) {
        List<String> uris =
                value.isEmptyList() ? value.wrong("at least one URI") : value.list(item -> item.text(URI_SAN));
        return uris == null ? null : uris.stream().map(uri -> "URI:" + uri).toList();
    }

    static ListenerConfig.@Nullable Certificate clientCertificate(YamlSection section, ReferencedFiles files) {
        YamlValue cert = section.find("cert");
        YamlValue separateKey = section.find("key");
        if (cert == null) {
            section.conflict("key", "requires cert");
            return null;
        }
        YamlValue key = separateKey == null ? cert : separateKey;
        ListenerConfig.Certificate certificate = files.certificate(section.at(), cert, separateKey);
        if (certificate == null || !files.allowsClientKey(certificate.key(), key)) {
            return null;
        }
        CertifiedKey certified = certificate.certified();
        if (certified != null && certified.isFromArchive() && !files.allowsClientKey(certificate.cert(), cert)) {
            return null;
        }
        String algorithm = certified == null ? null : certified.privateKey().getAlgorithm();
        return algorithm == null || CLIENT_KEY_ALGORITHMS.contains(algorithm)
                ? certificate
                : key.error(
                        ConfigProblem.Kind.FILE,
                        certificate.key() + " has a key of type " + algorithm + " (expected: RSA or ECDSA)");
    }

    private static @Nullable Ejection ejectionOrOff(YamlSection section) {
        YamlValue value = section.find("ejection");
        if (value == null) {
            return Ejection.DEFAULT;
        }
        if (value.isWord("off")) {
            return null;
        }
        return value.isScalar() ? value.wrong(List.of("off"), "off or a mapping") : value.object(PoolReader::ejection);
    }

    private static Ejection ejection(YamlSection section) {
        Ejection otherwise = Ejection.DEFAULT;
        return new Ejection(
                section.integer("consecutive-failures", otherwise.consecutiveFailures(), Ejection.FAILURES),
                section.duration("base", otherwise.base(), Ejection.BASE),
                section.percent("max", otherwise.maxPercent()));
    }

    private static Limits limits(YamlSection section) {
        Limits otherwise = Limits.DEFAULT;
        return new Limits(
                section.integer("connections", otherwise.connections(), Limits.RANGE),
                section.integer("pending", otherwise.pending(), Limits.RANGE),
                section.integer("requests", otherwise.requests(), Limits.RANGE),
                /* countsAll= */ section.has("connections") || section.has("requests"));
    }

    private static RetryBudget retryBudget(YamlSection section) {
        RetryBudget otherwise = RetryBudget.DEFAULT;
        return new RetryBudget(
                section.percent("percent", otherwise.percent()),
                section.integer("min-per-second", otherwise.minPerSecond(), RetryBudget.MIN_PER_SECOND));
    }

    private static Timeouts timeouts(YamlSection section) {
        Timeouts otherwise = Timeouts.DEFAULT;
        Duration connect = section.read("connect", otherwise.connect(), value -> value.timeout(Timeouts.CONNECT));
        Duration idle = section.read("idle", otherwise.idle(), value -> value.timeout(Timeouts.IDLE));
        Duration read = section.read("read", otherwise.read(), PoolReader::readTimeout);
        boolean isPerTry = read.isZero();
        return new Timeouts(connect, idle, isPerTry ? Pool.Timeouts.DEFAULT.response() : read, isPerTry);
    }

    /** Returns zero for {@code per-try}. */
    private static @Nullable Duration readTimeout(YamlValue value) {
        if (value.isWord("per-try")) {
            return Duration.ZERO;
        }
        return value.isWord("none") ? DurationBounds.NONE : value.duration(Timeouts.READ, ", per-try or none");
    }
}
