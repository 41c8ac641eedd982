package io.headgate.configuration.measured;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.TestConfigurations;
import io.headgate.configuration.model.CapacityUnit;
import io.headgate.configuration.model.DnsMapConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.read.ConfigCache;
import io.headgate.configuration.read.TopLevelReader.Scope;
import io.headgate.configuration.tls.CertificatePlan;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.dns.steering.ProbeName;
import io.headgate.dns.steering.SiteMap;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MeasuredMapConfigTest {
    private static final String FRONT = """
            sites:
              east: { addresses: ["192.0.2.1"] }
              west: { addresses: ["192.0.2.2"], capacity: { requests: 100 } }
            listeners:
              web: { bind: "127.0.0.1:80" }
              tls: { bind: "127.0.0.1:443", protocol: https }
            dns:
              bind: ["127.0.0.1:53"]
              maps:
                world: { fallback: geography, measured: { pins: { "192.0.2.0/25": [west] } } }
                geography: { database: country.mmdb, continents: { EU: [east] } }
              zones: { example.com: { name-servers: [ns.example.net] } }
            hosts:
              shop.example.com:
                tls: local
                dns: { policy: nearest, sites: [west, east], ttl: 20s }
                routes: [{ respond: {} }]
              "*.probe.example.com": { tls: local, dns: { policy: nearest, ttl: 1h }, routes: [{ probe: {} }] }
            """;

    @TempDir
    private Path directory;

    private static List<String> problems(String text) {
        return TestConfigurations.problems(text).stream()
                .map(ConfigProblem::toString)
                .toList();
    }

    private static DnsMapConfig world(ConfigResult result) {
        assertThat(result).isInstanceOf(ConfigResult.Valid.class);
        return Objects.requireNonNull(
                        ((ConfigResult.Valid) result).configuration().dns())
                .maps()
                .getFirst();
    }

    @Test
    void hostsWithoutAMapUseTheMeasuredOneAndNotItsFallback() {
        assertThat(problems(FRONT)).isEmpty();
        var steered = MeasuredMapHosts.of(TestConfigurations.valid(FRONT).configuration(), "world");
        assertThat(steered.hosts()).extracting(HostConfig::id).containsExactly("shop.example.com");
        assertThat(steered.probeNames()).containsExactly(DnsName.parse("*.probe.example.com"));
        assertThat(steered.sites()).containsExactly("west", "east");
        assertThat(steered.ttl()).hasSeconds(20);
        assertThat(steered.unit()).isEqualTo(CapacityUnit.REQUESTS);
        assertThat(problems(FRONT.replace("fallback: geography, ", "")))
                .anyMatch(its -> its.contains("needs the key map"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ttl: 1h                  | sites: [east]                     | never measure west
            ttl: 20s                 | ttl: 6m                           | only after the ttl of 6m
            '{ tls: local,'          | '{ listeners: [web],'             | browsers block probes
            'nearest, sites'         | 'nearest, map: geography, sites'  | steers no host except for probes
            """)
    void whatIsProbablyNotMeantGetsAWarning(String there, String instead, String warning) {
        assertThat(TestConfigurations.valid(FRONT.replace(there, instead)).warnings())
                .singleElement()
                .asString()
                .contains(warning);
    }

    @Test
    void hostsWithDifferentFirstSitesNeedAFallback() {
        String two = FRONT.replace(
                "hosts:\n",
                "hosts:\n  a.example.com: { tls: local, dns: { policy: nearest }, routes: [{ respond: {} }] }\n");
        assertThat(problems(two)).isEmpty();
        assertThat(problems(two.replace("fallback: geography, ", "").replaceAll(" *geography: .*\n", "")))
                .singleElement()
                .asString()
                .contains("hosts.shop.example.com.dns", "starts with west");
    }

    @Test
    void aMapNeedsProbesOrCapacities() {
        String withoutProbes = FRONT.replace("probe: {}", "respond: {}").replace("1h", "1s");
        String withoutCapacity = ", capacity: { requests: 100 }";
        assertThat(problems(withoutProbes)).isEmpty();
        assertThat(problems(FRONT.replace(withoutCapacity, ""))).isEmpty();
        assertThat(problems(withoutProbes.replace(withoutCapacity, "")))
                .singleElement()
                .asString()
                .contains("never moves a client");
    }

    @Test
    void aHostThatFollowsAWriterGetsAWarning() {
        String tied = FRONT.replace("routes: [{ respond: {} }]", """
                follows: { data-store: orders, elsewhere: reject }
                    routes: [{ pool: api }]""") + """
                data-stores: { orders: { initial-writer: east } }
                pools: { api: { endpoints: { east: ["127.0.0.1:9000"] } } }
                """;
        assertThat(problems(tied)).singleElement().asString().contains("world cannot move them");
    }

    @Test
    void aMapHasAtMost64Sites() {
        String sites = IntStream.range(0, 63)
                .mapToObj(i -> "  s%d: { addresses: ['10.0.0.%d'] }\n".formatted(i, i))
                .collect(Collectors.joining());
        String many = FRONT.replace("sites:\n", "sites:\n" + sites).replace("sites: [west, east], ", "");
        assertThat(problems(many)).singleElement().asString().contains("65 sites (expected: at most 64)");
        assertThat(problems(many.replaceFirst("  s0:.*\n", ""))).isEmpty();
    }

    @Test
    void noOtherHostOrdersCertificatesForProbes() {
        String onDemand =
                ": { tls: { issuer: local, on-demand: { ask: 'http://127.0.0.1:1' } }, routes: [{ respond: {} }] }\n";
        var plan =
                CertificatePlan.of(TestConfigurations.valid(FRONT + "  '*'" + onDemand + "  '*.example.com'" + onDemand)
                        .configuration());
        assertThat(plan.names()).extracting(CertificatePlan.Name::name).contains("*.probe.example.com");
        assertThat(plan.onDemandHost("other.example.com")).isPresent();
        assertThat(plan.onDemandHost(ProbeName.prefix("east") + "0123456789abcdef.probe.example.com"))
                .isEmpty();
    }

    @Test
    void aReloadKeepsTheCompiledLayersUntilTheyChange() throws IOException {
        Files.copy(TestConfigurations.FOLDER.resolve("country.mmdb"), directory.resolve("country.mmdb"));
        Path file = Files.writeString(directory.resolve("front.yaml"), FRONT);
        var cache = new ConfigCache();
        SiteMap first = world(ConfigReader.read(file, _ -> {}, cache)).map();
        assertThat(first.orderOf(IpAddress.parse("192.0.2.1"))).containsExactly("west");
        assertThat(first.orderOf(IpAddress.parse("192.0.2.129"))).containsExactly("east");

        Files.writeString(file, FRONT.replace("pins:", "interval: 5m, pins:"));
        assertThat(world(ConfigReader.read(file, _ -> {}, cache)).map()).isSameAs(first);
        Files.writeString(file, FRONT.replace("0/25", "0/24"));
        assertThat(world(ConfigReader.read(file, _ -> {}, cache)).map().orderOf(IpAddress.parse("192.0.2.129")))
                .containsExactly("west");
    }

    @Test
    void aFallbackAndACertificateMayExistOnlyOnTheNodes() throws IOException {
        String shared =
                FRONT.replace("{ tls: local,", "{").replace("https }", "https, certificates: [{ cert: a.pem }] }");
        Path file = Files.writeString(directory.resolve("front.yaml"), shared);
        assertThat(world(ConfigReader.check(file, Files.readString(file), Scope.COMPLETE, /* isShared= */ true))
                        .map()
                        .liveName())
                .isEqualTo("world");
    }
}
