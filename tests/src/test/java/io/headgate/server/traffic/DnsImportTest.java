package io.headgate.server.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.AddressText;
import io.headgate.server.Main;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.dns.PrimaryServer;
import io.headgate.testkit.dns.PrimaryServer.Access;
import io.headgate.testkit.dns.PrimaryServer.Software;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code headgate dns import} and {@code headgate dns compare} against real name servers. */
@Tag("system-dns")
class DnsImportTest {
    private static final String ZONE = """
            $TTL 300
            @ SOA ns1 admin 42 2h 15m 2w 5m
            @ NS ns1
            ns1 A 192.0.2.53
            shop A 192.0.2.80
            www CNAME shop
            """;

    @TempDir
    private Path directory = Path.of("");

    private Path file = Path.of("");

    private record Run(int exitCode, String out, String err) {}

    @BeforeEach
    void chooseFile() throws Exception {
        file = Files.createDirectory(directory.resolve("zones")).resolve("example.com.zone");
    }

    private static Run run(String command) {
        var out = new StringWriter();
        var err = new StringWriter();
        int exitCode = Main.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(command.split(" ", -1));
        // A slow machine adds lines of progress.
        String errors = err.toString().replaceAll("(?m)^(received|writing|preparing|compared|reading) .*\n", "");
        return new Run(exitCode, out.toString(), errors);
    }

    private PrimaryServer serve(Software software, Access access, String zone) throws Exception {
        return PrimaryServer.start(software, access, Map.of("example.com.", zone), directory);
    }

    private Run importFrom(PrimaryServer old, String options) {
        return run("dns import example.com --from " + AddressText.of(old.address()) + " --zone-file " + file + options);
    }

    @Test
    void aZoneIsImportedSteeredAndComparedAgain() throws Exception {
        Path key = Files.writeString(directory.resolve("key"), PrimaryServer.KEY_NAME + ":" + PrimaryServer.KEY_SECRET);
        Path configuration = directory.resolve("headgate.yaml");
        try (var old = serve(Software.KNOT, Access.KEY, ZONE)) {
            Run imported = importFrom(old, " --key-file " + key);
            assertThat(imported.err()).isEqualTo("""
                    Wrote 5 records of example.com, serial 42, to %s.
                    Compared 13 answers for 5 names with %s: all are the same.
                    """.formatted(file, AddressText.of(old.address())));
            assertThat(imported.exitCode()).isZero();
            Files.writeString(configuration, imported.out());
            assertThat(run("check " + configuration).exitCode()).isZero();

            Files.writeString(file, Files.readString(file).replaceFirst("(?m)^shop .*\n", ""));
            Files.writeString(configuration, imported.out() + """
                    sites: { east: { addresses: ["192.0.2.10"] } }
                    hosts: { shop.example.com: { dns: { ttl: 20s }, pools: [shop] } }
                    pools: { shop: { endpoints: { east: ["127.0.0.1:1"] } } }
                    """);
            String compare = "dns compare example.com --from " + AddressText.of(old.address()) + " -f " + configuration;
            assertThat(run(compare + " --key-file " + key))
                    .isEqualTo(new Run(0, """
                            Compared 13 answers for 5 names with %s: all are the same, except for steered hosts.

                            NAME              TYPE  RESULT   OLD SERVER        HEADGATE
                            shop.example.com  A     steered  300 A 192.0.2.80  20 A 192.0.2.10 (east)
                            """.formatted(AddressText.of(old.address())), ""));
            assertThat(run(compare).err()).contains("NOTAUTH", "add --no-transfer");
            assertThat(run(compare + " --no-transfer").exitCode()).isZero();
        }
        try (var changed = serve(Software.NSD, Access.LOOPBACK, ZONE + "late TXT added")) {
            Run compared = run("dns compare example.com -o json -f %s --from %s"
                    .formatted(configuration, AddressText.of(changed.address())));
            assertThat(compared.exitCode()).isOne();
            assertThat(JsonMapper.shared().readTree(compared.out()).at("/comparison/findings"))
                    .map(JsonNode::toString)
                    .contains("""
                            {"name":"late.example.com","type":"TXT","result":"differs",\
                            "old":["300 TXT \\"added\\""],"headgate":"NXDOMAIN"}""");
        }
    }

    @Test
    void aFileIsReplacedOnlyOnRequestAndOnlyByAWholeZone() throws Exception {
        Files.writeString(file, "mine");
        try (var closed = serve(Software.NSD, Access.NONE, ZONE);
                var open = serve(Software.NSD, Access.LOOPBACK, ZONE)) {
            Run unasked = importFrom(open, "");
            assertThat(unasked.exitCode()).isEqualTo(2);
            assertThat(unasked.err()).contains("already exists. Add --overwrite");
            Run refused = importFrom(closed, " --overwrite");
            assertThat(refused.exitCode()).isOne();
            assertThat(refused.err()).startsWith("cannot transfer example.com from 127.0.0.1:");
            assertThat(refused.out()).isEmpty();
            assertThat(file).hasContent("mine");

            Run replaced = importFrom(open, " --overwrite --no-compare");
            assertThat(replaced.exitCode()).isZero();
            assertThat(replaced.err()).doesNotContain("Compared");
            assertThat(file).content().contains("IN CNAME shop.example.com.");
            assertThat(file.resolveSibling(".").toFile().list()).containsExactly("example.com.zone");
        }
    }

    @Test
    void aZoneThatHeadgateRejectsIsWrittenForEditing() throws Exception {
        try (var old = serve(Software.KNOT, Access.LOOPBACK, ZONE + "*.any NS ns1")) {
            Run imported = importFrom(old, "");

            assertThat(imported.exitCode()).isOne();
            assertThat(imported.err()).contains("error: " + file + ":5 *.any.example.com. NS: a wildcard");
        }
    }

    @Test
    void aSignedZoneLosesItsSignaturesWithAWarning() throws Exception {
        Counterparts.require("dnssec-keygen", "dnssec-signzone");
        Files.writeString(directory.resolve("zone"), ZONE);
        for (String command : new String[] {
            "dnssec-keygen -a 13 -f KSK example.com", "dnssec-signzone -S -z -3 - -o example.com -f signed zone"
        }) {
            var process = new ProcessBuilder(command.split(" ", -1)).directory(directory.toFile());
            assertThat(process.start().waitFor()).as(command).isZero();
        }
        try (var old = serve(Software.BIND, Access.LOOPBACK, Files.readString(directory.resolve("signed")))) {
            Run imported = importFrom(old, " -o json");

            JsonNode report = JsonMapper.shared().readTree(imported.out());
            assertThat(imported.exitCode()).as(imported.out()).isZero();
            assertThat(report.get("signed").asBoolean()).isTrue();
            assertThat(report.get("records").asInt()).isEqualTo(5);
            assertThat(report.get("omitted").propertyNames()).containsExactly("DNSKEY", "NSEC3", "NSEC3PARAM", "RRSIG");
            assertThat(report.at("/warnings/0").asString()).contains("is signed", "headgate dnssec import");
            assertThat(Files.readAllLines(file)).hasSize(2 + 5);

            String unsigned = report.get("configuration").asString();
            Path configuration = Files.writeString(directory.resolve("headgate.yaml"), unsigned);
            String compare = "dns compare example.com --from " + AddressText.of(old.address()) + " -f " + configuration;
            assertThat(run(compare).err()).contains("Do not switch the delegation yet");
            Files.writeString(configuration, unsigned.replace("{ file", "{ dnssec: true, file"));
            assertThat(run(compare).err())
                    .contains("headgate dnssec status example.com")
                    .doesNotContain("Do not");
        }
    }

    @Test
    void badOptionsAreUsageErrors() {
        String command = "dns import example.com --zone-file " + file + " --from ";
        String nobody = AddressText.of(FreePorts.nextAddress());

        assertThat(run(command + "127.0.0.1:70000").err()).contains("(expected: HOST or HOST:PORT)");
        assertThat(run(command + nobody + " --rate 0").exitCode()).isEqualTo(2);
        Run inline = run(command + nobody + " --key-file hmac-sha256:name:c2VjcmV0");
        assertThat(inline.exitCode()).isEqualTo(2);
        assertThat(inline.err()).contains("No such file").doesNotContain("c2VjcmV0");
        assertThat(run(command + nobody).exitCode()).isOne();
        assertThat(file).doesNotExist();
    }
}
