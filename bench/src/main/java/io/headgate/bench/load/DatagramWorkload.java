package io.headgate.bench.load;

import java.nio.ByteBuffer;

/**
 * Generates the UDP messages of a load and validates the responses. Messages begin with a two-byte id. Confined to one
 * thread.
 */
public interface DatagramWorkload {
    /** The longest message that is written or read. */
    int LONGEST_BYTES = 1_232;

    /** How many different messages there are; they are numbered from 0. */
    int count();

    /** Puts a whole message into an empty buffer. */
    void write(int number, int id, ByteBuffer to);

    /** Judges what came back with the id of that message. */
    boolean isRight(int number, ByteBuffer received);
}
