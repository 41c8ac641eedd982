package io.headgate.dns.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code ZoneImportTest} has other servers read the same records. */
public class RdataFormatterTest {
    /** Returns the type and data of records of most types, as the formatter writes them. */
    public static List<String> usualRecords() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/io/headgate/dns/usual-records.txt"));
    }

    @Test
    void eachTypeIsWrittenInItsUsualSyntax() throws IOException {
        for (String line : usualRecords()) {
            RecordData data = TestZones.record(". 0 " + line).data();
            var wire = new WireBuffer(64);
            RdataCodec.append(data, wire);
            assertThat(RdataFormatter.format(data.code(), OctetString.of(wire.toByteArray())))
                    .isEqualTo(line);
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            1,   C00002,                           a short address
            1,   C000020100,                       octets after the last field
            16,  '',                               no string
            15,  000AC00C,                         a compressed name
            257, 000549535355453B,                 a CAA tag in upper case
            29,  01121613800000008000000000989680, another version of LOC
            65,  00010000030001FF,                 a port of one octet
            """)
    void dataThatTheUsualSyntaxWouldChangeIsWrittenAsOctets(int type, String hex, String reason) {
        assertThat(RdataFormatter.format(type, OctetString.of(HexFormat.of().parseHex(hex))))
                .as(reason)
                .isEqualTo(("TYPE" + type + " \\# " + hex.length() / 2 + " " + hex).strip());
    }
}
