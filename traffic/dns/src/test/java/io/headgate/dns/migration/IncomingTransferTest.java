package io.headgate.dns.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.dns.migration.IncomingTransfer.Limits;
import io.headgate.dns.transfer.TsigAlgorithm;
import io.headgate.dns.transfer.TsigKey;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.TestZones;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class IncomingTransferTest {
    static final String SOA = "@ 60 IN SOA ns admin 7 1 2 3 4";

    private static final int ID = 77;

    private static IncomingTransfer begin(@Nullable TsigKey key, Limits limits) {
        var transfer = new IncomingTransfer(DnsName.parse(TestZones.APEX), key, limits);
        transfer.request(ID, /* nowSeconds= */ 0);
        return transfer;
    }

    /** Returns a response with records such as {@code www 60 IN A 192.0.2.1}. */
    private static byte[] message(String... records) throws IOException {
        Name apex = Name.fromString(TestZones.APEX);
        var message = new Message(ID);
        message.getHeader().setFlag(Flags.QR);
        for (String line : records) {
            String[] fields = line.replace("$SOA", SOA).strip().split(" ", 5);
            Name owner = Name.fromString(fields[0], apex);
            long ttl = Long.parseLong(fields[1]);
            message.addRecord(
                    Record.fromString(owner, Type.value(fields[3]), DClass.value(fields[2]), ttl, fields[4], apex),
                    Section.ANSWER);
        }
        return message.toWire();
    }

    /** Returns a zone with these records between its SOA records, which come in messages of their own. */
    static TransferredZone transfer(String... records) throws IOException {
        IncomingTransfer transfer = begin(null, Limits.DEFAULT);
        assertThat(transfer.accept(message(SOA), 0)).isNull();
        assertThat(transfer.accept(message(records), 0)).isNull();
        return Objects.requireNonNull(transfer.accept(message(SOA), 0));
    }

    @Test
    void theFileIsSortedAndLacksWhatTheSignerMade() throws IOException {
        TransferredZone zone = transfer(
                "www 30 IN A 192.0.2.1",
                "www 30 IN RRSIG A 13 3 30 20300101000000 20200101000000 1 @ AAAA",
                "www 30 IN NSEC @ A",
                "www 30 IN KEY 512 3 13 AAAA",
                "@ 60 IN DNSKEY 257 3 13 AAAA",
                "\\$a\\.b.C 5 IN APL 1:192.0.2.0/24",
                "@ 60 IN NS ns");
        var text = new StringBuilder();
        zone.write(text);

        assertThat(text.toString()).isEqualTo("""
                $ORIGIN example.test.
                @                       60      IN SOA ns.example.test. admin.example.test. 7 1 2 3 4
                @                       60      IN NS ns.example.test.
                \\$a\\.b.C                5       IN TYPE42 \\# 7 00011803C00002 ; APL
                www                     30      IN A 192.0.2.1
                ; www                   30      IN TYPE25 \\# 7 0200030D000000 ; KEY
                """);
        assertThat(zone.isSigned()).isTrue();
        assertThat(zone.generated()).hasToString("{DNSKEY=1, NSEC=1, RRSIG=1}");
        assertThat(zone.unsupported()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            www 1 IN A 192.0.2.1                     | does not begin with the zone's SOA record
            other.test. 1 IN SOA ns admin 7 1 2 3 4  | does not begin with the zone's SOA record
            $SOA, ns.other.test. 1 IN A 192.0.2.1    | the record ns.other.test. A is outside the zone
            $SOA, www 1 CH TXT a                     | has the class 3
            $SOA, @ 60 IN SOA ns admin 8 1 2 3 4     | the zone changed during the transfer
            $SOA, $SOA, www 1 IN A 192.0.2.1         | records after the closing SOA record
            """)
    void anInvalidTransferIsRejected(String records, String error) {
        assertThatIOException()
                .isThrownBy(() -> begin(null, Limits.DEFAULT).accept(message(records.split(",", -1)), 0))
                .withMessageContaining(error);
    }

    @Test
    void aMessageWithAnotherIdOrWithoutTheSignatureIsRejected() throws IOException {
        byte[] whole = message(SOA, SOA);
        TsigKey key = TsigKey.ofBase64(DnsName.parse("key"), TsigAlgorithm.DEFAULT, "AAAA");
        assertThatIOException()
                .isThrownBy(() -> begin(key, Limits.DEFAULT).accept(whole, 0))
                .withMessageContaining("not signed");
        whole[1]++;
        assertThatIOException()
                .isThrownBy(() -> begin(null, Limits.DEFAULT).accept(whole, 0))
                .withMessageContaining("does not belong");
    }

    @ParameterizedTest
    @CsvSource({"1, 1000, 60, too large", "2, 80, 60, too large", "2, 1000, 61, takes more than"})
    void anEndlessTransferIsStopped(int records, long octets, long seconds, String error) throws IOException {
        byte[] message = message(SOA, "www 1 IN A 192.0.2.1");
        Duration minute = Duration.ofMinutes(1);
        assertThat(begin(null, new Limits(2, 1_000, minute)).accept(message, 60))
                .isNull();
        assertThatIOException()
                .isThrownBy(
                        () -> begin(null, new Limits(records, octets, minute)).accept(message, seconds))
                .withMessageContaining(error);
    }
}
