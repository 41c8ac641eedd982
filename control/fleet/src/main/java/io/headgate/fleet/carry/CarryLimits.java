package io.headgate.fleet.carry;

/** The limits of carried files. Every node holds them in memory, and the store keeps a hundred revisions. */
public final class CarryLimits {
    /** In base64, this fits into a value of 1 MiB, and so into one request to etcd. */
    public static final int MAX_PACKED_BYTES = 700 << 10;

    public static final int MAX_FILE_BYTES = 16 << 20;

    public static final int MAX_TOTAL_PACKED_BYTES = 4 << 20;

    /** Bounds the disk space that a revision takes on a node. */
    public static final int MAX_TOTAL_BYTES = 64 << 20;

    public static final int MAX_FILES = 1_000;

    /** Leaves room for the suffix of a temporary file in a file name of 255 bytes. */
    static final int MAX_NAME_BYTES = 200;

    private CarryLimits() {}
}
