package io.headgate.dns.wire;

/**
 * Sets the name compression pointers (RFC 1035, section 4.1.4) in a DNS message that has already been written.
 * Stateless.
 */
public final class CompressionPointers {
    /** Owner, type, class and time to live, before the length of the data. */
    private static final int BEFORE_LENGTH = 10;

    private CompressionPointers() {}

    public static void set(byte[] out, int at, int target) {
        out[at] = (byte) (0xC0 | target >>> 8);
        out[at + 1] = (byte) target;
    }

    /** Follows the pointers at offset {@code at} of a message that we wrote, and returns the offset of a label. */
    public static int resolve(byte[] out, int message, int at) {
        int label = at;
        while (out[message + label] < 0) {
            label = (out[message + label] & 0x3F) << 8 | (out[message + label + 1] & 0xFF);
        }
        return label;
    }

    /**
     * Lets the owners of records point to {@code target}; each record's owner is a pointer now.
     *
     * @param at where the first record is
     * @param skip the first {@code skip} octets at {@code at} are not the records': no pointer is set there
     */
    public static void setOwners(byte[] out, int at, int skip, int records, int target) {
        int record = at;
        for (int i = 0; i < records; i++) {
            if (i > 0 || skip == 0) {
                set(out, record, target);
            }
            int length = (out[record + BEFORE_LENGTH] & 0xFF) << 8 | (out[record + BEFORE_LENGTH + 1] & 0xFF);
            record += BEFORE_LENGTH + 2 + length;
        }
    }
}
