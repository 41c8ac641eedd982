package io.headgate.dns.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.xbill.DNS.DNSInput;
import org.xbill.DNS.Name;

/**
 * Checks that {@link DnsMessage} rejects arbitrary octets or reads them as dnsjava does, and that each record that it
 * returns can be written to a zone file. To fuzz for five minutes: {@code JAZZER_FUZZ=1 ./verify -pl traffic/dns
 * -Dtest=DnsMessageFuzzTest}.
 */
class DnsMessageFuzzTest {
    @FuzzTest(maxDuration = "5m")
    void anyOctetsAreParsedOrRejected(byte[] input) throws IOException {
        // The octets behind the message must not be read.
        byte[] padded = Arrays.copyOf(input, input.length + 16);
        DnsMessage message;
        try {
            message = DnsMessage.parse(padded, input.length);
        } catch (MalformedMessageException _) {
            return;
        }
        OutgoingQuery.isScoped(message);
        var oracle = new DNSInput(input);
        oracle.jump(4);
        assertThat(oracle.readU16()).isEqualTo(message.question() == null ? 0 : 1);
        List<List<MessageRecord>> sections = List.of(message.answers(), message.authorities(), message.additionals());
        for (List<MessageRecord> section : sections) {
            assertThat(section).hasSize(oracle.readU16());
        }
        if (message.question() != null) {
            assertThat(message.question().name().toWire()).isEqualTo(new Name(oracle).toWire());
            oracle.readU32();
        }
        for (MessageRecord record : sections.stream().flatMap(List::stream).toList()) {
            assertThat(record.offset()).isEqualTo(oracle.current());
            assertThat(record.owner().toWire()).isEqualTo(new Name(oracle).toWire());
            assertThat(Stream.of(record.type(), record.recordClass(), record.ttlSeconds()))
                    .containsExactly(oracle.readU16(), oracle.readU16(), (int) oracle.readU32());
            byte[] data = oracle.readByteArray(oracle.readU16());
            if (RdataNames.of(record.type()) == null) {
                assertThat(record.data().toByteArray()).isEqualTo(data);
            }
            assertThat(RdataNames.canonical(record.type(), record.data()))
                    .hasSize(record.data().length());
            assertThat(RdataFormatter.format(record.type(), record.data())).matches("[ -~]+");
        }
    }
}
