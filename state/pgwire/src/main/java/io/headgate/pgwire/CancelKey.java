package io.headgate.pgwire;

import java.util.random.RandomGenerator;

/**
 * The key that a PostgreSQL client presents on a second connection to cancel its running statement.
 *
 * @param process names the node and, there, the connection; clients print it
 * @param secret drawn for this connection
 */
public record CancelKey(int process, int secret) {
    private static final int CONNECTION_BITS = 16;
    private static final int NODES = 1 << 15;

    static CancelKey draw(int node, int connection, RandomGenerator random) {
        return new CancelKey((node << CONNECTION_BITS) | (connection & ((1 << CONNECTION_BITS) - 1)), random.nextInt());
    }

    /** The number by which keys name a node, {@code 0..32767}. Two nodes may have the same. */
    public static int node(String name) {
        return Math.floorMod((name.hashCode() * 0x9E37_79B1) >>> 7, NODES);
    }

    /** Whose connection it is for. */
    public int node() {
        return process >>> CONNECTION_BITS;
    }
}
