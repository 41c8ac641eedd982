package io.headgate.configuration.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.BrokenFilesTest;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.ZoneConfig;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests DNS zones that are defined in separate files. */
class ZoneFilesTest {
    private static final String FRONT = """
            sites: { east: { addresses: ["192.0.2.1"] } }
            dns:
              bind: ["127.0.0.1:5300"]
              zones:
                example.com: { file: zones/com }
                example.net: { file: zones/net, records: { www: { A: 192.0.2.9 } } }
            listeners: { web: { bind: "127.0.0.1:8080" } }
            hosts: { shop.example.com: { dns: {}, routes: [{ pool: shop }] } }
            pools: { shop: { endpoints: ["127.0.0.1:9000"] } }
            """;

    private static final String ZONE = "$TTL 1h\n@ SOA ns admin 1 2 3 4 5\n  NS ns\nns A 192.0.2.53\n";

    private final ConfigCache accepted = new ConfigCache();
    private final List<Path> opened = new ArrayList<>();
    private int replaced;

    @TempDir
    Path folder;

    @BeforeEach
    void write() throws IOException {
        Files.createDirectory(folder.resolve("zones"));
        Files.writeString(folder.resolve("front.yaml"), FRONT);
        replace("com", ZONE + "$INCLUDE more\n");
        replace("more", "more A 192.0.2.2\n");
        replace("net", ZONE);
    }

    /** As files are replaced: never half of one. This one is old enough for nobody to be writing it. */
    private void replace(String name, String text) throws IOException {
        Path before = Files.writeString(folder.resolve("new"), text);
        Files.setLastModifiedTime(before, FileTime.from(Instant.EPOCH.plusSeconds(++replaced)));
        Files.move(before, folder.resolve("zones").resolve(name), StandardCopyOption.REPLACE_EXISTING);
    }

    private ConfigResult read() {
        return ConfigReader.read(folder.resolve("front.yaml"), opened::add, accepted);
    }

    private List<ZoneConfig> zones() {
        if (read() instanceof ConfigResult.Valid(var configuration, var warnings) && configuration.dns() != null) {
            assertThat(warnings).isEmpty();
            return configuration.dns().zones();
        }
        throw new AssertionError(problems());
    }

    private List<String> problems() {
        return BrokenFilesTest.problems(read()).stream()
                .map(problem -> problem.toString().replace(folder.toString(), "FOLDER"))
                .toList();
    }

    @Test
    void aZoneIsReadAgainWhenOneOfItsFilesHasChangedAndNoOtherIs() throws IOException {
        List<ZoneConfig> first = zones();
        assertThat(first.getFirst().soa().serial()).isEqualTo(1);
        assertThat(first.getFirst().zone().size()).isEqualTo(4);
        assertThat(opened)
                .contains(folder.resolve("zones/com"), folder.resolve("zones/more"), folder.resolve("zones/net"));

        opened.clear();
        assertThat(zones().getFirst().soa()).isSameAs(first.getFirst().soa());
        assertThat(opened)
                .as("told again, or nobody would look at them any more")
                .contains(folder.resolve("zones/more"), folder.resolve("zones/net"));

        replace("more", "more A 192.0.2.2\nmost A 192.0.2.3\n");
        List<ZoneConfig> second = zones();
        assertThat(second.getFirst().zone().size()).isEqualTo(5);
        assertThat(second.getLast().soa()).isSameAs(first.getLast().soa());
    }

    @Test
    void whatIsWrongIsToldInItsOwnFile() throws IOException {
        zones();
        replace("more", "\nmore A 192.0.2\nshop A 192.0.2.3\n");
        assertThat(problems())
                .containsExactly("FOLDER/zones/more:2:8 dns.zones.example.com.file: A address: 192.0.2"
                        + " (expected: an IPv4 address)");

        replace("more", "shop A 192.0.2.3\n");
        replace("net", ZONE + "www A 192.0.2.3\n");
        assertThat(problems())
                .containsExactly(
                        "FOLDER/front.yaml:6:48 dns.zones.example.net.records.www: www.example.net. A:"
                                + " defined in both the zone file and the configuration. Keep them in one place.",
                        "FOLDER/zones/more:1:1 dns.zones.example.com.file: shop.example.com. host:"
                                + " has both a DNS policy and A or AAAA records. Remove the records.");

        Files.delete(folder.resolve("zones/more"));
        replace("net", "@ A 192.0.2.1\n");
        assertThat(problems())
                .hasSize(2)
                .allSatisfy(problem -> assertThat(problem)
                        .containsAnyOf(
                                "zones/com:5:10 dns.zones.example.com.file",
                                "zones/net:1:5 dns.zones.example.net.file"));
    }

    @Test
    void keysThatSayWhatTheFileSaysAreRefused() throws IOException {
        Files.writeString(
                folder.resolve("front.yaml"),
                FRONT.replace("file: zones/com", "file: zones/gone, name-servers: [ns], soa: { serial: 1 }"));
        assertThat(problems())
                .containsExactly(
                        "FOLDER/front.yaml:5:26 dns.zones.example.com.file: FOLDER/zones/gone cannot be read:"
                                + " No such file or directory",
                        "FOLDER/front.yaml:5:38 dns.zones.example.com.name-servers: cannot be combined with file."
                                + " Put the NS records in the zone file.",
                        "FOLDER/front.yaml:5:58 dns.zones.example.com.soa: cannot be combined with file."
                                + " Put the SOA record in the zone file.");
    }

    /** As nodes with a shared configuration have their own. */
    @Test
    void aFileThatOnlyNodesHaveIsAWarningForTheAuthor() throws IOException {
        Files.delete(folder.resolve("zones/com"));
        var problems = new ProblemCollector();
        YamlNode root = Objects.requireNonNull(YamlReader.read("front.yaml", FRONT, problems));
        ConfigResult result = ConfigReader.read(
                root,
                new ReferencedFiles(
                        folder,
                        Instant.now(),
                        _ -> {},
                        accepted,
                        ReferencedFiles.Missing.ELSEWHERE,
                        null,
                        /* isFromOthers= */ false));
        assertThat(BrokenFilesTest.problems(result))
                .extracting(ConfigProblem::toString)
                .containsExactly(
                        "front.yaml:5:26 dns.zones.example.com.file: warning: com was not found on this machine."
                                + " It must exist on every node; relative paths start at the node file's directory.");
        assertThat(result).isInstanceOf(ConfigResult.Valid.class);
    }
}
