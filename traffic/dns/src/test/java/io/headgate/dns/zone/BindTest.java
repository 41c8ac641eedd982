package io.headgate.dns.zone;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.ResponderFixture;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.TestZones;
import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.Type;

/** Compares how Headgate and BIND's {@code named-compilezone} read each zone file in {@code zone-files.txt}. */
@Tag("system-dns")
class BindTest {
    private static final Path SAMPLES = Path.of("src/test/resources/io/headgate/dns/zone-files.txt");
    private static final String MAIN = "zone";
    private static final String HEAD = "$TTL 1h\n@ SOA ns1 admin 1 2h 15m 2w 5m\n@ NS ns1.other.test.\n";

    /** Reads and writes the zone without BIND's checks of host names and of what records point to. */
    private static final String COMPILE = "named-compilezone -i none -k ignore -n ignore -F raw=0 -o raw ";

    private static final int RAW_HEADER_OCTETS = 12;

    record Sample(String verdict, String title, Map<String, String> files) {
        static Sample parse(String text) {
            String[] parts = text.split("(?m)^--- ", -1);
            String[] main = parts[0].split("\n", 2);
            Map<String, String> files = new HashMap<>();
            files.put(MAIN, main[1].contains("SOA") ? main[1] : HEAD + main[1]);
            for (int i = 1; i < parts.length; i++) {
                String[] included = parts[i].split("\n", 2);
                files.put(included[0], included[1]);
            }
            String[] heading = main[0].split(": ", 2);
            return new Sample(heading[0], heading[1], files);
        }

        @Override
        public String toString() {
            return title;
        }
    }

    static List<Sample> samples() throws IOException {
        return Arrays.stream(Files.readString(SAMPLES).split("(?m)^=== ", -1))
                .skip(1)
                .map(Sample::parse)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("samples")
    void aZoneFileMeansWhatItMeansToBind(Sample sample, @TempDir Path directory) throws Exception {
        Counterparts.require("named-compilezone");
        for (var file : sample.files().entrySet()) {
            Files.writeString(directory.resolve(file.getKey()), file.getValue());
        }
        Process bind = new ProcessBuilder((COMPILE + TestZones.APEX + " " + MAIN).split(" ", -1))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String log = new String(bind.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        boolean bindAccepts = bind.waitFor() == 0;
        var outcome = ZoneFile.read(
                DnsName.parse(TestZones.APEX), new ZoneFileTest.Texts(MAIN, sample.files()), List.of(), List.of());

        if (bindAccepts && outcome instanceof ZoneFile.Outcome.Read read) {
            String generic = genericForm(Files.readAllBytes(directory.resolve("raw")));
            Set<String> expected = answers(ZoneFileTest.read(generic).zone());
            if (sample.verdict().equals("different")) {
                assertThat(answers(read.zone())).as(sample.title()).isNotEqualTo(expected);
            } else {
                assertThat(answers(read.zone())).as(sample.title()).isEqualTo(expected);
                assertThat(sample.verdict()).as(sample.title()).isEqualTo("same");
            }
        } else {
            String verdict =
                    bindAccepts ? "only BIND" : outcome instanceof ZoneFile.Outcome.Read ? "only Headgate" : "rejected";
            assertThat(verdict).as("%s%n%s%s", sample, log, outcome).isEqualTo(sample.verdict());
        }
    }

    /** Converts BIND's raw format to a zone file that needs no interpretation: absolute names, data in hexadecimal. */
    private static String genericForm(byte[] raw) {
        var text = new StringBuilder();
        ByteBuffer in = ByteBuffer.wrap(raw).position(RAW_HEADER_OCTETS);
        while (in.hasRemaining()) {
            in.getInt(); // the length of the set
            in.getChar(); // its class
            int type = in.getChar();
            in.getChar(); // the type that a signature covers
            int ttlSeconds = in.getInt();
            int records = in.getInt();
            byte[] wire = counted(in);
            DnsName owner = DnsName.ofWire(wire, 0, wire.length);
            for (int i = 0; i < records; i++) {
                byte[] data = counted(in);
                text.append("%s %d TYPE%d \\# %d %s\n"
                        .formatted(
                                owner,
                                ttlSeconds,
                                type,
                                data.length,
                                HexFormat.of().formatHex(data)));
            }
        }
        return text.toString();
    }

    private static byte[] counted(ByteBuffer in) {
        var octets = new byte[in.getChar()];
        in.get(octets);
        return octets;
    }

    /** The responses for every name and type that the zone has. */
    private static Set<String> answers(Zone zone) {
        ResponderFixture asked = ResponderFixture.plain(zone);
        Set<String> answers = new TreeSet<>();
        zone.forEachNode(node -> {
            var wire = new byte[DnsName.MAX_OCTETS];
            int octets = zone.copyNameBeforeApex(node, wire, 0);
            String name = DnsName.ofWire(wire, 0, octets + 1).under(zone.apex()).toString();
            for (int type = 1; type <= Zone.REFERRAL; type++) {
                if (zone.template(node, type) != Zone.NONE) {
                    answers.add(response(asked, name, type));
                }
            }
        });
        return answers;
    }

    private static String response(ResponderFixture asked, String name, int type) {
        try {
            return ResponderFixture.describe(asked.ask(name, type));
        } catch (UncheckedIOException e) {
            // BIND keeps the upper case of a CAA tag, which dnsjava refuses to parse.
            assertThat(type).as(e.toString()).isEqualTo(Type.CAA);
            return name + " CAA: " + e.getMessage();
        }
    }
}
