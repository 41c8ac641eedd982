package io.headgate.dns.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.headgate.dns.DnsSnapshot;
import io.headgate.dns.ResponderFixture;
import io.headgate.dns.SignedZones;
import io.headgate.dns.transfer.TransferResponder.Reply;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.TestZones;
import io.headgate.testkit.TestLevel;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.Type;

/** Checks that no query without the key makes the responder throw, start a transfer or send an invalid message. */
class TransferResponderFuzzTest {
    private static final DnsSnapshot SNAPSHOT = TestTransfers.snapshot(SignedZones.zone());
    private static final TransferResponder RESPONDER = TestTransfers.responder(SNAPSHOT, TestTransfers.BY_KEY);

    private final ResponderFixture ordinary =
            ResponderFixture.plain(SNAPSHOT.zones().zones().getFirst());

    @FuzzTest(maxDuration = "5m")
    void anyOctetsAreRejected(byte[] input) {
        byte[] response = ordinary.udp(input);
        if (!ordinary.responder.isFromSecondary()) {
            return;
        }
        for (int maxUdpOctets : new int[] {0, 1_232}) {
            var request =
                    new TransferResponder.Request(input, input.length, IpAddress.parse("127.0.0.1"), maxUdpOctets);
            Reply reply = RESPONDER.respond(request, () -> response, ordinary.responder.outcome(), 0);
            assertThat(reply).isInstanceOf(Reply.Message.class);
            byte[] octets = ((Reply.Message) reply).octets();
            Message read = ResponderFixture.read(octets);
            assertThat(Arrays.copyOf(octets, 2)).isEqualTo(Arrays.copyOf(input, 2));
            assertThat(read.getRcode()).isNotEqualTo(Rcode.NOERROR);
            assertThat(read.getSection(Section.ANSWER)).isEmpty();
        }
    }

    @Test
    void mutationsOfASignedRequestAreRejected() {
        Message query = ResponderFixture.question(TestZones.APEX, Type.IXFR, 1_232);
        Name apex = query.getQuestion().getName();
        query.addRecord(new SOARecord(apex, DClass.IN, 0, apex, apex, 1, 0, 0, 0, 0), Section.AUTHORITY);
        query.setTSIG(new TSIG(TSIG.HMAC_SHA256, "key.test.", "b3RoZXI="));
        byte[] seed = query.toWire(Message.MAXLENGTH);
        var random = new SplittableRandom(TestLevel.seed());
        for (int i = 0; i < TestLevel.cases(20_000); i++) {
            byte[] input = seed.clone();
            for (int left = 1 + random.nextInt(3); left > 0; left--) {
                input[random.nextInt(input.length)] =
                        (byte) (random.nextBoolean() ? random.nextInt(4) : random.nextInt());
            }
            anyOctetsAreRejected(input);
        }
    }
}
