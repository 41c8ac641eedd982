package io.headgate.dns.wire;

import static io.headgate.property.Generators.fromRegex;
import static io.headgate.property.Generators.oneOf;
import static io.headgate.property.Generators.sampledFrom;
import static io.headgate.property.Generators.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.headgate.dns.ResponderFixture;
import io.headgate.property.Generator;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class RecordDataTest {
    private static final Generator<String> TEXTS = oneOf(text().maxSize(20), fromRegex("[0-9a-z.:\\\\\"=, ]{0,20}"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "A 192.0.2.1",
                "AAAA 2001:db8::1",
                "AAAA ::",
                "AAAA 1::",
                "AAAA ::ffff:192.0.2.1",
                "AAAA 1:2:3:4:5:6:7:8",
                "CNAME a.example.test.",
                "PTR host.other.test.",
                "MX 10 mail.example.test.",
                "MX 65535 .",
                "TXT one \"two words\" \"\" \\\"\\065\\255",
                "SRV 1 2 3 host.example.test.",
                "CAA 0 issue \"ca.example; account=1\"",
                "CAA 128 iodef \"\"",
                "HTTPS 0 other.test.",
                "HTTPS 1 .",
                "HTTPS 1 . alpn=h2,h3 port=8443",
                "HTTPS 16 a.example.test. mandatory=alpn,port alpn=h2 no-default-alpn port=1"
                        + " ipv4hint=192.0.2.1,192.0.2.2 ech=AQID"
                        + " ipv6hint=2001:db8::1 key667=hello",
                "SVCB 16 foo.example.org. alpn=h2,h3-19 mandatory=alpn,ipv4hint ipv4hint=192.0.2.1",
                "SVCB 1 . ipv6hint=\"2001:db8:122:344::192.0.2.33\" key667=\"hello\\210qoo\"",
                "NAPTR 100 50 \"s\" \"z3950+I2L+I2C\" \"\" _z3950._tcp.example.test.",
                "TLSA 3 1 1 0123456789abcdef 0123456789ABCDEF",
                "SSHFP 4 1 00ff0123456789abcdef0123456789abcdef0123",
                "DS 4711 13 2 0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
                "A \\# 4 c0000201",
                "TYPE65280 \\# 6 c0 0002010 0ff",
                "TYPE65280 \\# 0",
            })
    void dataIsWhatAnotherImplementationMakesOfIt(String line) throws IOException {
        int blank = line.indexOf(' ');
        String type = line.substring(0, blank);
        Record expected = Record.fromString(
                Name.fromString("n." + TestZones.APEX),
                Type.value(type),
                DClass.IN,
                60,
                line.substring(blank + 1),
                Name.root);
        Message answer = ResponderFixture.plain(TestZones.zone("n.example.test. 60 " + line))
                .ask("n.example.test.", Type.value(type));
        assertThat(answer.getSection(Section.ANSWER)).isEqualTo(List.of(expected));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', ignoreLeadingAndTrailingWhitespace = true, textBlock = """
                    A     | 1.2.3                       | A address: 1.2.3 (expected: an IPv4 address)
                    A     | 1.2.3.256                   | A address: 1.2.3.256 (expected: an IPv4 address)
                    A     | 1.2.3.4.                    | A address: 1.2.3.4. (expected: an IPv4 address)
                    A     | 1.2.3.4.5                   | A address: 1.2.3.4.5 (expected: an IPv4 address)
                    A     | 1..3.4                      | A address: 1..3.4 (expected: an IPv4 address)
                    A     | 1.2.3.1000                  | A address: 1.2.3.1000 (expected: an IPv4 address)
                    A     | 1.2.3.x                     | A address: 1.2.3.x (expected: an IPv4 address)
                    A     | 01.2.3.4                    | A address: 01.2.3.4 (expected: an IPv4 address)
                    A     | 1.2.3.4 5                   | A unexpected 5 after the record data
                    AAAA  | 1::2::3                     | AAAA address: 1::2::3 (expected: an IPv6 address)
                    AAAA  | 1:2:3:4:5:6:7               | AAAA address: 1:2:3:4:5:6:7 (expected: an IPv6 address)
                    AAAA  | 1:2:3:4:5:6:7:8::           | AAAA address: 1:2:3:4:5:6:7:8:: (expected: an IPv6 address)
                    AAAA  | 1.2.3.4                     | AAAA address: 1.2.3.4 (expected: an IPv6 address)
                    AAAA  | ::1.2.3.256                 | AAAA address: ::1.2.3.256 (expected: an IPv6 address)
                    AAAA  | ::12345                     | AAAA address: ::12345 (expected: an IPv6 address)
                    MX    | 65536 a.                    | MX preference: 65536 (expected: 0..65535)
                    MX    | -1 a.                       | MX preference: -1 (expected: 0..65535)
                    MX    | 1                           | MX record data is incomplete (expected: exchange)
                    MX    | 1 a..b                      | MX exchange: name: a..b (expected: labels of 1..63 octets)
                    SRV   | 1 2 70000 a.                | SRV port: 70000 (expected: 0..65535)
                    TXT   | "open                       | TXT data: missing closing quote in "open
                    TXT   | a\\300                      | TXT string: a\\300 \
                    (expected: \\DDD up to \\255, or \\ before a non-digit)
                    CAA   | 256 issue x                 | CAA flags: 256 (expected: 0..255)
                    CAA   | 0 is-sue x                  | CAA tag: is-sue \
                    (expected: 1..15 lower-case letters and digits)
                    HTTPS | 0 a. port=1                 | HTTPS parameters: 1 (expected: none with priority 0)
                    HTTPS | 1 a. port=1 port=2          | HTTPS parameter: key3 (expected: unique keys in ascending order)
                    HTTPS | 1 a. mandatory=alpn         | HTTPS parameter: mandatory must list other parameters of this record, each once
                    HTTPS | 1 a. no-default-alpn        | HTTPS parameter: no-default-alpn requires alpn
                    SVCB  | 1                           | SVCB record data is incomplete (expected: target)
                    DS    | 1 13 2 0                    | DS digest: an odd number of digits \
                    (expected: two hexadecimal digits for each octet)
                    TLSA  | 3 1 1                       | TLSA record data is incomplete (expected: certificate data)
                    SSHFP | 4 2 xy                      | SSHFP fingerprint: xy (expected: hexadecimal digits)
                    A     | \\# 3 c00002               | A address: missing or malformed \
                    (expected: wire format with uncompressed names)
                    MX    | \\# 3 00 0a c0             | MX exchange: missing or malformed \
                    (expected: wire format with uncompressed names)
                    CNAME | \\# 2 0000                 | CNAME 1 unexpected octets after the record data
                    SOA   | a. b. 4294967296 1 1 1 1    | SOA serial: 4294967296 (expected: 0..4294967295)
                    """)
    void whatIsNoDataIsRefusedWithItsPlace(DnsRecordType type, String text, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RecordData.parse(type, text))
                .withMessage(message);
    }

    @Test
    void anUnknownServiceParameterIsRejectedWithTheKnownOnes() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RecordData.parse(DnsRecordType.HTTPS, "1 a. colour=red"))
                .withMessage("HTTPS parameter: colour (expected: mandatory, alpn, no-default-alpn, port, ipv4hint, ech,"
                        + " ipv6hint, dohpath, ohttp or key0..key65534)");
    }

    /** Whatever somebody writes: data that can be served, or an error that begins with the type. */
    @HegelTest(testCases = 500)
    void anyTextIsDataOrRefused(TestCase tc) {
        DnsRecordType type = tc.draw(sampledFrom(DnsRecordType.named()), "type");
        String piece =
                tc.draw(sampledFrom("", "0 ", "1 a. ", "a. b. ", "1 2 3 ", "0 issue ", "1 . alpn=", "\""), "piece");
        String text = piece + tc.draw(TEXTS, "text");
        try {
            RecordData data = RecordData.parse(type, text);
            assertThat(data.type()).isEqualTo(type);
            tc.classify("data");
        } catch (IllegalArgumentException e) {
            assertThat(e)
                    .hasMessageStartingWith(type + " ")
                    .hasMessageNotContainingAny("For input string", "out of bounds");
        }
    }

    /**
     * As in RFC 9460, appendix D.2: keys ascend in messages, however they are written, and a comma may belong to a
     * protocol's name.
     */
    @Test
    void parametersAreWrittenInAnyOrder() {
        assertThat(octets("16 foo.example.org. alpn=h2,h3-19 mandatory=ipv4hint,alpn ipv4hint=192.0.2.1"))
                .isEqualTo("001003666f6f076578616d706c65036f7267000000000400010004000100090268320568332d3139000400"
                        + "04c0000201");
        assertThat(octets("16 foo.example.org. alpn=\"f\\\\\\\\oo\\\\,bar,h2\""))
                .isEqualTo(octets("16 foo.example.org. alpn=f\\\\\\092oo\\092,bar,h2"))
                .endsWith("0001000c08665c6f6f2c626172026832");
    }

    @Test
    void aNumberedKeyTakesItsValueInWireFormatOrAsText() {
        assertThat(octets("1 . key3=\\001\\187"))
                .isEqualTo(octets("1 . port=443"))
                .isEqualTo(octets("1 . key3=443"));
    }

    private static String octets(String text) {
        return RecordData.parse(DnsRecordType.SVCB, text) instanceof RecordData.Raw(var _, var octets)
                ? octets.toString()
                : "";
    }

    @Test
    void stringsEndAt255Octets() {
        assertThat(RecordData.parse(DnsRecordType.TXT, "x".repeat(255)))
                .isEqualTo(new RecordData.Txt(List.of(OctetString.ofText("x".repeat(255)))));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RecordData.parse(DnsRecordType.TXT, "x".repeat(256)))
                .withMessage("TXT string: 256 (expected: 0..255 octets)");
    }

    @ParameterizedTest
    @CsvSource({
        "2001:0db8:0:0:0:0:0:1, 2001:db8::1",
        "0:0:0:0:0:0:0:0, ::",
        "1:0:0:2:0:0:0:3, 1:0:0:2::3",
        "1:0:2:3:4:5:6:7, 1:0:2:3:4:5:6:7",
        "1:0:0:3:4:0:0:7, 1::3:4:0:0:7",
        "1:0:0:0:0:0:0:0, 1::",
    })
    void addressesAreWrittenAsRfc5952Says(String given, String written) {
        assertThat(IpAddress.parse(given)).hasToString(written);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"10.0.0.1/24", "10.0.0.0/33", "10.0.0.0", "10.0.0.0/", "10.0.0.0/x", "::1/64", "::/129", "/8"})
    void whatIsNoPrefixIsRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> IpPrefix.parse(text));
    }
}
