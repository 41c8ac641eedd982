package io.headgate.ratelimit.envoy;

import static io.headgate.ratelimit.envoy.EnvoyClient.OK;
import static io.headgate.ratelimit.envoy.EnvoyClient.OVER_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.Configuration;
import io.headgate.handover.HandoverLink;
import io.headgate.handover.HandoverLink.MessageType;
import io.headgate.handover.InheritedSockets;
import io.headgate.ratelimit.LimitAccess;
import io.headgate.ratelimit.RateLimits;
import io.headgate.ratelimit.envoy.EnvoyClient.Answer;
import io.headgate.ratelimit.envoy.EnvoyClient.Said;
import io.headgate.testkit.FreePorts;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the responses to Envoy's rate limit requests. A limit of a few requests per day refills nothing during a test.
 */
class EnvoyRateLimitTest {
    private static final Path CERTIFICATES = Path.of(
                    "../../control/configuration/src/test/resources/io/headgate/configuration")
            .toAbsolutePath()
            .normalize();

    @TempDir
    private Path folder = Path.of("");

    private final RateLimits limits = new RateLimits(() -> new byte[16], System::nanoTime, new TaskSupervisor());

    @AutoClose
    private final RateLimitListeners listeners = new RateLimitListeners(limits, 2);

    private final int port = FreePorts.next();

    /** Serves these limits and descriptors; {@code listener} has more keys of the listener. */
    private void serve(String its, String descriptors, String... listener) throws IOException {
        serveAs("envoys", its, descriptors, listener);
    }

    private void serveAs(String name, String its, String descriptors, String... listener) throws IOException {
        String text = """
                listeners:
                  %s: { bind: "127.0.0.1:%d", protocol: rate-limit, domains: { shop: [%s] }%s }
                limits: { %s }
                """.formatted(name, port, descriptors, String.join("", listener), its);
        Configuration configuration = read(text);
        var _ = limits.prepare(configuration);
        try (RateLimitListeners.Change change = listeners.prepare(configuration)) {
            limits.adopt(configuration);
            change.commit();
        }
    }

    private static Configuration read(String text) {
        return switch (ConfigReader.read("front.yaml", text)) {
            case ConfigResult.Valid(Configuration configuration, var _) -> configuration;
            case ConfigResult.Invalid(var problems) -> throw new AssertionError(problems + "\n" + text);
        };
    }

    private EnvoyClient envoy() {
        return new EnvoyClient(
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build());
    }

    @Test
    void ratesWithOtherPeriodsOrWithoutABucketAreReported() throws Exception {
        serve(
                "a: { key: user, rate: 10/30s, burst: 10,"
                        + " overrides: { thief: { rate: 0 }, admin: { rate: unlimited } } }",
                "{ descriptor: [user], limit: a }");
        try (EnvoyClient envoy = envoy()) {
            assertThat(envoy.ask("shop", Said.of("user", "ann"))
                            .statuses()
                            .getFirst()
                            .limit())
                    .as("20 a minute")
                    .isEqualTo("a 20/2");
            assertThat(envoy.ask("shop", Said.of("user", "thief")).code()).isEqualTo(OVER_LIMIT);
            for (int i = 0; i < 12; i++) {
                assertThat(envoy.ask("shop", Said.of("user", "admin")).code()).isEqualTo(OK);
            }
        }
    }

    @Test
    void aManualBanRejectsOnlyItsKeyEvenIfThatIsUnlimited() throws Exception {
        serve(
                "a: { key: user, rate: 9/s, overrides: { admin: { rate: unlimited } } }",
                "{ descriptor: [user], limit: a }");
        var access = new LimitAccess(limits);
        var secret = new byte[16];
        long untilNanos = System.nanoTime() + Duration.ofHours(1).toNanos();
        try (EnvoyClient envoy = envoy()) {
            for (String user : List.of("ann", "admin")) {
                long key = access.find("a")
                        .orElseThrow()
                        .hash(List.of(user), secret)
                        .orElseThrow();
                access.setManualBans(secret, Map.of("a", Map.of(key, untilNanos)));
                assertThat(envoy.ask("shop", Said.of("user", user)).code()).isEqualTo(OVER_LIMIT);
                assertThat(envoy.ask("shop", Said.of("user", "bob")).code()).isEqualTo(OK);

                access.setManualBans(secret, Map.of());
                assertThat(envoy.ask("shop", Said.of("user", user)).code()).isEqualTo(OK);
            }
        }
    }

    @Test
    void whoExceedsAQuotaIsToldSo() throws Exception {
        serve("per-client: { rate: 2/d, burst: 2 }", "{ descriptor: [remote_address], limit: per-client }");
        try (EnvoyClient envoy = envoy()) {
            Said client = Said.of("remote_address", "192.0.2.1");
            Answer first = envoy.ask("shop", client);
            assertThat(first.code()).isEqualTo(OK);
            assertThat(first.headers()).isEmpty();
            assertThat(first.statuses().getFirst().limit()).isEqualTo("per-client 2/4");
            assertThat(first.statuses().getFirst().remaining()).isEqualTo(1);
            assertThat(first.statuses().getFirst().resetSeconds()).isBetween(43_100L, 43_200L);
            assertThat(envoy.ask("shop", client).code()).isEqualTo(OK);

            Answer refused = envoy.ask("shop", client);

            assertThat(refused.code()).isEqualTo(OVER_LIMIT);
            assertThat(refused.statuses().getFirst().code()).isEqualTo(OVER_LIMIT);
            assertThat(refused.statuses().getFirst().remaining()).isZero();
            assertThat(refused.headers())
                    .containsKey("retry-after")
                    .containsEntry("ratelimit-policy", "\"per-client\";q=2;w=86400");
            assertThat(refused.metadata()).isEqualTo(Map.of("limit", "per-client"));
            assertThat(envoy.ask("shop", Said.of("remote_address", "192.0.2.2")).code())
                    .as("another client")
                    .isEqualTo(OK);
        }
        RateLimitListenerRow row = listeners.rows().getFirst();
        assertThat(List.of(row.passed(), row.overLimit(), row.unmatched())).isEqualTo(List.of(3L, 1L, 0L));
    }

    @Test
    void whatOneLimitRefusesUsesUpNothingOfTheOthers() throws Exception {
        serve(
                "many: { rate: 1/d, burst: 3, key: \"header:x-key\" }, few: { rate: 1/d, key: all }",
                "{ descriptor: [key], limit: many }, { descriptor: [generic_key=all], limit: few }");
        try (EnvoyClient envoy = envoy()) {
            Said key = Said.of("key", "a");
            Said all = Said.of("generic_key", "all");
            assertThat(envoy.ask("shop", key, all).code()).isEqualTo(OK);
            for (int i = 0; i < 5; i++) {
                Answer refused = envoy.ask("shop", key, all);
                assertThat(refused.code()).isEqualTo(OVER_LIMIT);
                assertThat(refused.statuses().getFirst().code()).isEqualTo(OK);
                assertThat(refused.statuses().getFirst().remaining()).isEqualTo(2);
                assertThat(refused.statuses().get(1).code()).isEqualTo(OVER_LIMIT);
            }
            assertThat(envoy.ask("shop", key, key).code())
                    .as("twice in one question")
                    .isEqualTo(OK);
            assertThat(envoy.ask("shop", key).code()).isEqualTo(OVER_LIMIT);
        }
    }

    @Test
    void hitsAreTakenWholeOrNotAtAllUnlessTheyAreSpent() throws Exception {
        serve("tokens: { rate: 1000/d, burst: 1000, key: all }", "{ descriptor: [generic_key=llm], limit: tokens }");
        try (EnvoyClient envoy = envoy()) {
            Said model = Said.of("generic_key", "llm");
            assertThat(envoy.ask("shop", 700, model).code()).isEqualTo(OK);
            assertThat(envoy.ask("shop", 700, model).code()).isEqualTo(OVER_LIMIT);
            assertThat(envoy.ask("shop", model.with(0)).statuses().getFirst().remaining())
                    .as("only looks")
                    .isEqualTo(300);
            assertThat(envoy.ask("shop", model.with(0)).statuses().getFirst().remaining())
                    .isEqualTo(300);

            assertThat(envoy.ask("shop", model.with(900)).code()).isEqualTo(OVER_LIMIT);

            Answer owing = envoy.ask("shop", model.with(0));
            assertThat(owing.code()).isEqualTo(OVER_LIMIT);
            assertThat(owing.statuses().getFirst().resetSeconds())
                    .as("700 and 900 of 1000 a day")
                    .isBetween(138_000L, 138_240L);
        }
    }

    @Test
    void aRejectedCostTakesNothing() throws Exception {
        serve("tokens: { rate: 1000/d, burst: 1000, key: all }", "{ descriptor: [generic_key=llm], limit: tokens }");
        try (EnvoyClient envoy = envoy()) {
            Said model = Said.of("generic_key", "llm");
            assertThat(envoy.ask("shop", model.with(700)).code()).isEqualTo(OK);
            for (int i = 0; i < 3; i++) {
                assertThat(envoy.ask("shop", model.with(700)).code()).isEqualTo(OVER_LIMIT);
            }

            assertThat(envoy.ask("shop", model.with(300)).code()).isEqualTo(OK);
        }
    }

    @Test
    void negativeHitsAreRefundedUpToTheBurst() throws Exception {
        serve("tokens: { rate: 1000/d, burst: 1000, key: all }", "{ descriptor: [generic_key=llm], limit: tokens }");
        try (EnvoyClient envoy = envoy()) {
            Said model = Said.of("generic_key", "llm");
            envoy.ask("shop", model.with(700));

            assertThat(envoy.ask("shop", model.refunding(500))
                            .statuses()
                            .getFirst()
                            .remaining())
                    .isEqualTo(800);
            assertThat(envoy.ask("shop", model.refunding(500))
                            .statuses()
                            .getFirst()
                            .remaining())
                    .isEqualTo(1000);
        }
    }

    @Test
    void aLimitThatComesWithADescriptorCountsInPlaceOfTheConfiguredOne() throws Exception {
        serve("all: { rate: 1/d, key: all }", "{ descriptor: [generic_key=all], limit: all }");
        try (EnvoyClient envoy = envoy()) {
            Said plan = Said.of("generic_key", "all").limitedTo(5);
            for (int i = 0; i < 5; i++) {
                Answer passed = envoy.ask("shop", plan);
                assertThat(passed.code()).as("request " + i).isEqualTo(OK);
                assertThat(passed.statuses().getFirst().limit()).isEqualTo(" 5/2");
                assertThat(passed.statuses().getFirst().remaining()).isEqualTo(4 - i);
            }
            assertThat(envoy.ask("shop", plan).code()).isEqualTo(OVER_LIMIT);
            assertThat(envoy.ask("shop", plan.limitedTo(0)).code()).isEqualTo(OVER_LIMIT);
            assertThat(envoy.ask("shop", Said.of("generic_key", "all")).code()).isEqualTo(OK);
        }
    }

    @Test
    void overridesBansShadowsAndExemptClientsAreAsForRequests() throws Exception {
        serve(
                "a: { rate: 1/d, overrides: { 192.0.2.9: { rate: 3/d, burst: 3 } }, exempt: [10.0.0.0/8] },"
                        + " b: { rate: 1/d, key: all, shadow: true }",
                "{ descriptor: [remote_address], limit: a }, { descriptor: [generic_key=b], limit: b }");
        try (EnvoyClient envoy = envoy()) {
            for (int i = 0; i < 3; i++) {
                assertThat(envoy.ask("shop", Said.of("remote_address", "192.0.2.9"))
                                .code())
                        .isEqualTo(OK);
                assertThat(envoy.ask("shop", Said.of("remote_address", "10.1.2.3"))
                                .code())
                        .isEqualTo(OK);
            }
            Answer partner = envoy.ask("shop", Said.of("remote_address", "192.0.2.9"));
            assertThat(partner.code()).isEqualTo(OVER_LIMIT);
            assertThat(partner.statuses().getFirst().limit()).isEqualTo("a 3/4");
            Said shadow = Said.of("generic_key", "b");
            assertThat(envoy.ask("shop", shadow).statuses().getFirst().isOverShadow())
                    .isFalse();
            Answer over = envoy.ask("shop", shadow);
            assertThat(over.code()).isEqualTo(OK);
            assertThat(over.statuses().getFirst().code()).isEqualTo(OK);
            assertThat(over.statuses().getFirst().isOverShadow()).isTrue();
        }
    }

    @Test
    void whatNoLimitIsForPassesAndIsCounted() throws Exception {
        serve("a: { rate: 1/d }", "{ descriptor: [remote_address], limit: a }");
        try (EnvoyClient envoy = envoy()) {
            for (int i = 0; i < 3; i++) {
                Answer passed = envoy.ask("shop", Said.of("remote_adress", "192.0.2.1"));
                assertThat(passed.code()).isEqualTo(OK);
                assertThat(passed.statuses().getFirst().limit()).isEmpty();
                assertThat(envoy.ask("blog", Said.of("remote_address", "192.0.2.1"))
                                .code())
                        .isEqualTo(OK);
            }
            assertThat(listeners.rows().getFirst().unmatched()).isEqualTo(6);
        }
    }

    @Test
    void aQuestionThatNobodyUnderstandsIsRefusedWithWhatIsExpected() throws Exception {
        serve("a: { rate: 1/d }", "{ descriptor: [remote_address], limit: a }");
        try (EnvoyClient envoy = envoy()) {
            assertThatThrownBy(() -> envoy.ask("", Said.of("remote_address", "192.0.2.1")))
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessageContaining("INVALID_ARGUMENT: domain is empty. Set it in");
            assertThatThrownBy(() -> envoy.ask("shop")).hasMessageContaining("descriptors: 0 (expected: 1..100)");
        }
        assertThat(listeners.rows().getFirst().refused()).isEqualTo(2);
    }

    @Test
    void aLimitOfTheNextConfigurationKeepsWhatIsUsed() throws Exception {
        String descriptor = "{ descriptor: [remote_address], limit: a }";
        serve("a: { rate: 1/d, burst: 2 }", descriptor);
        try (EnvoyClient envoy = envoy()) {
            Said client = Said.of("remote_address", "192.0.2.1");
            assertThat(envoy.ask("shop", client).code()).isEqualTo(OK);
            serve("a: { rate: 2/d, burst: 2 }", descriptor);
            assertThat(envoy.ask("shop", client).code()).isEqualTo(OK);
            assertThat(envoy.ask("shop", client).code()).isEqualTo(OVER_LIMIT);
        }
    }

    @Test
    void aListenerGoesOnUnderAnotherName() throws Exception {
        String limit = "a: { rate: 1/d, burst: 2 }";
        String descriptor = "{ descriptor: [remote_address], limit: a }";
        serve(limit, descriptor);
        try (EnvoyClient envoy = envoy()) {
            Said client = Said.of("remote_address", "192.0.2.1");
            assertThat(envoy.ask("shop", client).code()).isEqualTo(OK);
            serveAs("proxies", limit, descriptor);
            assertThat(envoy.ask("shop", client).code()).isEqualTo(OK);
        }
        assertThat(listeners.rows()).extracting(RateLimitListenerRow::name).containsExactly("proxies");
    }

    /** The data plane binds before anything is committed, and goes on listening until everything is. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void anAddressGoesOverToTheDataPlaneAndBack() throws Exception {
        String limit = "per-client: { rate: 2/d, burst: 9 }";
        String descriptor = "{ descriptor: [remote_address], limit: per-client }";
        Said client = Said.of("remote_address", "192.0.2.1");
        serve(limit, descriptor);
        Configuration http = read("""
                listeners: { web: { bind: "127.0.0.1:%d" } }
                hosts: { "*": { routes: [{ respond: { status: 204 } }] } }
                """.formatted(port));
        try (ServerSocket dataPlane = new ServerSocket()) {
            dataPlane.setOption(StandardSocketOptions.SO_REUSEPORT, true);
            try (RateLimitListeners.Change _ = listeners.prepare(http)) {
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            }
            try (EnvoyClient envoy = envoy()) {
                assertThat(envoy.ask("shop", client).code())
                        .as("it was refused")
                        .isEqualTo(OK);
            }
            try (RateLimitListeners.Change change = listeners.prepare(http)) {
                dataPlane.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                change.commit();
            }
            serve(limit, descriptor);
        }
        try (EnvoyClient envoy = envoy()) {
            assertThat(envoy.ask("shop", client).code()).isEqualTo(OK);
        }
    }

    @Test
    void aReloadClosesAndOpensIpv6() throws Exception {
        InetAddress ipv6 = InetAddress.ofLiteral("::1");
        assumeTrue(NetworkInterface.getByInetAddress(ipv6) != null);
        for (String host : List.of("ipv4", "", "ipv4")) {
            Configuration configuration = read("""
                    listeners:
                      envoys:
                        bind: "%s:%d"
                        protocol: rate-limit
                        trusted-proxies: [127.0.0.1/32]
                        domains: { shop: [{ descriptor: [user], limit: a }] }
                    limits: { a: { key: user, rate: 9/s } }
                    """.formatted(host, port));
            try (RateLimitListeners.Change change = listeners.prepare(configuration)) {
                change.commit();
            }

            new Socket(InetAddress.ofLiteral("127.0.0.1"), port).close();
            assertThat(catchThrowable(() -> new Socket(ipv6, port).close()) instanceof ConnectException)
                    .isEqualTo(host.equals("ipv4"));
        }
    }

    @Test
    void onlyTrustedProxiesMayAsk() throws Exception {
        serve("a: { rate: 1/d }", "{ descriptor: [x], limit: a }", ", trusted-proxies: [192.0.2.0/24]");
        try (EnvoyClient envoy = envoy()) {
            assertThatThrownBy(() -> envoy.ask("shop", Said.of("x", "192.0.2.1")))
                    .hasMessageContaining("UNAVAILABLE");
        }
        assertThat(listeners.rows().getFirst().turnedAway()).isPositive();
        assertThat(listeners.rows().getFirst().open()).isZero();
    }

    /** The certificate is its own authority. */
    @Test
    void overTlsOnlyThoseMayAskWhoShowACertificateOfTheAuthority() throws Exception {
        String pem = CERTIFICATES.resolve("shop.pem").toString();
        serve(
                "a: { rate: 1/d }",
                "{ descriptor: [x], limit: a }",
                ", certificates: [{ cert: \"" + pem + "\", key: \"" + CERTIFICATES.resolve("shop.key") + "\" }]",
                ", client-ca: \"" + pem + "\"");
        SslContextBuilder known = GrpcSslContexts.forClient()
                .trustManager(CERTIFICATES.resolve("shop.pem").toFile())
                .keyManager(
                        CERTIFICATES.resolve("shop.pem").toFile(),
                        CERTIFICATES.resolve("shop.key").toFile());
        SslContextBuilder stranger = GrpcSslContexts.forClient()
                .trustManager(CERTIFICATES.resolve("shop.pem").toFile());
        try (EnvoyClient envoy = overTls(known);
                EnvoyClient other = overTls(stranger)) {
            assertThat(envoy.ask("shop", Said.of("x", "192.0.2.1")).code()).isEqualTo(OK);
            assertThatThrownBy(() -> other.ask("shop", Said.of("x", "192.0.2.1")))
                    .hasMessageContaining("UNAVAILABLE");
        }
    }

    private EnvoyClient overTls(SslContextBuilder tls) throws IOException {
        return new EnvoyClient(NettyChannelBuilder.forAddress("127.0.0.1", port)
                .overrideAuthority("shop.example.com")
                .sslContext(tls.build())
                .build());
    }

    /** Both are in this process; the socket passes as from one to another. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void theNextProcessAnswersAtTheSameSocket() throws Exception {
        serve("a: { rate: 1/d }", "{ descriptor: [remote_address], limit: a }");
        try (InheritedSockets sockets = passed();
                var next = new RateLimitListeners(limits, 1);
                EnvoyClient envoy = envoy()) {
            listeners.leave();
            next.succeed(sockets);
            String text = """
                    listeners:
                      envoys:
                        bind: "127.0.0.1:%d"
                        protocol: rate-limit
                        domains: { shop: [{ descriptor: [x], limit: b }] }
                    limits: { b: { rate: 1/d } }
                    """.formatted(port);
            Configuration configuration = ((ConfigResult.Valid) ConfigReader.read("front.yaml", text)).configuration();
            var _ = limits.prepare(configuration);
            try (RateLimitListeners.Change change = next.prepare(configuration)) {
                limits.adopt(configuration);
                change.commit();
            }
            assertThat(next.address("envoys")).isEqualTo(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            assertThat(envoy.ask("shop", Said.of("x", "192.0.2.1")).code()).isEqualTo(OK);
            assertThat(envoy.ask("shop", Said.of("x", "192.0.2.1")).code()).isEqualTo(OVER_LIMIT);
        }
    }

    private InheritedSockets passed() throws IOException {
        Duration patience = Duration.ofSeconds(20);
        Path path = folder.resolve("door");
        try (HandoverLink.Listener door = HandoverLink.open(path);
                HandoverLink one = HandoverLink.to(path);
                HandoverLink other = door.accept(patience)) {
            one.send(MessageType.SOCKETS, List.of(), InheritedSockets.ofThisProcess());
            return InheritedSockets.of(
                    Objects.requireNonNull(other.receive(patience)).descriptors());
        }
    }
}
