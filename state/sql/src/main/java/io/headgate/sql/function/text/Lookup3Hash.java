package io.headgate.sql.function.text;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Bob Jenkins's lookup3 (2006, public domain), with the initial state and the layout of the last block that give the
 * results of PostgreSQL on a little-endian machine.
 */
final class Lookup3Hash {
    private static final int BLOCK_BYTES = 12;
    private static final int INITIAL = 0x9E3779B9 + 3_923_095;
    private static final int[] MIX_ROTATIONS = {4, 6, 8, 16, 19, 4};
    private static final int[] FINAL_ROTATIONS = {14, 11, 25, 16, 4, 14, 24};

    private Lookup3Hash() {}

    /** Returns 64 bits, of which the lower half is the 32-bit hash if the seed is 0. */
    static long of(byte[] bytes, long seed) {
        var state = new int[3];
        Arrays.fill(state, INITIAL + bytes.length);
        if (seed != 0) {
            state[0] += (int) (seed >>> Integer.SIZE);
            state[1] += (int) seed;
            mix(state);
        }
        ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        while (in.remaining() >= BLOCK_BYTES) {
            for (int word = 0; word < 3; word++) {
                state[word] += in.getInt();
            }
            mix(state);
        }
        for (int i = 0; in.hasRemaining(); i++) {
            // The lowest byte of the third word stays unused.
            int place = i < 2 * Integer.BYTES ? i : i + 1;
            state[place / Integer.BYTES] += (in.get() & 0xFF) << (place % Integer.BYTES * Byte.SIZE);
        }
        for (int i = 0; i < FINAL_ROTATIONS.length; i++) {
            int source = state[(i + 1) % 3];
            state[(i + 2) % 3] = (state[(i + 2) % 3] ^ source) - Integer.rotateLeft(source, FINAL_ROTATIONS[i]);
        }
        return (long) state[1] << Integer.SIZE | Integer.toUnsignedLong(state[2]);
    }

    private static void mix(int[] state) {
        for (int i = 0; i < MIX_ROTATIONS.length; i++) {
            int source = state[(i + 2) % 3];
            state[i % 3] = (state[i % 3] - source) ^ Integer.rotateLeft(source, MIX_ROTATIONS[i]);
            state[(i + 2) % 3] += state[(i + 1) % 3];
        }
    }
}
