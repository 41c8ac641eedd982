package io.headgate.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.headgate.handover.InheritedSockets;
import io.headgate.process.ThreadPriorities;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "layer 4 needs epoll")
@Tag("slow")
final class WarmUpTest {
    private static final Duration NO_LIMIT = Duration.ofMinutes(5);

    private static ProxyStats run(Set<WarmUpFeature> features, IoTransport transport, int rounds) throws Exception {
        try (var resources = new WarmUpResources()) {
            var proxy = new PrivateProxy(features, transport, resources);
            for (WarmUpTraffic client : proxy.clients()) {
                resources.add(client);
                for (int i = 0; i < rounds; i++) {
                    client.round();
                }
            }
            return proxy.stats();
        }
    }

    private static Collection<RouteStats> routes(ProxyStats stats) {
        return stats.routes().values().stream()
                .flatMap(host -> host.values().stream())
                .toList();
    }

    /** Nine rounds outlast a connection of each protocol. */
    @Test
    void everyRouteAndPoolGetsTrafficAndNothingFails() throws Exception {
        Set<WarmUpFeature> all = EnumSet.allOf(WarmUpFeature.class);

        ProxyStats stats = run(all, IoTransport.EPOLL, /* rounds= */ 9);

        assertThat(routes(stats))
                .hasSize(new WarmUpConfig(all).prefixes().size() + 1)
                .allSatisfy(route -> {
                    assertThat(route.responses(2) + route.responses(3)).isPositive();
                    assertThat(route.responses(5)).isZero();
                    // The stubs send an occasional 404. A filter or limit would reject more.
                    assertThat(route.responses(4)).isLessThanOrEqualTo(route.responses() / 3);
                });
    }

    @ParameterizedTest
    @EnumSource(
            value = IoTransport.class,
            names = {"EPOLL", "NIO"})
    void aRoundOfEachProtocolReachesTheRoutes(IoTransport transport) throws Exception {
        ProxyStats stats = run(EnumSet.of(WarmUpFeature.TLS, WarmUpFeature.HTTP2), transport, /* rounds= */ 2);

        // One connection ends with an additional request.
        assertThat(routes(stats).stream().mapToLong(RouteStats::responses).sum())
                .isEqualTo(4L * WarmUpTraffic.ROUND + 1);
    }

    /** A handover would pass a UDP socket that is not connected to the next process, as a listener's. */
    @Test
    void http3ReachesTheRoutesAndItsClientHasNoSocketToHandOver() throws Exception {
        List<Integer> before = InheritedSockets.ofThisProcess();
        try (var resources = new WarmUpResources()) {
            var proxy =
                    new PrivateProxy(EnumSet.of(WarmUpFeature.TLS, WarmUpFeature.HTTP3), IoTransport.EPOLL, resources);
            List<Integer> ofServers = InheritedSockets.ofThisProcess();
            WarmUpTraffic http3 = resources.add(proxy.clients().getLast());
            for (int i = 0; i < 9; i++) {
                http3.round();
            }

            ListenerStats listener =
                    Objects.requireNonNull(proxy.stats().listeners().get(WarmUpConfig.HTTPS));
            assertThat(listener.http3Connections).isEqualTo(3);
            assertThat(listener.http3Requests).isEqualTo(9L * WarmUpTraffic.ROUND);
            assertThat(listener.http3Failures).isZero();
            assertThat(InheritedSockets.ofThisProcess()).isSubsetOf(ofServers);
        }
        Await.until("the sockets to close", () -> before.containsAll(InheritedSockets.ofThisProcess()));
    }

    @Test
    void everyFeatureHasAValidConfigurationOfItsOwn() throws Exception {
        for (WarmUpFeature feature : WarmUpFeature.values()) {
            var config = new WarmUpConfig(EnumSet.of(WarmUpFeature.HTTP, feature));

            assertThat(config.configuration(WarmUpConfig.Upstreams.UNKNOWN).listeners())
                    .allMatch(listener -> listener.bind().getAddress().isLoopbackAddress());
        }
    }

    @Test
    void dnsQueriesGetAnswersExceptForTheMissingName() throws Exception {
        try (var resources = new WarmUpResources();
                var client = new DatagramSocket()) {
            client.connect(PrivateDnsServer.start(Set.of(WarmUpFeature.DNS_RATE_LIMIT), resources));
            client.setSoTimeout((int) NO_LIMIT.toMillis());
            for (byte[] query : PrivateDnsServer.queries()) {
                client.send(new DatagramPacket(query, query.length));
                var response = new byte[512];
                client.receive(new DatagramPacket(response, response.length));

                String text = new String(query, StandardCharsets.ISO_8859_1);
                assertThat(response[3] & 0xF).as("RCODE for %s", text).isEqualTo(text.contains("missing") ? 3 : 0);
            }
        }
    }

    @Test
    void aRoundContinuesAfterALostDatagram() throws Exception {
        try (var server = new DatagramSocket(/* port= */ 0, InetAddress.ofLiteral("127.0.0.1"));
                var clients = new DatagramWarmUpTraffic(
                        (InetSocketAddress) server.getLocalSocketAddress(), List.of(new byte[1]))) {
            var echoes = new FutureTask<>(() -> {
                var packet = new DatagramPacket(new byte[1], 1);
                server.receive(packet);
                for (int i = 1; i < WarmUpTraffic.ROUND; i++) {
                    server.receive(packet);
                    server.send(packet);
                }
                return null;
            });
            Thread.ofPlatform().start(echoes);

            assertTimeoutPreemptively(NO_LIMIT, clients::round);

            assertThat(echoes).succeedsWithin(NO_LIMIT);
        }
    }

    /** A thread that outlived the warm-up would keep its low priority. */
    @Test
    void anInterruptedWarmUpLeavesNoThreadBehind() throws Exception {
        assumeTrue(nice(stat(Path.of("/proc/self"))) < ThreadPriorities.NICE, "all threads have low priority");
        var warmUp = new WarmUp(EnumSet.allOf(WarmUpFeature.class), IoTransport.EPOLL, WarmUp.Pace.GENTLE);
        var run = new FutureTask<>(() -> warmUp.run(NO_LIMIT));
        Thread caller = Thread.ofPlatform().start(run);
        try {
            Await.until("two rounds of each protocol", () -> warmUp.requests() >= 14L * WarmUpTraffic.ROUND);
            assertThat(lowPriorityThreads())
                    .contains("warm-up", "warm-up-stub")
                    .anyMatch(name -> name.startsWith("warm-up-quic"));
        } finally {
            // It has no time limit, and its event loops would disturb later tests.
            caller.interrupt();
        }

        assertThatThrownBy(run::get).hasCauseInstanceOf(InterruptedException.class);
        Await.until(
                () -> "the end of " + lowPriorityThreads(),
                () -> lowPriorityThreads().isEmpty());
    }

    /** Returns the names of the threads with a higher nice value than the first, other than the JIT compilers. */
    private static List<String> lowPriorityThreads() {
        int usual = nice(stat(Path.of("/proc/self")));
        try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
            return threads.map(WarmUpTest::stat)
                    .filter(stat -> !stat.isEmpty() && nice(stat) > usual && !stat.contains("Compiler"))
                    .map(stat -> stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')')))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String stat(Path thread) {
        try {
            return Files.readString(thread.resolve("stat"));
        } catch (IOException _) {
            return ""; // The thread has exited.
        }
    }

    private static int nice(String stat) {
        return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[19 - 3]);
    }

    @Test
    void aFastWarmUpFinishesByItselfHoweverLittleCpuItGets() throws Exception {
        var warmUp =
                new WarmUp(Set.of(WarmUpFeature.DNS), IoTransport.EPOLL, WarmUp.Pace.FAST, WarmUpTest::starvedAtOnce);

        assertThat(warmUp.run(NO_LIMIT)).isEqualTo(new WarmUp.Outcome.Finished());
        assertThat(warmUp.requests()).isGreaterThanOrEqualTo(12_800);
    }

    @Test
    void itEndsAtItsTimeLimit() throws Exception {
        var warmUp = new WarmUp(Set.of(WarmUpFeature.HTTP), IoTransport.EPOLL, WarmUp.Pace.FAST);

        assertThat(warmUp.run(Duration.ZERO)).isEqualTo(new WarmUp.Outcome.TimedOut());
    }

    @Test
    void aGentleWarmUpWithoutCpuEndsAfterOneWindow() throws Exception {
        var warmUp =
                new WarmUp(Set.of(WarmUpFeature.DNS), IoTransport.EPOLL, WarmUp.Pace.GENTLE, WarmUpTest::starvedAtOnce);

        assertThat(warmUp.run(NO_LIMIT)).isEqualTo(new WarmUp.Outcome.Starved());
        assertThat(warmUp.requests()).isEqualTo(WarmUpTraffic.ROUND);
    }

    private static StarvationDetector starvedAtOnce() {
        return new StarvationDetector(Duration.ofNanos(1), () -> Duration.ZERO);
    }

    @Test
    void aFailureIsAnOutcome() throws Exception {
        var warmUp = new WarmUp(Set.of(WarmUpFeature.TCP), IoTransport.NIO, WarmUp.Pace.FAST);

        assertThat(warmUp.run(NO_LIMIT))
                .isInstanceOfSatisfying(
                        WarmUp.Outcome.Failed.class,
                        failed -> assertThat(failed.reason()).containsIgnoringCase("epoll"));
    }
}
