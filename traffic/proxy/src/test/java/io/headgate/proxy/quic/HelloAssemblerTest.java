package io.headgate.proxy.quic;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.preamble.ClientHello;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.proxy.testing.ClientHellos;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HelloAssemblerTest {
    private static final int RECORD_HEADER_BYTES = 5;

    private final byte[] message;

    HelloAssemblerTest() throws IOException {
        byte[] record = ClientHellos.naming("shop.example.com");
        message = Arrays.copyOfRange(record, RECORD_HEADER_BYTES, record.length);
    }

    /** Returns a CRYPTO frame between a PING and padding. */
    private byte[] frames(int from, int to) {
        ByteBuf out = Unpooled.buffer().writeByte(1).writeByte(6);
        VarInts.write(VarInts.write(out, from), to - from).writeBytes(message, from, to - from);
        return ByteBufUtil.getBytes(out.writeZero(2));
    }

    @HegelTest
    void piecesInAnyOrderGiveTheMessageOnceAllHaveArrived(TestCase tc) {
        List<byte[]> pieces = new ArrayList<>();
        for (int from = 0; from < message.length; ) {
            int to = from + tc.draw(integers(1, message.length - from), "length");
            pieces.add(tc.draw(integers(0, pieces.size()), "position"), frames(from, to));
            from = to;
        }
        var hello = new HelloAssembler();

        for (byte[] piece : pieces) {
            assertThat(hello.record()).isNull();
            assertThat(hello.add(piece)).isTrue();
            assertThat(hello.add(piece)).as("a retransmission").isTrue();
        }

        byte[] record = Objects.requireNonNull(hello.record());
        assertThat(record).endsWith(message);
        assertThat(ClientHello.read(record, 0, record.length)).isEqualTo(new ClientHello.Complete("shop.example.com"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"06", "060005aa", "068000400001aa", "06ffffffffffffffff01aa", "0800aa"})
    void aFrameThatIsTruncatedBeyondTheLimitOrOfAnotherTypeIsRejected(String frames) {
        assertThat(new HelloAssembler().add(HexFormat.of().parseHex(frames))).isFalse();
    }
}
