package io.headgate.pgwire;

import java.util.random.RandomGenerator;

/**
 * The key that a PostgreSQL client presents on a second connection to cancel its running statement.
 *
 * @param process identifies the node and its connection, and is the result of {@code pg_backend_pid()}
 * @param secret generated for this connection
 */
public record CancelKey(int process, int secret) {
    private static final int CONNECTION_BITS = 16;
    private static final int NODES = 1 << 15;

    static CancelKey generate(int node, int connection, RandomGenerator random) {
        return new CancelKey((node << CONNECTION_BITS) | (connection & ((1 << CONNECTION_BITS) - 1)), random.nextInt());
    }

    /** Returns the number that identifies a node in keys, {@code 0..32767}. Two nodes may have the same. */
    public static int node(String name) {
        return Math.floorMod((name.hashCode() * 0x9E37_79B1) >>> 7, NODES);
    }

    /** Returns the number of the node that has the connection. */
    public int node() {
        return process >>> CONNECTION_BITS;
    }
}
