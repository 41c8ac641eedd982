package io.headgate.preamble;

import static io.headgate.property.Generators.binary;
import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static io.headgate.property.Generators.tuples;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.preamble.ClientHello.Complete;
import io.headgate.preamble.ClientHello.Fault;
import io.headgate.preamble.ClientHello.Incomplete;
import io.headgate.preamble.ClientHello.Malformed;
import io.headgate.preamble.ClientHelloBuilder.Extension;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

class ClientHelloTest {
    /** Any extensions, GREASE and unknown ones among them, the name anywhere or nowhere, records cut anywhere. */
    @HegelTest(testCases = 500)
    void theNameIsFoundHoweverTheMessageIsCutAndNotBeforeItIsWhole(TestCase tc) {
        boolean named = tc.draw(booleans(0.8), "named");
        String name = String.join(
                ".",
                tc.draw(
                        lists(sampledFrom("a", "WWW", "x-1", "_sip", "long".repeat(15)))
                                .minSize(1)
                                .maxSize(4),
                        "name"));
        List<Extension> extensions = new ArrayList<>();
        for (var other :
                tc.draw(lists(tuples(integers(1, 0xFFFF), binary().maxSize(40))).maxSize(6), "extensions")) {
            extensions.add(new Extension(other.value1(), other.value2()));
        }
        if (named) {
            extensions.add(tc.draw(integers(0, extensions.size()), "place"), ClientHelloBuilder.serverName(name));
        }
        byte[] message = ClientHelloBuilder.message(
                tc.draw(integers(0, 32), "sessionId"), tc.draw(integers(1, 40), "suites"), extensions);
        byte[] received = ClientHelloBuilder.records(message, tc.draw(integers(1, message.length), "recordBytes"));

        assertThat(ClientHello.read(received, 0, received.length)).isEqualTo(new Complete(named ? name : ""));
        int part = tc.draw(integers(0, received.length - 1), "part");
        assertThat(ClientHello.read(received, 0, part)).isEqualTo(new Incomplete());
        byte[] moved = ClientHelloBuilder.join(new byte[7], received, new byte[3]);
        assertThat(ClientHello.read(moved, 7, moved.length)).isEqualTo(new Complete(named ? name : ""));
    }

    @Test
    void theJdksOwnClientIsUnderstood() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        var parameters = engine.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName("shop.example.com")));
        engine.setSSLParameters(parameters);
        var sent = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), sent);

        assertThat(ClientHello.read(sent.array(), 0, sent.position())).isEqualTo(new Complete("shop.example.com"));
    }

    @Test
    void whatIsNotTlsIsKnownByItsFirstBytes() {
        assertThat(read("G")).isEqualTo(new Malformed(Fault.NOT_TLS));
        assertThat(read("SSH-2.0-OpenSSH")).isEqualTo(new Malformed(Fault.NOT_TLS));
        assertThat(read(new byte[] {22, 2})).isEqualTo(new Malformed(Fault.NOT_TLS));
        // A record of an alert, and a handshake that begins with something else.
        assertThat(read(new byte[] {21, 3, 1, 0, 2, 1, 0})).isEqualTo(new Malformed(Fault.NOT_TLS));
        assertThat(read(new byte[] {22, 3, 1, 0, 4, 2, 0, 0, 0})).isEqualTo(new Malformed(Fault.NOT_TLS));
    }

    @Test
    void twoNamesAreRefusedBecauseTheEndpointMightTakeTheOther() {
        byte[] twice = ClientHelloBuilder.message(
                0, 1, List.of(ClientHelloBuilder.serverName("a.example"), ClientHelloBuilder.serverName("b.example")));
        assertThat(read(ClientHelloBuilder.records(twice, 16_384))).isEqualTo(new Malformed(Fault.BROKEN));

        byte[] entry = ClientHelloBuilder.join(new byte[] {0}, ClientHelloBuilder.u16(1), new byte[] {'a'});
        var list = new Extension(0, ClientHelloBuilder.join(ClientHelloBuilder.u16(2 * entry.length), entry, entry));
        assertThat(read(ClientHelloBuilder.records(ClientHelloBuilder.message(0, 1, List.of(list)), 16_384)))
                .isEqualTo(new Malformed(Fault.BROKEN));
    }

    @Test
    void aNameThatNoHostHasIsRefused() {
        for (String name : List.of("", "a b", "a\0.example", "shop.example/", "[::1]", "x".repeat(256))) {
            byte[] message = ClientHelloBuilder.message(0, 1, List.of(ClientHelloBuilder.serverName(name)));
            assertThat(read(ClientHelloBuilder.records(message, 16_384)))
                    .as(name)
                    .isEqualTo(new Malformed(Fault.BAD_NAME));
        }
    }

    @Test
    void noMoreIsWaitedForThanTheLimit() {
        byte[] announced = {22, 3, 1, 0x40, 0, 1, 0, 0x40, 0};
        assertThat(read(announced)).isEqualTo(new Malformed(Fault.TOO_LONG));

        // One byte a record: the records are longer than the limit, the message is not.
        byte[] message = ClientHelloBuilder.message(0, 1, List.of(new Extension(1, new byte[3_000])));
        byte[] received = ClientHelloBuilder.records(message, 1);
        assertThat(ClientHello.read(received, 0, ClientHello.MAX_BYTES - 1)).isEqualTo(new Incomplete());
        assertThat(ClientHello.read(received, 0, ClientHello.MAX_BYTES)).isEqualTo(new Malformed(Fault.TOO_LONG));
    }

    private static ClientHello read(String text) {
        return read(text.getBytes(US_ASCII));
    }

    private static ClientHello read(byte[] received) {
        return ClientHello.read(Arrays.copyOf(received, received.length), 0, received.length);
    }
}
