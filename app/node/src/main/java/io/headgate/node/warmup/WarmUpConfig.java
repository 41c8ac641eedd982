package io.headgate.node.warmup;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Generates the configuration of the private proxy: a listener for each protocol, and a route for each other feature.
 * It names only loopback addresses and no file. Immutable.
 */
final class WarmUpConfig {
    static final String HOST = "warm-up.test";

    // Names of listeners.
    static final String HTTP = "http";
    static final String HTTPS = "https";
    static final String QUIC = HTTPS + "/quic";
    static final String TCP = "tcp";
    static final String UDP = "udp";

    /** The address of every server of a warm-up. The kernel chooses the ports. */
    static final InetSocketAddress ANY_PORT = new InetSocketAddress(Inet4Address.ofLiteral("127.0.0.1"), 0);

    private static final List<WarmUpFeature> POLICIES = List.of(
            WarmUpFeature.ROUND_ROBIN,
            WarmUpFeature.LEAST_REQUEST,
            WarmUpFeature.PEAK_EWMA,
            WarmUpFeature.RANDOM,
            WarmUpFeature.MAGLEV);

    private final Set<WarmUpFeature> features;

    /** Null if no feature needs TLS. */
    private final @Nullable CertifiedKey certificate;

    /** The loopback ports behind the pools. Pools that use HTTP/2 or TLS lead back to the proxy's own listeners. */
    record Upstreams(int first, int second, int datagrams, int ownHttp, int ownHttps) {
        /** Placeholders for the configuration that only opens the listeners. */
        static final Upstreams UNKNOWN = new Upstreams(1, 2, 3, 4, 5);
    }

    WarmUpConfig(Set<WarmUpFeature> features) throws GeneralSecurityException {
        this.features = new TreeSet<>(features);
        certificate = features.contains(WarmUpFeature.TLS) || features.contains(WarmUpFeature.UPSTREAM_TLS)
                ? CertificateIssuer.selfSigned(HOST, List.of(HOST, "127.0.0.1"), Instant.now(), Duration.ofDays(1))
                : null;
    }

    boolean hasHttps() {
        return certificate != null;
    }

    /** Returns the path prefixes that select the routes. The empty one selects a route without any feature. */
    List<String> prefixes() {
        return Stream.concat(Stream.of(""), routed().map(feature -> "/" + feature.code()))
                .toList();
    }

    private Stream<WarmUpFeature> routed() {
        return features.stream().filter(feature -> routeKeys(feature) != null);
    }

    /** Returns the keys of a feature's route other than {@code match}, or null if it needs no route. */
    private static @Nullable String routeKeys(WarmUpFeature feature) {
        return switch (feature) {
            case HTTP, TLS, HTTP2, HTTP3, TCP, UDP, DNS, DNS_RATE_LIMIT, ACCESS_LOG -> null;
            case ROUND_ROBIN, LEAST_REQUEST, PEAK_EWMA, RANDOM, MAGLEV, STICKY_COOKIE -> "pool: " + feature.code();
            case UPSTREAM_TLS, UPSTREAM_HTTP2 -> "pool: " + feature.code() + ", rewrite: { prefix: / }";
            case RATE_LIMIT, CONCURRENCY_LIMIT -> "pool: single, limits: [" + feature.code() + "]";
            case REGEX -> "pool: single";
            case SPLIT -> "split: { single: 3, pair: 1 }";
            case REWRITE -> "pool: single, rewrite: { prefix: /v2 }";
            case HEADERS -> """
                    pool: single, headers: { \
                    request: { set: { x-real-ip: { template: "${client}" }, x-edge: a }, remove: [referer] }, \
                    response: { set: { x-frame-options: DENY }, remove: [server] } }""";
            case RESPOND -> "respond: { body: ok }";
            case REDIRECT -> "redirect: { scheme: https }";
            case ACCESS -> "pool: single, access: { allow: [127.0.0.0/8, 10.0.0.0/8] }";
            case CORS -> "pool: single, cors: { allow-origins: ['https://" + HOST + "'] }";
            case GZIP -> "pool: single, compress: { encodings: [gzip] }";
            case BROTLI -> "pool: single, compress: { encodings: [br] }";
            case ZSTD -> "pool: single, compress: { encodings: [zstd] }";
        };
    }

    /** Returns the configuration, in which every listener has port 0. */
    Configuration configuration(Upstreams upstreams) {
        Configuration parsed = parse(listeners() + limits() + routes() + pools(upstreams));
        return new Configuration(
                parsed.source(),
                parsed.objects(),
                /* admin= */ null,
                /* sql= */ null,
                /* accessLog= */ null,
                /* outboundProxy= */ null,
                parsed.announce(),
                parsed.drain(),
                parsed.tunnelDrain(),
                /* dns= */ null,
                /* delivery= */ null,
                parsed.listeners().stream()
                        .map(listener -> withCertificate(listener).withBind(ANY_PORT))
                        .toList(),
                parsed.hosts(),
                parsed.pools());
    }

    static Configuration parse(String yaml) {
        return switch (ConfigReader.read("warm-up", yaml)) {
            case ConfigResult.Valid valid -> valid.configuration();
            case ConfigResult.Invalid(var problems) -> throw new IllegalStateException(problems.toString());
        };
    }

    /** YAML can express neither port 0 nor a certificate without files, so {@link #configuration} adds both. */
    private String listeners() {
        var yaml = new StringBuilder("listeners:\n  http: { bind: '127.0.0.1:11', http2: true }\n");
        if (hasHttps()) {
            yaml.append("  https: { bind: '127.0.0.1:12', http2: true }\n");
        }
        if (features.contains(WarmUpFeature.TCP)) {
            yaml.append("  tcp: { bind: '127.0.0.1:13', protocol: tcp, pool: pair }\n");
        }
        if (features.contains(WarmUpFeature.UDP)) {
            yaml.append("  udp: { bind: '127.0.0.1:14', protocol: udp, pool: datagrams }\n");
        }
        return yaml.toString();
    }

    private String limits() {
        var yaml = new StringJoiner(", ", "limits: { ", " }\n").setEmptyValue("");
        if (features.contains(WarmUpFeature.RATE_LIMIT)) {
            yaml.add("rate-limit: { rate: 1000000/s, burst: 1000000, keys: 1000 }");
        }
        if (features.contains(WarmUpFeature.CONCURRENCY_LIMIT)) {
            yaml.add("concurrency-limit: { concurrency: 1000 }");
        }
        return yaml.toString();
    }

    private String routes() {
        var yaml = new StringBuilder("hosts:\n  '*':\n    aliases: [" + HOST + "]\n    routes:\n");
        routed().forEach(feature -> {
            String path = feature == WarmUpFeature.REGEX ? "{ regex: '/regex/[a-z]*.*' }" : "/" + feature.code();
            yaml.append("      - { match: { path: %s }, %s }\n".formatted(path, routeKeys(feature)));
        });
        return yaml.append("      - { match: { path: { exact: /index.html } }, pool: pair }\n")
                .append("      - { pool: single }\n")
                .toString();
    }

    private String pools(Upstreams upstreams) {
        List<WarmUpFeature> policies =
                POLICIES.stream().filter(features::contains).toList();
        WarmUpFeature usual = policies.isEmpty() ? WarmUpFeature.LEAST_REQUEST : policies.getFirst();
        String policy = "policy: " + usual.code();
        int[] both = {upstreams.first(), upstreams.second()};
        var yaml = new StringBuilder("pools:\n")
                .append(pool("single", policy, upstreams.first()))
                .append(pool("pair", policy, both));
        policies.forEach(each -> yaml.append(pool(each.code(), "policy: " + each.code(), both)));
        if (features.contains(WarmUpFeature.UDP)) {
            yaml.append(pool("datagrams", policy, upstreams.datagrams()));
        }
        if (features.contains(WarmUpFeature.STICKY_COOKIE)) {
            yaml.append(pool("sticky-cookie", policy + ", persistence: { cookie: sticky }", both));
        }
        if (features.contains(WarmUpFeature.UPSTREAM_TLS)) {
            yaml.append(pool("upstream-tls", policy + ", tls: { verify: false }", upstreams.ownHttps()));
        }
        if (features.contains(WarmUpFeature.UPSTREAM_HTTP2)) {
            yaml.append(pool("upstream-http2", policy + ", protocol: http2", upstreams.ownHttp()));
        }
        return yaml.toString();
    }

    private static String pool(String name, String keys, int... ports) {
        List<String> endpoints =
                IntStream.of(ports).mapToObj(port -> "'127.0.0.1:" + port + "'").toList();
        return "  %s: { %s, endpoints: %s }\n".formatted(name, keys, endpoints);
    }

    private ListenerConfig withCertificate(ListenerConfig listener) {
        if (certificate == null
                || !(listener instanceof ListenerConfig.Http http)
                || !http.name().equals(HTTPS)) {
            return listener;
        }
        var tls = new ListenerConfig.Transport.Tls(
                List.of(ListenerConfig.Certificate.inMemory(http.source(), HOST, certificate)),
                ListenerConfig.TlsVersion.TLS_1_2,
                /* ciphers= */ List.of(),
                /* groups= */ List.of(),
                /* clientAuth= */ null);
        return http.toBuilder()
                .transport(tls)
                .http3(features.contains(WarmUpFeature.HTTP3))
                .build();
    }
}
