package io.headgate.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.HostTlsConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.fleet.carry.SealingRecipient;
import io.headgate.fleet.clock.ClockReading;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.fleet.membership.ServingState;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.proxy.route.SocketFile;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests the builders of {@link NodeReport} and of the configuration's records, which this module can all access. */
final class RecordBuildersTest {
    private final Configuration minimal = read("minimal.yaml", """
        listeners: { web: { bind: "127.0.0.1:80" } }
        pools: { app: { endpoints: ["127.0.0.1:1"] } }
        hosts: { "*": { routes: [{ pool: app }] } }
        """);
    private final HostConfig host = minimal.hosts().getFirst();
    private final RouteConfig route = host.routes().getFirst();
    private final PoolConfig pool = minimal.pools().getFirst();
    private final ListenerConfig.Http listener =
            (ListenerConfig.Http) minimal.listeners().getFirst();

    private final Configuration custom = read("custom.yaml", """
        sites: { east: { addresses: [192.0.2.1] } }
        data-stores: { orders: { initial-writer: east } }
        listeners:
          edge:
            bind: "ipv4:81"
            redirect-to-https: 301
            http2: false
            header-underscores: drop
            forwarded-headers: [x-forwarded-for, x-forwarded-proto]
            malformed-forwarded-for: skip
            send-forwarded-host: true
            error-pages: [{ status: 400, body: bad }]
            trusted-proxies: [127.0.0.0/8]
            proxy-protocol: true
            timeouts: { idle: 7s }
            limits: { connections: 7 }
          inner: { bind: "127.0.0.1:82" }
        pools:
          shop:
            policy: random
            persistence: { cookie: id }
            protocol: http2
            tls: { verify: false }
            health: { http: /health }
            ejection: { base: 7s }
            slow-start: 7s
            limits: { connections: 7 }
            retry-budget: { min-per-second: 7 }
            when-all-down: refuse
            close-when-down: true
            error-statuses: nginx
            timeouts: { idle: 7s }
            follows: orders
            endpoints: { east: ["127.0.0.1:2"] }
        hosts:
          shop.test:
            aliases: [www.shop.test]
            route-order: file
            strict-paths: true
            follows: orders
            routes:
              - match: { path: { regex: /cart } }
                listeners: [inner]
                internal: true
                pool: shop
                mirror: shop
                cost: 7
                tracing: false
                priority: { header: x-priority, from: [127.0.0.0/8] }
                headers: { request: { set: { x-shop: cart } } }
          db.test: { dns: { policy: failover, sites: [east] }, pools: [shop] }
        """);

    @Test
    void buildersHaveTheDefaultsOfTheFile() {
        assertThat(RouteConfig.builder(route.source(), route.name(), route.match(), route.action())
                        .build())
                .isEqualTo(route);
        assertThat(HostConfig.builder(host.source(), host.pattern(), host.strictPaths())
                        .listeners(host.listeners())
                        .routes(host.routes())
                        .build())
                .isEqualTo(host);
        assertThat(PoolConfig.builder(pool.source(), pool.name())
                        .endpoints(pool.endpoints())
                        .build())
                .isEqualTo(pool);
        assertThat(ListenerConfig.Http.builder(
                                listener.source(), listener.name(), listener.bind(), listener.transport())
                        .build())
                .isEqualTo(listener);
    }

    @Test
    void toBuilderKeepsEveryComponent() throws Exception {
        HostConfig shop = custom.hosts().getFirst();
        var tls = new HostTlsConfig(
                "acme",
                /* redirect= */ null,
                /* onDemand= */ null,
                /* replacesClientAuth= */ false,
                /* clientAuth= */ null);
        HostConfig fullHost = shop.toBuilder()
                .tls(tls)
                .qualifier("edge")
                .oneLabelWildcards(true)
                .build();
        assertCopies(
                host,
                List.of(shop, fullHost, custom.hosts().getLast()),
                each -> each.toBuilder().build());

        RouteConfig fullRoute = shop.routes().getFirst().toBuilder()
                .limits(List.of("host", "own"))
                .hostLimits(List.of("host"))
                .inheritedFilters(List.of("mirror"))
                .build();
        assertCopies(route, List.of(fullRoute), each -> each.toBuilder().build());

        PoolConfig fullPool = custom.pools().getFirst().toBuilder()
                .forwardClientCertificate(PoolConfig.ForwardedCertificates.LEAF)
                .proxyProtocol(PoolConfig.ProxyProtocol.V2)
                .panicPercent(7)
                .rateLimits(List.of("all"))
                .srvNames(List.of(new PoolConfig.SrvName(pool.source(), "a.example", null, false, 0, null)))
                .build();
        assertCopies(pool, List.of(fullPool), each -> each.toBuilder().build());

        var edge = (ListenerConfig.Http) custom.listeners().getFirst();
        ListenerConfig.Http fullListener = edge.toBuilder()
                .socketFile(new SocketFile(Path.of("/edge.sock"), 0600))
                .http3(true)
                .externalPort(7)
                .build();
        assertCopies(listener, List.of(fullListener), each -> each.toBuilder().build());

        assertCopies(
                NodeReport.builder("new", "").build(),
                List.of(fullReport()),
                each -> each.toBuilder().build());
    }

    /** Fails if a copy differs, or if no sample sets some component, whose loss would then go unnoticed. */
    private static <R extends Record> void assertCopies(R defaults, List<R> samples, UnaryOperator<R> copy)
            throws ReflectiveOperationException {
        assertThat(samples.stream().map(copy).toList()).isEqualTo(samples);
        for (RecordComponent component : defaults.getClass().getRecordComponents()) {
            Object byDefault = component.getAccessor().invoke(defaults);
            boolean isSet = false;
            for (R sample : samples) {
                isSet |= !Objects.equals(component.getAccessor().invoke(sample), byDefault);
            }
            assertThat(isSet)
                    .as("a sample sets %s, and toBuilder() copies it", component.getAccessor())
                    .isTrue();
        }
    }

    private static NodeReport fullReport() {
        return NodeReport.builder("east-1", "identity")
                .site("east")
                .instance("instance")
                .gossip("127.0.0.1:1")
                .revision(1)
                .time("2030-01-01T00:00:00Z")
                .refused(2)
                .problems(List.of("invalid"))
                .revisionId("one")
                .refusedId("two")
                .zones(List.of(new NodeReport.ZoneSerial("test", 3)))
                .layout(101)
                .secrets(new FleetSecrets.Known(4, List.of(4L), List.of()))
                .answers("127.0.0.1:2")
                .sqlFormat(102)
                .sealingKeys(List.of("key"))
                .featureLevel(103)
                .sealingPublicKeys(List.of(new SealingRecipient("key", "public")))
                .version("1.2.3")
                .hasCache(true)
                .openDoors(List.of("hosts.a"))
                .clock(new ClockReading(1, 2, 3, 4, 5))
                .certificate(new NodeReport.CertificateFile("a.pem", Instant.EPOCH, Instant.EPOCH.plusSeconds(1)))
                .traffic(new NodeTraffic(ServingState.SERVING, List.of(), List.of(), List.of(), 5, new TreeMap<>()))
                .build();
    }

    private static Configuration read(String file, String text) {
        return switch (ConfigReader.read(file, text)) {
            case ConfigResult.Valid valid -> valid.configuration();
            case ConfigResult.Invalid(var problems) -> throw new AssertionError(problems);
        };
    }
}
