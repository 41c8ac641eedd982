package io.headgate.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.dns.wire.IpAddress;
import io.headgate.fleet.config.ConfigRevision;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.fleet.membership.NodeTraffic;
import io.headgate.fleet.secrets.FleetSecrets;
import io.headgate.telemetry.EventLog;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the addresses that a node reports as its own. Of the site's addresses, an interface has only 127.0.0.1. */
class OwnAddressesTest {
    private static final LocalConfigCopy COPY = LocalConfigCopy.of(
            ConfigRevision.NONE,
            new TreeMap<>(Map.of("sites/east", "{\"addresses\":[\"127.0.0.1\",\"203.0.113.1\",\"2001:DB8:0::1\"]}")),
            FleetSecrets.first(""));

    @TempDir
    Path data;

    private static NodeOverrides withAddresses(IpAddress... configured) {
        return new NoOverrides() {
            @Override
            public List<IpAddress> addresses() {
                return List.of(configured);
            }
        };
    }

    private List<String> reported(String bind, @Nullable InetSocketAddress gossip, IpAddress... configured) {
        return report(bind, gossip, configured).addresses();
    }

    private NodeTraffic report(String bind, @Nullable InetSocketAddress gossip, IpAddress... configured) {
        return serving(bind, gossip, configured).report();
    }

    private FleetTraffic serving(String bind, @Nullable InetSocketAddress gossip, IpAddress... configured) {
        var node = new NodeIdentity("a", "east", gossip, _ -> {
            throw new IOException("no store");
        });
        var traffic = new FleetTraffic(
                node,
                () -> withAddresses(configured),
                data,
                new EventLog(InstantSource.system()),
                new TaskSupervisor());
        var read = (ConfigResult.Valid) ConfigReader.read("front.yaml", """
            listeners: { web: { bind: "%s:80" } }
            dns: { bind: [":53", "192.0.2.1:54"], zones: { example.test: { name-servers: [ns.example.net] } } }
            hosts: { "*": { routes: [{ respond: { status: 200 } }] } }
            """.formatted(bind));
        traffic.activated(COPY, read.configuration());
        return traffic;
    }

    @Test
    void aStalledNodeLeavesItsSiteWithoutChangingItsReport() {
        FleetTraffic traffic = serving("192.0.2.1", /* gossip= */ null);
        NodeTraffic report = traffic.report();
        assertThat(traffic.availability().serving().get("east")).containsExactly("a");

        traffic.reportStall(true);
        traffic.maintain();
        assertThat(traffic.availability().serving().get("east")).isNullOrEmpty();
        assertThat(traffic.report()).isEqualTo(report);

        traffic.reportStall(false);
        assertThat(traffic.availability().serving().get("east")).containsExactly("a");
    }

    @Test
    void aWildcardBindHasTheAddressesOfTheInterfacesAndOfGossip() {
        assertThat(reported("0.0.0.0", null)).containsExactly("127.0.0.1");
        assertThat(reported("[::]", new InetSocketAddress("203.0.113.1", 7946)))
                .containsExactlyInAnyOrder("127.0.0.1", "203.0.113.1");
    }

    @Test
    void anotherBindHasOnlyItsAddressInTheFormThatDnsUses() {
        assertThat(reported("[2001:db8::1]", null))
                .containsExactly(IpAddress.parse("2001:db8::1").toString());
    }

    @Test
    void aWildcardOfDnsIsReportedAsTheGossipAddress() {
        assertThat(report("0.0.0.0", new InetSocketAddress("203.0.113.1", 7946)).nameServers())
                .containsExactly("203.0.113.1:53", "192.0.2.1:54");
    }

    @Test
    void nodeAddressesReplaceThoseOfTheListeners() {
        assertThat(reported("0.0.0.0", null, IpAddress.parse("203.0.113.1"))).containsExactly("203.0.113.1");
    }
}
