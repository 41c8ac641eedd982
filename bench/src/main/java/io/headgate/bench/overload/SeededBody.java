package io.headgate.bench.overload;

import io.headgate.bench.load.GeneratedText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;

/**
 * A body that is determined by its seed: a section of an endless repetition of one block, so that neither sending nor
 * verifying it computes anything. An odd seed gives compressible text, and an even seed random bytes.
 */
record SeededBody(int seed, int length) {
    /** A prime, so that data that is displaced by any number of whole buffers differs from the expected data. */
    private static final int BLOCK_BYTES = 1_048_573;

    private static final ByteBuffer TEXT = direct(GeneratedText.of(BLOCK_BYTES).getBytes(StandardCharsets.US_ASCII));
    private static final ByteBuffer RANDOM = direct(randomBlock());

    private static byte[] randomBlock() {
        var block = new byte[BLOCK_BYTES];
        new Random(BLOCK_BYTES).nextBytes(block);
        return block;
    }

    private static ByteBuffer direct(byte[] block) {
        return ByteBuffer.allocateDirect(block.length).put(block).flip();
    }

    /** Returns one of the bodies that are requested repeatedly: random bytes, from 200 kB to 2 MB. */
    static SeededBody numbered(int number) {
        return new SeededBody(2 * number, (int) (200_000 * Math.pow(10, number % 16 / 15.0)));
    }

    boolean isText() {
        return seed % 2 != 0;
    }

    /** Returns at least one and at most {@code maxBytes} bytes from a position before the end, without copying. */
    ByteBuffer part(long position, int maxBytes) {
        int start = Math.floorMod(seed * 7919L + position, BLOCK_BYTES);
        int count = (int) Math.min(Math.min(maxBytes, BLOCK_BYTES - start), length - position);
        return (isText() ? TEXT : RANDOM).slice(start, count);
    }

    void writeTo(Path file) throws IOException {
        try (var out = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            while (out.position() < length) {
                out.write(part(out.position(), length));
            }
        }
    }

    /** Returns the query by which {@link OverloadBackend} knows this body. */
    String query() {
        return "seed=" + seed + "&bytes=" + length;
    }
}
