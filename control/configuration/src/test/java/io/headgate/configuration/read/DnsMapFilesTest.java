package io.headgate.configuration.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.headgate.configuration.BrokenFilesTest;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.TestConfigurations;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.dns.steering.SiteMap;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests network-to-site maps that are read from files referenced by the configuration. */
class DnsMapFilesTest {
    private static final List<String> SITES = List.of("east", "north", "west");

    @Test
    void whatIsNoMapIsRefusedWithItsLine() {
        Map.of(
                        "192.0.2.0/24 eats", "unknown site eats (expected: east, north, west)",
                        "192.0.2.0/24", "the site is missing (expected: a network and at least one site)",
                        "192.0.2.1/24 east", "prefix: 192.0.2.1/24 (expected: no bits set after the first 24)",
                        "10.0.0.0/8 east", "10.0.0.0/8 is listed twice")
                .forEach((line, problem) -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> DnsMapFile.parse("# a map\n10.0.0.0/8 west\n" + line, SITES))
                        .withMessage("line 3: " + problem));
    }

    private static byte[] address(String text) throws IOException {
        byte[] octets = InetAddress.getByName(text).getAddress();
        byte[] sixteen = new byte[16];
        System.arraycopy(octets, 0, sixteen, 16 - octets.length, octets.length);
        return sixteen;
    }

    private static TestGeoIpDatabase database() throws IOException {
        return new TestGeoIpDatabase()
                .put(address("192.0.2.0"), 96 + 24, "DE", "EU")
                .put(address("198.51.100.0"), 96 + 24, "CA", "NA")
                .put(address("203.0.113.0"), 96 + 24, "JP", "AS")
                .put(address("2001:db8::"), 32, "FR", "EU");
    }

    @Test
    void aDatabaseGivesEachNetworkTheSitesOfItsCountryOrElseOfItsContinent(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("country.mmdb");
        database().write(file);
        // The full example names it.
        Path ofExample = TestConfigurations.FOLDER.resolve("country.mmdb");
        if (Boolean.getBoolean("headgate.rewrite")) {
            database().write(ofExample);
        }
        assertThat(file).hasSameBinaryContentAs(ofExample);

        var places = new GeoIpSiteMap(
                Map.of("CA", List.of("west"), "FR", List.of("north", "east")),
                Map.of("EU", List.of("east"), "NA", SITES));
        assertThat(places.read(file).map().networks())
                .containsOnly(
                        Map.entry(IpPrefix.parse("192.0.2.0/24"), List.of("east")),
                        Map.entry(IpPrefix.parse("198.51.100.0/24"), List.of("west")),
                        Map.entry(IpPrefix.parse("2001:db8::/32"), List.of("north", "east")));
    }

    /**
     * As others than MaxMind write records, and as MaxMind writes those of networks that only somebody's registration
     * is known of.
     */
    @Test
    void aCodeIsFoundWhereverAProviderHasIt(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("country.mmdb");
        new TestGeoIpDatabase()
                .put(address("192.0.2.0"), 96 + 24, Map.of("country", "Germany", "country_code", "DE"))
                .put(address("198.51.100.0"), 96 + 24, Map.of("country", "DE", "country_name", "Germany"))
                .put(address("203.0.113.0"), 96 + 24, Map.of("registered_country", Map.of("iso_code", "DE")))
                .put(address("10.0.0.0"), 96 + 8, Map.of("continent", "Europe", "continent_code", "EU"))
                .write(file);
        var places = new GeoIpSiteMap(Map.of("DE", List.of("east")), Map.of("EU", List.of("west")));
        assertThat(places.read(file).map().networks())
                .containsOnly(
                        Map.entry(IpPrefix.parse("192.0.2.0/24"), List.of("east")),
                        Map.entry(IpPrefix.parse("198.51.100.0/24"), List.of("east")),
                        Map.entry(IpPrefix.parse("203.0.113.0/24"), List.of("east")),
                        Map.entry(IpPrefix.parse("10.0.0.0/8"), List.of("west")));
    }

    @Test
    void whatSendsNobodyAnywhereIsWarnedOf(@TempDir Path folder) throws IOException {
        database().write(folder.resolve("country.mmdb"));
        new TestGeoIpDatabase()
                .put(address("192.0.2.0"), 96 + 24, Map.of("organization", "Example"))
                .write(folder.resolve("asn.mmdb"));
        Path front = Files.writeString(folder.resolve("front.yaml"), """
                sites: { east: { addresses: ["192.0.2.1"] } }
                dns:
                  bind: ["127.0.0.1:5300"]
                  maps:
                    codes: { database: country.mmdb, countries: { DE: [east], UK: [east] }, continents: { SA: [east] } }
                    none: { database: country.mmdb }
                    other: { database: asn.mmdb, countries: { DE: [east] } }
                  zones: { example.com: { name-servers: [ns.example.net] } }
                """);
        var accepted = new ConfigCache();
        for (int reading = 0; reading < 2; reading++) {
            assertThat(BrokenFilesTest.problems(ConfigReader.read(front, _ -> {}, accepted)))
                    .extracting(problem -> problem.toString().replace(front + ":", ""))
                    .containsExactly(
                            "5:63 dns.maps.codes.countries.UK: warning: the database has no networks with this code."
                                    + " Use one of its codes, such as CA.",
                            "5:91 dns.maps.codes.continents.SA: warning: the database has no networks with this code."
                                    + " Use one of its codes, such as AS.",
                            "6:23 dns.maps.none.database: warning: the map is empty."
                                    + " Add countries, continents or both.",
                            "7:24 dns.maps.other.database: warning: the database has no locations, so the map is empty."
                                    + " Use a country or city database, such as GeoLite2-Country.mmdb.");
        }
    }

    /** The format leaves records free: some providers write a country as text. */
    @Test
    void aDatabaseWithOtherRecordsIsRefusedInWords(@TempDir Path folder) throws IOException {
        new TestGeoIpDatabase()
                .put(address("192.0.2.0"), 96 + 24, Map.of("country", "Germany"))
                .write(folder.resolve("country.mmdb"));
        Path front = Files.writeString(folder.resolve("front.yaml"), """
                sites: { east: { addresses: ["192.0.2.1"] } }
                dns:
                  bind: ["127.0.0.1:5300"]
                  maps: { world: { database: country.mmdb, countries: { DE: [east] } } }
                  zones: { example.com: { name-servers: [ns.example.net] } }
                """);
        assertThat(BrokenFilesTest.problems(ConfigReader.read(front)))
                .extracting(ConfigProblem::toString)
                .anySatisfy(problem -> assertThat(problem)
                        .contains("front.yaml:4:")
                        .contains("country.mmdb cannot be used")
                        .doesNotContain("\n"));
    }

    private static SiteMap only(ConfigResult result) {
        if (result instanceof ConfigResult.Valid(var configuration, var _) && configuration.dns() != null) {
            return configuration.dns().maps().getFirst().map();
        }
        throw new AssertionError(result);
    }

    @Test
    void anotherReadingFollowsFilesThatHaveChangedAndNoOthers(@TempDir Path folder) throws IOException {
        Path front = folder.resolve("front.yaml");
        Files.writeString(front, """
                sites: { east: { addresses: ["192.0.2.1"] }, west: { addresses: ["192.0.2.2"] } }
                dns:
                  bind: ["127.0.0.1:5300"]
                  maps: { world: { file: world.map } }
                  zones: { example.com: { name-servers: [ns.example.net] } }
                listeners: { web: { bind: "127.0.0.1:8080" } }
                hosts: { shop.example.com: { dns: { policy: nearest }, routes: [{ pool: shop }] } }
                pools: { shop: { endpoints: ["127.0.0.1:9000"] } }
                """);
        Files.writeString(folder.resolve("world.map"), "10.0.0.0/24 west\n");
        Path database = folder.resolve("country.mmdb");
        IpAddress client = IpAddress.parse("192.0.2.7");
        var accepted = new ConfigCache();
        var opened = new ArrayList<Path>();
        assertThat(only(ConfigReader.read(front, opened::add, accepted)).orderOf(client))
                .isEmpty();
        assertThat(opened).contains(folder.resolve("world.map"));

        Files.writeString(
                front,
                Files.readString(front)
                        .replace("file: world.map", "database: country.mmdb, continents: { EU: [east], NA: [west] }"));
        database().write(database);
        SiteMap first = only(ConfigReader.read(front, opened::add, accepted));
        assertThat(first.orderOf(client)).containsExactly("east");
        assertThat(opened).contains(database);
        assertThat(only(ConfigReader.read(front, opened::add, accepted))).isSameAs(first);

        new TestGeoIpDatabase().put(address("192.0.2.0"), 96 + 24, "US", "NA").write(database);
        assertThat(only(ConfigReader.read(front, opened::add, accepted)).orderOf(client))
                .containsExactly("west");
    }
}
