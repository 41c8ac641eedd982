package io.headgate.preamble;

import static io.headgate.property.Generators.binary;
import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.enums;
import static io.headgate.property.Generators.integers;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.preamble.ProxyProtocolHeader.Incomplete;
import io.headgate.preamble.ProxyProtocolHeader.Malformed;
import io.headgate.preamble.ProxyProtocolHeader.Own;
import io.headgate.preamble.ProxyProtocolHeader.Proxied;
import io.headgate.preamble.ProxyProtocolHeader.Version;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyProtocolHeaderTest {
    private static final String SIGNATURE = "\r\n\r\n\0\r\nQUIT\n";

    @HegelTest(testCases = 500)
    void whatIsWrittenIsReadAsItselfAndNothingBehindIt(TestCase tc) {
        Version version = tc.draw(enums(Version.class), "version");
        InetSocketAddress source = endpoint(tc, "source");
        InetSocketAddress destination = endpoint(tc, "destination");
        byte[] header = ProxyProtocolHeader.write(version, source, destination);
        byte[] received = ClientHelloBuilder.join(header, tc.draw(binary().maxSize(20), "behind"));

        assertThat(ProxyProtocolHeader.read(received, 0, received.length))
                .isEqualTo(new Proxied(header.length, source, destination));
        assertThat(ProxyProtocolHeader.read(received, 0, tc.draw(integers(0, header.length - 1), "part")))
                .isEqualTo(new Incomplete());
    }

    /** An IPv4 address in IPv6 clothes is the IPv4 address, as for the rest of Java. */
    private static InetSocketAddress endpoint(TestCase tc, String label) {
        int bytes = tc.draw(booleans(), label + " is IPv6") ? 16 : 4;
        byte[] address = tc.draw(binary().minSize(bytes).maxSize(bytes), label);
        try {
            return new InetSocketAddress(InetAddress.getByAddress(address), tc.draw(integers(0, 65_535), "port"));
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void version1WritesIpv6AddressesInCanonicalForm() {
        var source = new InetSocketAddress(InetAddress.ofLiteral("2001:db8:0:0:0:0:0:1"), 1024);
        var destination = new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 443);
        assertThat(ProxyProtocolHeader.write(Version.V1, source, destination))
                .asString(ISO_8859_1)
                .isEqualTo("PROXY TCP6 2001:db8::1 ::ffff:192.0.2.1 1024 443\r\n");
    }

    @Test
    void theLinesOfTheSpecificationAreRead() {
        assertThat(read("PROXY TCP4 192.168.0.1 192.168.0.11 56324 443\r\nGET / HTTP/1.1\r\n"))
                .isEqualTo(new Proxied(
                        47,
                        new InetSocketAddress(InetAddress.ofLiteral("192.168.0.1"), 56_324),
                        new InetSocketAddress(InetAddress.ofLiteral("192.168.0.11"), 443)));
        assertThat(read("PROXY UNKNOWN\r\n")).isEqualTo(new Own(15));
        String longest = "PROXY UNKNOWN ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff"
                + " 65535 65535\r\n";
        assertThat(read(longest)).isEqualTo(new Own(107));
    }

    @Test
    void aProxyThatSpeaksForItselfIsBelieved() {
        assertThat(read(version2(0x20, 0, 0, ""))).isEqualTo(new Own(16));
        // Additional fields without addresses, and the names of UNIX sockets.
        assertThat(read(version2(0x21, 0, 3, "abc"))).isEqualTo(new Own(19));
        assertThat(read(version2(0x21, 0x31, 216, "x".repeat(216)))).isEqualTo(new Own(232));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET / HTTP/1.1\r\n",
                "PROXY  TCP4 192.168.0.1 192.168.0.11 56324 443\r\n",
                "PROXY TCP4 192.168.0.1 192.168.0.11 56324 443\n",
                "PROXY TCP4 192.168.0.1 192.168.0.11 56324 443 \r\n",
                "PROXY TCP4 192.168.0.1 192.168.0.11 56324 65536\r\n",
                "PROXY TCP4 192.168.0.1 192.168.0.11 56324 0443\r\n",
                "PROXY TCP4 192.168.0.1 192.168.0.11 56324\r\n",
                "PROXY TCP4 192.168.0.256 192.168.0.11 56324 443\r\n",
                "PROXY TCP4 192.168.1 192.168.0.11 56324 443\r\n",
                "PROXY TCP4 ::1 ::1 56324 443\r\n",
                "PROXY TCP6 192.168.0.1 192.168.0.11 56324 443\r\n",
                "PROXY TCP6 ::1%lo ::1 56324 443\r\n",
                "PROXY TCP6 1::2::3 ::1 56324 443\r\n",
                "PROXY tcp4 192.168.0.1 192.168.0.11 56324 443\r\n",
                "PROXY \r\n"
            })
    void whatIsNotExactlyAHeaderIsRefused(String text) {
        assertThat(read(text)).isEqualTo(new Malformed());
    }

    @Test
    void aBinaryHeaderWithAnUnknownOrShortPartIsRefused() {
        assertThat(read(version2(0x11, 0x11, 12, "x".repeat(12)))).as("version").isEqualTo(new Malformed());
        assertThat(read(version2(0x22, 0x11, 12, "x".repeat(12)))).as("command").isEqualTo(new Malformed());
        assertThat(read(version2(0x21, 0x41, 12, "x".repeat(12)))).as("family").isEqualTo(new Malformed());
        assertThat(read(version2(0x21, 0x11, 11, "x".repeat(11)))).as("IPv4").isEqualTo(new Malformed());
        assertThat(read(version2(0x21, 0x21, 35, "x".repeat(35)))).as("IPv6").isEqualTo(new Malformed());
    }

    private static String version2(int versionAndCommand, int family, int announced, String rest) {
        return SIGNATURE
                + (char) versionAndCommand
                + (char) family
                + (char) (announced >> 8)
                + (char) (announced & 0xFF)
                + rest;
    }

    @Test
    void noMoreIsWaitedForThanTheLimit() {
        assertThat(read("PROXY UNKNOWN " + "x".repeat(92))).isEqualTo(new Incomplete());
        assertThat(read("PROXY UNKNOWN " + "x".repeat(93))).isEqualTo(new Malformed());
        assertThat(read(version2(0x20, 0, 4_080, ""))).isEqualTo(new Incomplete());
        assertThat(read(version2(0x20, 0, 4_081, ""))).isEqualTo(new Malformed());
    }

    private static ProxyProtocolHeader read(String text) {
        byte[] received = text.getBytes(ISO_8859_1);
        return ProxyProtocolHeader.read(received, 0, received.length);
    }
}
