package io.headgate.bench.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

final class BodyVerifierTest {
    /** Longer than the block that bodies repeat. */
    private static final SeededBody BODY = new SeededBody(/* seed= */ 7, /* length= */ 1_100_000);

    @Test
    void acceptsTheExpectedBody() throws IOException {
        assertThat(verify(bytes(BODY), "")).isEmpty();
        assertThat(verify(gzip(bytes(BODY)), "gzip")).isEmpty();
    }

    @Test
    void detectsOneChangedBit() throws IOException {
        byte[] changed = bytes(BODY);
        changed[1_099_999] ^= 1;
        assertThat(verify(changed, "")).contains("differs at byte 1099999 of 1100000");
        assertThat(verify(gzip(changed), "gzip")).contains("differs at byte 1099999 of 1100000");
    }

    @Test
    void detectsTheBodyOfAnotherRequest() {
        assertThat(verify(bytes(new SeededBody(9, BODY.length())), "")).isPresent();
    }

    @Test
    void detectsAWrongLength() {
        assertThat(verify(Arrays.copyOf(bytes(BODY), 500), "")).contains("ends after 500 of 1100000 bytes");
        assertThat(verify(Arrays.copyOf(bytes(BODY), 1_100_001), "")).contains("is longer than 1100000 bytes");
    }

    @Test
    void detectsWrongCompression() throws IOException {
        byte[] compressed = gzip(bytes(BODY));
        assertThat(verify(compressed, "")).isPresent();
        assertThat(verify(bytes(BODY), "gzip")).isPresent();
        assertThat(verify(Arrays.copyOf(compressed, compressed.length - 1), "gzip"))
                .contains("has no gzip trailer");
    }

    @Test
    void anUnfinishedBodyIsNotWrong() {
        try (var verifier = new BodyVerifier(BODY, "")) {
            verifier.accept(Unpooled.wrappedBuffer(bytes(BODY), 0, 500));
            assertThat(verifier.error()).isEmpty();
        }
    }

    private static Optional<String> verify(byte[] received, String encoding) {
        try (var verifier = new BodyVerifier(BODY, encoding)) {
            for (int at = 0; at < received.length; at += 10_000) {
                verifier.accept(Unpooled.wrappedBuffer(received, at, Math.min(10_000, received.length - at)));
            }
            return verifier.errorAtEnd();
        }
    }

    private static byte[] bytes(SeededBody body) {
        var bytes = ByteBuffer.allocate(body.length());
        while (bytes.hasRemaining()) {
            bytes.put(body.part(bytes.position(), /* maxBytes= */ 4096));
        }
        return bytes.array();
    }

    private static byte[] gzip(byte[] plain) throws IOException {
        var compressed = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(compressed)) {
            out.write(plain);
        }
        return compressed.toByteArray();
    }
}
