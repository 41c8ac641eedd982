package io.headgate.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The samples are the wire format, which members of different releases share. */
final class LockCodecTest {
    private static final Bytes X = Bytes.of("x");
    private static final List<LockItem> ITEMS = List.of(new LockItem(X, 4, -1, /* isFair= */ true));

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }

    private static <T> void assertSamples(
            Class<T> family, Function<T, byte[]> encode, Function<ByteBuffer, T> decode, Map<String, T> samples) {
        assertThat(samples).hasSameSizeAs(family.getPermittedSubclasses());
        samples.forEach((hex, sample) -> {
            assertThat(HexFormat.of().formatHex(encode.apply(sample))).isEqualTo(hex);
            assertThat(decode.apply(bytes(hex))).isEqualTo(sample);
            for (String wrong : List.of(hex + "00", hex.substring(0, hex.length() - 2), "7f" + hex.substring(2))) {
                assertThatThrownBy(() -> decode.apply(bytes(wrong))).isInstanceOf(CodecException.class);
            }
        });
    }

    @Test
    void everyCallHasItsRecordedEncoding() {
        assertSamples(
                LockCall.class,
                LockCodec::encode,
                LockCodec::decodeCall,
                Map.of(
                        "0101040601017808010103c801", new LockCall.Acquire(-1, 2, 3, ITEMS, LockCall.Policy.PROBE, 100),
                        "02020401017808010106", new LockCall.Release(1, 2, ITEMS, 3),
                        "03ffffffffffffffffff0104", new LockCall.End(Long.MIN_VALUE, 2),
                        "04020204", new LockCall.KeepAlive(List.of(1L, 2L)),
                        "0506", new LockCall.Inspect(3)));
    }

    @Test
    void everyReplyHasItsRecordedEncoding() {
        var entry = new LockEntry(X, 1, 2, 3, 4, List.of(5));
        assertSamples(
                LockReply.class,
                LockCodec::encode,
                LockCodec::decodeReply,
                Map.of(
                        "0102", new LockReply.Granted(1),
                        "020204", new LockReply.Blocked(1, 2),
                        "0302020406", new LockReply.Deadlock(1, List.of(2, 3)),
                        "04", new LockReply.Lost(),
                        "05", new LockReply.Full(),
                        "0601017802040608010a", new LockReply.Listing(List.of(entry)),
                        "07", new LockReply.Unsupported()));
    }

    @Test
    void callsBeyondTheLimitsAreRejected() {
        Map<String, String> calls = Map.of(
                "1025 items", "0202048108" + "00000000".repeat(1_025) + "00",
                "resource of 129 bytes", "020204018101" + "78".repeat(129) + "00000000",
                "65537 owners", "04818004" + "00".repeat(65_537),
                "32 bits", "058080808010");
        calls.forEach((problem, hex) -> assertThatThrownBy(() -> LockCodec.decodeCall(bytes(hex)))
                .isInstanceOf(CodecException.class)
                .hasMessageContaining(problem));
    }
}
