package io.headgate.proxy.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.balance.HealthPolicy;
import io.headgate.preamble.ProxyProtocolHeader;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.testing.ExternalServer;
import io.headgate.proxy.testing.Layer4Snapshot;
import io.headgate.proxy.testing.LoopbackDnsServer;
import io.headgate.proxy.testing.TcpEndpoint;
import io.headgate.proxy.testing.UdpEcho;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.Pool.HealthCheck;
import io.headgate.testkit.FreePorts;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Health checks over UDP, on a separate port, and with a PROXY header. */
@SuppressWarnings("NullAway") // it does not see @Nullable on a nested type that it reads from a class file
class Layer4ProbeTest {
    private static final String PASSED = "passed";
    private static final Duration LONG = Duration.ofSeconds(15);
    private static final Duration SHORT = Duration.ofMillis(50);
    private static final HealthPolicy POLICY = new HealthPolicy(LONG, LONG, 1, 1, /* jitterPercent= */ 0);

    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, IoTransport.AUTO.ioHandlerFactory());

    @AfterEach
    void stop() {
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private String probe(InetSocketAddress address, HealthCheck.Probe kind, Duration timeout) throws Exception {
        return probe(address, new HealthCheck(POLICY, kind), timeout);
    }

    private String probe(InetSocketAddress address, HealthCheck check, Duration timeout) throws Exception {
        Pool pool = Layer4Snapshot.to(address).nothing().pools().getFirst();
        EventLoop loop = group.next();
        var result = new CompletableFuture<String>();
        loop.execute(() -> EndpointProbe.send(
                loop,
                IoTransport.AUTO,
                pool,
                pool.endpoints().getFirst(),
                check,
                timeout,
                failure -> result.complete(failure == null ? PASSED : failure)));
        return result.get(20, TimeUnit.SECONDS);
    }

    @Test
    @Tag("system-proxy")
    void nginxAcceptsAnHttpCheckWithEitherVersionOfTheHeader(@TempDir Path directory) throws Exception {
        try (var nginx = ExternalServer.start("nginx", directory, port -> {
            Path configuration = Files.writeString(directory.resolve("nginx.conf"), """
                    user root; # Ignored without root. The default names a group that Debian lacks.
                    daemon off; master_process off; pid nginx.pid; events {}
                    http {
                      access_log off; client_body_temp_path temp; proxy_temp_path temp;
                      fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
                      server { listen 127.0.0.1:%d proxy_protocol; return 200; }
                    }
                    """.formatted(port));
            return List.of("-e", "stderr", "-p", directory.toString(), "-c", configuration.toString());
        })) {
            var http = new HealthCheck.Probe.Http("/", List.of(new HealthCheck.StatusRange(200, 200)), null, null);
            assertThat(probe(nginx.address(), http, LONG)).isNotEqualTo(PASSED);
            for (ProxyProtocolHeader.Version version : ProxyProtocolHeader.Version.values()) {
                assertThat(probe(nginx.address(), new HealthCheck(POLICY, http, null, version), LONG))
                        .isEqualTo(PASSED);
            }
        }
    }

    @Test
    void aTcpCheckSendsTheHeaderToItsOwnPort() throws Exception {
        try (var status = new TcpEndpoint()) {
            var check = new HealthCheck(
                    POLICY, new HealthCheck.Probe.Tcp(), status.address().getPort(), ProxyProtocolHeader.Version.V2);
            assertThat(probe(FreePorts.nextAddress(), check, LONG)).isEqualTo(PASSED);
            try (Socket accepted = status.take()) {
                byte[] sent = accepted.getInputStream().readAllBytes();
                assertThat(ProxyProtocolHeader.read(sent, 0, sent.length))
                        .isEqualTo(new ProxyProtocolHeader.Own(sent.length));
            }
        }
    }

    @Test
    void aUdpCheckNeedsTheExpectedReply() throws Exception {
        try (var echo = new UdpEcho("a")) {
            assertThat(probe(echo.address(), new HealthCheck.Probe.Udp("00ff", "", true), LONG))
                    .isEqualTo(PASSED);
            assertThat(probe(echo.address(), new HealthCheck.Probe.Udp("00ff", "6100ff", true), LONG))
                    .isEqualTo(PASSED);
            assertThat(probe(echo.address(), new HealthCheck.Probe.Udp("00ff", "62", true), LONG))
                    .isEqualTo("the reply does not contain the expected bytes");
        }
    }

    @Test
    void silencePassesOnlyIfNoReplyIsNeededAndAClosedPortNeverDoes() throws Exception {
        InetSocketAddress address = FreePorts.nextAddress();
        var oneWay = new HealthCheck.Probe.Udp("00", "", /* needsReply= */ false);
        assertThat(probe(address, oneWay, LONG)).isEqualTo("port unreachable");
        try (var _ = new DatagramSocket(address)) {
            assertThat(probe(address, oneWay, SHORT)).isEqualTo(PASSED);
            assertThat(probe(address, new HealthCheck.Probe.Udp("00", "", true), SHORT))
                    .startsWith("no reply within");
        }
    }

    @Test
    void aDnsCheckPassesOnNoErrorOnly() throws Exception {
        try (var server = new LoopbackDnsServer().knows("example.com", "192.0.2.1")) {
            var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port());
            var dns = new HealthCheck.Probe.Dns("example.com");
            assertThat(probe(address, dns, LONG)).isEqualTo(PASSED);
            assertThat(probe(address, new HealthCheck.Probe.Dns("other.example"), LONG))
                    .isEqualTo("NXDOMAIN for other.example (expected: NOERROR)");
            server.turns(LoopbackDnsServer.Mood.CANNOT_SAY);
            assertThat(probe(address, dns, LONG)).isEqualTo("SERVFAIL for example.com (expected: NOERROR)");
        }
    }
}
