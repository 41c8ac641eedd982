package io.headgate.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.ZoneConfig;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.dns.DnsSnapshot;
import io.headgate.dns.ResponderSettings;
import io.headgate.dns.server.DnsServer;
import io.headgate.dns.server.DnsServerSettings;
import io.headgate.dns.server.DnsTransport;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.zone.ZoneSet;
import io.headgate.proxy.resolve.HostNameResolver;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a pool follows the SRV records of Headgate's own DNS server. Each change takes a TTL of one second. */
@Tag("slow")
final class SrvEndpointsTest implements ConfigReloader.Owner {
    private static final String NAME = "_http._tcp.example.test";
    private static final String FRONT = """
            sites: { east: {} }
            listeners: { web: { bind: "127.0.0.1:80" } }
            hosts: { "*": { routes: [{ pool: app }] } }
            pools:
              app:
                endpoints:
                  east: [{ address: "localhost:81", weight: 7 }, { srv: %s, backup: 1 }]
            """.formatted(NAME);

    @AutoClose
    private final DnsServer server = new DnsServer(1, DnsTransport.AUTO);

    private final int port = FreePorts.next();
    private final List<ProxySnapshot> served = new ArrayList<>();

    @Override
    public void apply(Configuration configuration, ProxySnapshot snapshot) {
        served.add(snapshot);
    }

    @Override
    public void report(ConfigProblem problem) {}

    @Override
    public void refused(List<String> problems, long revision) {
        throw new AssertionError(problems);
    }

    private void publish(String zone, String records) throws IOException {
        DnsConfig dns = Objects.requireNonNull(TestConfigurations.valid("""
                dns:
                  bind: ["127.0.0.1:%d"]
                  zones: { %s: { ttl: 1s, name-servers: [ns.example.net], records: { %s } } }
                """.formatted(port, zone, records))
                .configuration()
                .dns());
        var zones = ZoneSet.of(dns.zones().stream().map(ZoneConfig::zone).toList());
        server.prepare(new DnsServerSettings(
                        dns.bind(), ResponderSettings.PLAIN, dns.tcp(), DnsSnapshot.of(zones, SiteStates.ALL_UP)))
                .commit();
    }

    /** Returns {@code ID WEIGHT LEVEL} for each endpoint that is served after a poll. */
    private List<String> poll(ConfigReloader reloader) {
        reloader.loadIfChanged();
        return served.getLast().pools().getFirst().plan().endpoints().stream()
                .map(spec -> spec.id() + " " + spec.weight() + " " + spec.backupLevel())
                .toList();
    }

    @Test
    void aPoolFollowsItsRecordsAndOutlastsAFailure(@TempDir Path directory) throws Exception {
        Path resolvConf = Files.writeString(directory.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
        var resolver = new HostNameResolver(directory.resolve("hosts"), resolvConf, port);
        var reloader = new ConfigReloader(
                (_, _) -> ConfigReader.read("front.yaml", FRONT),
                null,
                PersistenceSecretSource.lasting(new byte[32]),
                this,
                resolver);
        String listed = "east/localhost:81 7 0";
        publish("example.test", "");
        assertThat(reloader.load()).isTrue();
        assertThat(poll(reloader)).containsExactly(listed);

        publish("example.test", "_http._tcp: { SRV: ['5 3 81 localhost.', '5 2 82 localhost.', '9 0 83 localhost.'] }");
        List<String> all = List.of(listed, "east/localhost:82 2 1", "east/localhost:83 1 2");
        Await.until("the new name", () -> poll(reloader).equals(all));
        assertThat(served).map(ProxySnapshot::revision).containsExactly(1L, 1L);

        publish("other.test", "");
        Await.until(
                "the failure",
                () -> poll(reloader).equals(all) && resolver.service(NAME).problem() != null);
        assertThat(reloader.load()).isTrue();
        assertThat(poll(reloader)).isEqualTo(all);

        publish("example.test", "_http._tcp: { SRV: '0 0 0 .' }");
        Await.until("the end of the service", () -> poll(reloader).equals(List.of(listed)));
    }
}
