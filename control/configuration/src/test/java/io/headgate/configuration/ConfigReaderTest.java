package io.headgate.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.headgate.configuration.model.ActionConfig;
import io.headgate.configuration.model.BalancingPolicyConfig;
import io.headgate.configuration.model.HealthCheckConfig;
import io.headgate.configuration.model.HealthCheckConfig.Schedule;
import io.headgate.configuration.model.HostPattern;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.ListenerConfig.Transport;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.MatchConfig.PathMatch;
import io.headgate.configuration.model.PersistenceConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.read.BoundAddresses;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.ProblemCollector;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConfigReaderTest {

    private static final String SMALL = """
            listeners: { web: { bind: "127.0.0.1:8080" } }
            hosts: { "*": { routes: [{ pool: api }] } }
            pools: { api: { endpoints: ["127.0.0.1:9000"] } }
            """;

    @Test
    @Tag("slow")
    void aFileWithEveryKeyIsAcceptedWithoutWarnings() {
        var valid = TestConfigurations.valid(TestConfigurations.full());

        assertThat(valid.warnings()).isEmpty();
        assertThat(valid.configuration().summary())
                .isEqualTo(
                        "8 listeners, 7 hosts, 25 routes, 7 pools, 10 endpoints, 3 zones, 2 topics, 5 subscriptions");
    }

    @Test
    void theExampleOfTheDesignIsAccepted() {
        var valid = TestConfigurations.valid("""
                sites:
                  east: {}
                  west: {}

                listeners:
                  web:  { bind: "0.0.0.0:8080", protocol: http }
                  edge: { bind: "0.0.0.0:8443", protocol: https, certificates: [{ cert: shop.pem, key: shop.key }] }

                hosts:
                  shop.example.com:
                    routes:
                      - { match: { path: /api/, method: [GET, POST] }, pool: api, timeout: 5s, retries: 1 }
                      - { match: { path: / }, pool: web }

                pools:
                  api:
                    policy: least-request
                    persistence: { cookie: hg }
                    health: { http: /healthz, interval: 2s, unhealthy: 3, healthy: 2 }
                    endpoints:
                      east: ["10.0.1.10:9000", "10.0.1.11:9000"]
                      west: ["10.1.1.10:9000"]
                  web: { policy: maglev, hash: source, endpoints: { east: ["10.0.1.20:9000"] } }
                """);

        assertThat(valid.warnings()).isEmpty();
        var api = valid.configuration().pool("api").orElseThrow();
        assertThat(api.policy()).isEqualTo(new BalancingPolicyConfig.LeastRequest());
        assertThat(api.persistence()).isEqualTo(new PersistenceConfig.Cookie("hg", null));
        assertThat(api.endpoints())
                .extracting(endpoint -> endpoint.site() + " " + endpoint.address())
                .containsExactly("east 10.0.1.10:9000", "east 10.0.1.11:9000", "west 10.1.1.10:9000");
        assertThat(api.source()).hasToString("front.yaml:16:3");
    }

    @Test
    void whatIsNotWrittenHasItsDefault() {
        var configuration = TestConfigurations.valid(SMALL).configuration();

        assertThat(configuration.sites()).isEmpty();
        assertThat(configuration.admin()).isNull();
        assertThat(configuration.accessLog()).isNull();
        assertThat(configuration.drain()).isEqualTo(Duration.ofSeconds(30));
        assertThat(configuration.tunnelDrain()).isEqualTo(configuration.drain());
        var listener = (ListenerConfig.Http) configuration.listeners().getFirst();
        assertThat(listener.transport()).isEqualTo(new Transport.ClearText(null));
        assertThat(listener.timeouts()).isEqualTo(ListenerConfig.Http.Timeouts.DEFAULT);
        assertThat(listener.limits()).isEqualTo(ListenerConfig.Http.Limits.DEFAULT);
        var host = configuration.hosts().getFirst();
        assertThat(host.pattern()).isEqualTo(new HostPattern.Any());
        assertThat(host.listeners()).containsExactly("web");
        var route = host.routes().getFirst();
        assertThat(route.name()).isEqualTo("*[0]");
        assertThat(route.match()).isEqualTo(new MatchConfig(new PathMatch.Prefix("/"), Set.of(), List.of(), List.of()));
        var pool = configuration.pools().getFirst();
        assertThat(pool.policy()).isEqualTo(new BalancingPolicyConfig.RoundRobin());
        assertThat(pool.ejection()).isEqualTo(PoolConfig.Ejection.DEFAULT);
        assertThat(pool.health()).isNull();
        assertThat(pool.slowStart()).isZero();
        assertThat(pool.endpoints().getFirst().site()).isNull();
    }

    @Test
    void layer4ListenersNameTheirPoolsAndServeNoHosts() {
        var valid = TestConfigurations.valid("""
                listeners:
                  web: { bind: "127.0.0.1:8080" }
                  pg: { bind: "127.0.0.1:5353", protocol: tcp, pool: db }
                  dns: { bind: "127.0.0.1:5353", protocol: udp, pool: names }
                  tls: { bind: "127.0.0.1:8443", protocol: tcp, sni: { Shop.example.com.: db, "*.example.com": web }, pool: db }
                hosts: { "*": { routes: [{ pool: web }] } }
                pools:
                  db: { policy: maglev, endpoints: ["127.0.0.1:9000"] }
                  names: { endpoints: ["127.0.0.1:9001"] }
                  web: { endpoints: ["127.0.0.1:9002"] }
                """);

        assertThat(valid.warnings()).isEmpty();
        var configuration = valid.configuration();
        assertThat(configuration.hosts().getFirst().listeners()).containsExactly("web");
        var pg = (ListenerConfig.Tcp) configuration.listeners().get(1);
        assertThat(pg.target()).isEqualTo(new ListenerConfig.Target.ToPool("db"));
        assertThat(pg.headTimeout()).isEqualTo(Duration.ofSeconds(10));
        assertThat(pg.idleTimeout()).isEqualTo(Duration.ofHours(1));
        var dns = (ListenerConfig.Udp) configuration.listeners().get(2);
        assertThat(dns.pools()).containsExactly("names");
        assertThat(dns.idleTimeout()).isEqualTo(Duration.ofSeconds(30));
        var tls = (ListenerConfig.Tcp) configuration.listeners().get(3);
        assertThat(tls.pools()).containsExactly("db", "web");
        assertThat(tls.target())
                .isEqualTo(new ListenerConfig.Target.ByServerName(
                        List.of(
                                new ListenerConfig.ServerName(new HostPattern.Exact("shop.example.com"), "db"),
                                new ListenerConfig.ServerName(new HostPattern.Wildcard("example.com"), "web")),
                        "db"));
    }

    @Test
    void aDefaultNeverBreaksTheBoundThatIsWritten() {
        var configuration = TestConfigurations.valid("""
                        listeners: { web: { bind: "127.0.0.1:8080", limits: { head: 4KiB } } }
                        hosts: { "*": { routes: [{ pool: api, timeout: 2s }] } }
                        pools: { api: { endpoints: ["127.0.0.1:9000"], health: { http: /, interval: 200ms } } }
                        """).configuration();

        var listener = (ListenerConfig.Http) configuration.listeners().getFirst();
        assertThat(listener.limits().requestLineBytes()).isEqualTo(4_096);
        var health = (HealthCheckConfig.Http) configuration.pools().getFirst().health();
        assertThat(health)
                .isNotNull()
                .extracting(HealthCheckConfig::schedule)
                .isEqualTo(new Schedule(Duration.ofMillis(200), Duration.ofMillis(200), 3, 2));
    }

    @Test
    void aCheckSendsThePoolsProxyHeaderUnlessItHasItsOwnPort() {
        assertThat(targetOf("/")).isEqualTo(new HealthCheckConfig.Target(null, true));
        assertThat(targetOf("{ tcp: true }")).isEqualTo(new HealthCheckConfig.Target(null, true));
        assertThat(targetOf("{ tcp: true, proxy-protocol: false }"))
                .isEqualTo(new HealthCheckConfig.Target(null, false));
        assertThat(targetOf("{ tcp: true, port: 81 }")).isEqualTo(new HealthCheckConfig.Target(81, false));
        assertThat(targetOf("{ tcp: true, port: 81, proxy-protocol: true }"))
                .isEqualTo(new HealthCheckConfig.Target(81, true));
    }

    @Test
    void theNameOfADnsCheckMayHaveATrailingDot() {
        PoolConfig pool = TestConfigurations.valid("""
                listeners: { dns: { bind: "127.0.0.1:5353", protocol: udp, pool: dns } }
                pools: { dns: { health: { dns: example.com. }, endpoints: ["127.0.0.1:9000"] } }
                """).configuration().pools().getFirst();
        assertThat(pool.health())
                .isEqualTo(new HealthCheckConfig.Dns(
                        "example.com", new HealthCheckConfig.Target(null, false), Schedule.DEFAULT));
    }

    private static HealthCheckConfig.Target targetOf(String health) {
        PoolConfig pool = TestConfigurations.valid("""
                listeners: { db: { bind: "127.0.0.1:5432", protocol: tcp, pool: db } }
                pools: { db: { proxy-protocol: v2, health: %s, endpoints: ["127.0.0.1:9000"] } }
                """.formatted(health))
                .configuration()
                .pools()
                .getFirst();
        return Objects.requireNonNull(pool.health()).target();
    }

    /** A try that took too long is repeated only by a route with a time of its own for each. */
    @Test
    void aTimeForEachTryIsThereOnlyIfSomebodyAskedForIt() {
        var routes =
                TestConfigurations.valid("""
                        listeners: { web: { bind: "127.0.0.1:8080" } }
                        hosts: { "*": { routes: [
                          { match: { path: /a }, pool: api },
                          { match: { path: /b }, pool: api, timeout: 2s },
                          { match: { path: /c }, pool: api, per-try-timeout: 60s } ] } }
                        pools: { api: { endpoints: ["127.0.0.1:9000"] } }
                        """).configuration().hosts().getFirst().routes();

        assertThat(routes)
                .extracting(route -> ((ActionConfig.ToPool) route.action())
                        .forwarding()
                        .timeouts()
                        .perTry())
                .containsExactly(null, null, Duration.ofSeconds(60));
    }

    @Test
    void aCertificateThatOthersStandBeforeIsAWarning() {
        var result = TestConfigurations.valid("""
                        listeners:
                          web: { bind: "127.0.0.1:8443", protocol: https, certificates: [
                            { cert: shop.pem, key: shop.key }, { cert: shop.pem, key: shop.key } ] }
                        hosts: { "*": { routes: [{ respond: {} }] } }
                        """);

        assertThat(result.warnings())
                .singleElement()
                .asString()
                .contains("listeners.web.certificates[1]: warning: this certificate is never served");
    }

    @Test
    void aKeyBesideItsCertificateNeedsNoNameOfItsOwn() {
        var configuration = TestConfigurations.valid("""
                        listeners: { web: { bind: "127.0.0.1:8443", protocol: https, certificates: [{ cert: shop-with-key.pem }] } }
                        hosts: { "*": { routes: [{ respond: {} }] } }
                        admin: { bind: "127.0.0.1:9901", cert: shop-with-key.pem }
                        """).configuration();

        var tls =
                (Transport.Tls) ((ListenerConfig.Http) configuration.listeners().getFirst()).transport();
        assertThat(tls.certificates().getFirst().served().leaf())
                .isEqualTo(Objects.requireNonNull(
                                Objects.requireNonNull(configuration.admin()).certificate())
                        .served()
                        .leaf());
    }

    @Test
    void anAliasStandsForTheValueItNames() {
        var configuration = TestConfigurations.valid("""
                        listeners: { web: { bind: "127.0.0.1:8080" } }
                        hosts: { "*": { routes: [{ split: { a: 1, b: 1 } }] } }
                        pools:
                          a: { health: &check { http: /healthz, interval: 5s }, endpoints: ["127.0.0.1:9000"] }
                          b: { health: *check, endpoints: ["127.0.0.1:9001"] }
                        """).configuration();

        assertThat(configuration.pools().get(1).health())
                .isEqualTo(configuration.pools().get(0).health());
    }

    @Test
    void aliasesThatExpandToBillionsAreRefusedAndNotExpanded() {
        var text = new StringBuilder("a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n");
        for (int i = 1; i < 20; i++) {
            text.append("a%d: &a%d [*a%d, *a%<d, *a%<d, *a%<d, *a%<d, *a%<d, *a%<d, *a%<d, *a%<d, *a%<d]\n"
                    .formatted(i, i, i - 1));
        }

        assertThat(TestConfigurations.problems(text.toString()))
                .singleElement()
                .extracting(ConfigProblem::message)
                .asString()
                .startsWith("the file has more than 8000000 values");
    }

    @Test
    @Tag("slow")
    void anExpiredCertificateIsAWarning() {
        assertThat(warningsAt(Instant.parse("2500-01-01T00:00:00Z")))
                .hasSize(7)
                .allSatisfy(warning -> assertThat(warning.toString())
                        .matches("front.yaml:[0-9:]+ (admin|sql|listeners.(edge|envoys).certificates\\[0]"
                                + "|tracing.tls|pools.api-next.tls|topics.clicks.kafka.tls)[.]cert: warning: "
                                + "the certificate expired at .*"));
    }

    @Test
    @Tag("slow")
    void aCertificateThatEndsSoonIsAWarning() {
        var end = Instant.parse("2126-10-30T09:44:54Z"); // of all that the file names

        assertThat(warningsAt(end.minus(Duration.ofDays(31)))).isEmpty();
        assertThat(warningsAt(end.minus(Duration.ofDays(12))))
                .hasSize(7)
                .allSatisfy(warning -> assertThat(warning.toString())
                        .contains("the certificate expires in 12 days, at " + end + ". Renew it before then."));
    }

    /** Returns the full example's warnings, without those about its CRL. */
    private static List<ConfigProblem> warningsAt(Instant now) {
        return ((ConfigResult.Valid)
                        ConfigReader.read("front.yaml", TestConfigurations.full(), TestConfigurations.FOLDER, now))
                .warnings().stream()
                        .filter(warning -> !warning.key().endsWith(".crl"))
                        .toList();
    }

    @Test
    void filesAreTakenFromTheFolderOfTheConfiguration() throws IOException {
        var file = TestConfigurations.FOLDER.resolve("full.yaml");

        var configuration = ((ConfigResult.Valid) ConfigReader.read(file)).configuration();

        var tls =
                (Transport.Tls) ((ListenerConfig.Http) configuration.listeners().get(1)).transport();
        assertThat(Files.isSameFile(
                        tls.certificates().getFirst().cert(), TestConfigurations.FOLDER.resolve("shop.pem")))
                .isTrue();
    }

    @Test
    void aFileThatIsNotThereIsAProblem(@TempDir Path folder) {
        var file = folder.resolve("no.yaml");

        assertThat(BrokenFilesTest.problems(ConfigReader.read(file)))
                .extracting(ConfigProblem::toString)
                .containsExactly(file + ": no such file");
    }

    @Test
    void aFolderIsAProblem(@TempDir Path folder) {
        assertThat(ConfigReader.read(folder)).isInstanceOf(ConfigResult.Invalid.class);
    }

    @Test
    void noMoreThanAThousandProblemsAreKept() {
        var text = new StringBuilder(SMALL);
        for (int i = 0; i < 5_000; i++) {
            text.append("unknown-").append(i).append(": 1\n");
        }

        assertThat(TestConfigurations.problems(text.toString())).hasSize(ProblemCollector.MAX);
    }

    @Test
    void warningsLeaveRoomForErrors() {
        var text =
                new StringBuilder("listeners: { web: { bind: \"127.0.0.1:8080\" } }\nhosts:\n  \"*\":\n    routes:\n");
        for (int i = 0; i < 2_000; i++) {
            text.append("      - pool: nowhere\n");
        }

        assertThat(TestConfigurations.problems(text.toString()))
                .hasSize(ProblemCollector.MAX)
                .allSatisfy(problem -> assertThat(problem.kind()).isEqualTo(ConfigProblem.Kind.UNKNOWN_NAME));
    }

    @Test
    void addressesOverlapAsSocketsDo() {
        var any = new InetSocketAddress(InetAddress.ofLiteral("::"), 80);
        var one = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 80);
        var other = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.2"), 80);
        var otherPort = new InetSocketAddress(InetAddress.ofLiteral("0.0.0.0"), 81);

        var taken = new BoundAddresses();
        assertThat(taken.take("a", one)).isNull();
        assertThat(taken.take("b", other)).isNull();
        assertThat(taken.take("c", otherPort)).isNull();
        assertThat(taken.take("d", one)).isEqualTo("a, 127.0.0.1:80");
        assertThat(taken.take("e", any)).isEqualTo("a, 127.0.0.1:80");

        var wildcardFirst = new BoundAddresses();
        assertThat(wildcardFirst.take("a", any)).isNull();
        assertThat(wildcardFirst.take("b", one)).isEqualTo("a, [::]:80");
    }

    @Test
    void aPortAloneIsTakenOnAllAddresses() {
        for (String bind : List.of("\":8080\"", "8080", "\"*:8080\"", "0.0.0.0:8080")) {
            for (String text : List.of(
                    SMALL.replace("\"127.0.0.1:8080\"", bind),
                    SMALL.replace("{ web: { bind: \"127.0.0.1:8080\" } }", "\n  web:\n    bind: " + bind))) {
                assertThat(TestConfigurations.valid(text)
                                .configuration()
                                .listeners()
                                .getFirst()
                                .bind())
                        .as(text)
                        .isEqualTo(new InetSocketAddress("0.0.0.0", 8080));
            }
        }
    }

    @Test
    void aPortWithItsColonNeedsQuotesOnlyInBrackets() {
        String inABlock = SMALL.replace("{ web: { bind: \"127.0.0.1:8080\" } }", "\n  web:\n    bind: :8080");
        assertThat(TestConfigurations.valid(inABlock).configuration().summary()).startsWith("1 listener");
        assertThat(TestConfigurations.problems(SMALL.replace("\"127.0.0.1:8080\"", ":8080")))
                .singleElement()
                .asString()
                .endsWith("quote text that begins with a colon, such as \":8080\".");
    }

    @Test
    void aPathAloneIsAnHttpCheckWithAllDefaults() {
        var written = TestConfigurations.valid(SMALL.replace("9000\"]", "9000\"], health: { http: /healthz }"));
        var brief = TestConfigurations.valid(SMALL.replace("9000\"]", "9000\"], health: /healthz"));
        assertThat(brief.configuration().pool("api").orElseThrow().health())
                .isNotNull()
                .isEqualTo(written.configuration().pool("api").orElseThrow().health());
    }

    @Test
    void moreEndpointsThanAPoolMayHaveAreRefusedWhereTheyStand() {
        String endpoints = IntStream.rangeClosed(1, 65_536)
                .mapToObj(i -> "\"10." + i / 65_536 + "." + i / 256 % 256 + "." + i % 256 + ":9000\"")
                .collect(Collectors.joining(", "));
        assertThat(TestConfigurations.problems(SMALL.replace("\"127.0.0.1:9000\"", endpoints)))
                .extracting(ConfigProblem::toString)
                .containsExactly(
                        "front.yaml:3:28 pools.api.endpoints: 65536 endpoints (expected: at most 65535 in a pool)");
    }

    /**
     * A pasted picture, say. What is read ahead may be copied as often as lines are long, not once for each part of
     * them.
     */
    @Test
    void aLongLineIsNotCopiedAgainAndAgain() {
        String line = "c".repeat(1 << 20);
        for (String text : List.of(
                "# " + line + "\n" + SMALL, SMALL + "x: \"" + line + "\"", SMALL + "x: " + "b ".repeat(1 << 19))) {
            var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long before = threads.getCurrentThreadAllocatedBytes();
            assertThat(TestConfigurations.read(text)).isNotNull();
            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(200L << 20);
        }
    }
}
