package io.headgate.dns.transfer;

import static io.headgate.dns.transfer.TestTransfers.KEY;
import static io.headgate.dns.transfer.TestTransfers.SECRET;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.dns.ResponderFixture;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.MalformedMessageException;
import io.headgate.dns.wire.OctetString;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.TSIGRecord;
import org.xbill.DNS.Type;

/** Checks both sides of TSIG against dnsjava. */
class TsigTest {
    private final long now = Instant.now().getEpochSecond();

    private static Message query() {
        return ResponderFixture.question("example.test.", Type.AXFR);
    }

    private static Message responseTo(Message query) {
        Message response = query();
        response.getHeader().setID(query.getHeader().getID());
        response.getHeader().setFlag(Flags.QR);
        return response;
    }

    private static byte[] signedBy(TSIG key) {
        Message query = query();
        query.setTSIG(key);
        return query.toWire(Message.MAXLENGTH);
    }

    private static TsigServer verify(byte[] request, TsigKey key, long nowSeconds) throws IOException {
        return requireNonNull(
                TsigServer.verify(request, DnsMessage.parse(request, request.length), List.of(key), nowSeconds));
    }

    private byte[] respond(TsigServer server, byte[] request) throws IOException {
        byte[] plain = responseTo(new Message(request)).toWire();
        byte[] signed = server.sign(plain, plain.length, now);
        assertThat(signed).hasSize(plain.length + server.addedOctets());
        return signed;
    }

    @ParameterizedTest
    @EnumSource
    void dnsjavaAcceptsEveryMessageOfOurResponse(TsigAlgorithm algorithm) throws IOException {
        var key = new TsigKey(KEY.name(), algorithm, KEY.secret());
        var oracle = new TSIG(algorithm.text() + ".", "KEY.test.", SECRET);
        byte[] request = signedBy(oracle);
        TsigServer server = verify(request, key, now);
        assertThat(server.key()).isEqualTo(key);
        var verifier = new TSIG.StreamVerifier(oracle, new Message(request).getTSIG());
        for (int i = 0; i < 3; i++) {
            byte[] response = respond(server, request);
            assertThat(verifier.verify(new Message(response), response)).isEqualTo(Rcode.NOERROR);
        }
    }

    @ParameterizedTest
    @EnumSource
    void dnsjavaAcceptsOurRequestAndWeItsResponse(TsigAlgorithm algorithm) throws IOException {
        var oracle = new TSIG(algorithm.text() + ".", "key.test.", SECRET);
        var client = new TsigClient(new TsigKey(KEY.name(), algorithm, KEY.secret()));
        byte[] request = client.sign(query().toWire(), now);
        var parsed = new Message(request);
        assertThat(oracle.verify(parsed, request, null)).isEqualTo(Rcode.NOERROR);
        Message response = responseTo(parsed);
        response.setTSIG(oracle, Rcode.NOERROR, parsed.getTSIG());
        byte[] signed = response.toWire(Message.MAXLENGTH);
        assertThat(client.verify(signed, signed.length, now).isResponse()).isTrue();
        client.finish();

        byte[] unsigned = responseTo(parsed).toWire();
        client.verify(unsigned, unsigned.length, now);
        assertThatThrownBy(client::finish).hasMessageContaining("last message");
    }

    @ParameterizedTest
    @CsvSource({
        "hmac-sha256., other.test., " + SECRET + ", 17",
        "hmac-sha1.,   key.test.,   " + SECRET + ", 17",
        "hmac-sha256., key.test.,   b3RoZXI=, 16"
    })
    void anUnknownKeyOrWrongSecretGetsAnUnsignedErrorWhateverItsTime(
            String algorithm, String name, String secret, int error) throws IOException {
        byte[] request = signedBy(new TSIG(algorithm, name, secret));
        TsigServer server = verify(request, KEY, now + 1_000);
        assertThat(server.key()).isNull();
        TSIGRecord record = new Message(respond(server, request)).getTSIG();
        assertThat(record.getError()).isEqualTo(error);
        assertThat(record.getSignature()).isEmpty();
    }

    @Test
    void aWrongTimeGetsASignedErrorWithBothTimes() throws IOException {
        byte[] request = signedBy(TestTransfers.oracleKey());
        TSIGRecord sent = new Message(request).getTSIG();
        long signedAt = sent.getTimeSigned().getEpochSecond();
        assertThat(verify(request, KEY, signedAt - 300).key()).isEqualTo(KEY);
        TsigServer server = verify(request, KEY, signedAt + 301);
        assertThat(server.key()).isNull();
        byte[] response = respond(server, request);
        TSIGRecord record = new Message(response).getTSIG();
        assertThat(record.getError()).isEqualTo(Rcode.BADTIME);
        assertThat(record.getTimeSigned()).isEqualTo(sent.getTimeSigned());
        assertThat(record.getOther()).hasSize(6);
        assertThat(TestTransfers.oracleKey().verify(new Message(response), response, sent))
                .isEqualTo(Rcode.NOERROR);
    }

    private static byte[] truncated(byte[] request, int macOctets) throws IOException {
        DnsMessage parsed = DnsMessage.parse(request, request.length);
        TsigRecord record = requireNonNull(TsigRecord.find(parsed));
        byte[] bare = request.clone();
        bare[TsigRecord.ADDITIONAL_COUNT_AT + 1] = 0;
        return record.withMac(OctetString.of(record.mac().toByteArray(), 0, macOctets))
                .addTo(bare, parsed.additionals().getLast().offset());
    }

    @Test
    void aMacMayBeTruncatedToHalfAndNoFurther() throws IOException {
        byte[] request = signedBy(TestTransfers.oracleKey());
        byte[] half = truncated(request, 16);
        TsigServer server = verify(half, KEY, now);
        assertThat(server.key()).isEqualTo(KEY);
        byte[] response = respond(server, half);
        assertThat(TestTransfers.oracleKey().verify(new Message(response), response, new Message(half).getTSIG()))
                .isEqualTo(Rcode.NOERROR);
        for (int octets : new int[] {0, 15, 33}) {
            assertThatThrownBy(() -> verify(truncated(request, octets), KEY, now))
                    .isInstanceOf(MalformedMessageException.class);
        }
    }

    @Test
    void theClientRejectsAChangedMissingOrUnsignedMessage() throws IOException {
        for (String fault : List.of("changed", "missing", "unsigned")) {
            var client = new TsigClient(KEY);
            byte[] request = client.sign(query().toWire(), now);
            TsigServer server = verify(request, KEY, now);
            byte[] first = respond(server, request);
            first[3] ^= 1;
            byte[] received = switch (fault) {
                case "changed" -> first;
                case "missing" -> respond(server, request);
                default -> responseTo(new Message(request)).toWire();
            };
            assertThatThrownBy(() -> client.verify(received, received.length, now), fault)
                    .isInstanceOf(TsigException.class);
        }
    }

    @Test
    void aKeyDoesNotShowItsSecret() {
        assertThat(TestTransfers.BY_KEY.toString())
                .contains("hmac-sha256:key.test")
                .doesNotContain(KEY.secret().toString(), SECRET);
    }
}
