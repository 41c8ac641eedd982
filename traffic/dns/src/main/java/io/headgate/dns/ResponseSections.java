package io.headgate.dns;

import io.headgate.dns.wire.CompressionPointers;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.zone.AnswerTemplateWriter;

/** The space for the records of the response that is being written. Reusable; confined to one thread. */
final class ResponseSections {
    /** The greatest offset that a compression pointer can have. */
    private static final int MAX_POINTER = 0x3FFF;

    /** The fields of a record between its owner and its data. */
    private static final int FIXED_OCTETS = AnswerTemplateWriter.DATA_OFFSET - 2;

    byte[] out = new byte[0];

    /** The index of the header in {@link #out}. */
    int message;

    /** The index after the last record. */
    int at;

    private int limit;
    private boolean isTruncated;

    void begin(byte[] buffer, int header, int from, int to) {
        out = buffer;
        message = header;
        at = from;
        limit = to;
        isTruncated = false;
    }

    /** Returns whether something has not fitted. The records then have no meaning. */
    boolean isTruncated() {
        return isTruncated;
    }

    /** Moves {@link #at} on, if the octets fit. */
    boolean reserve(int octets) {
        isTruncated |= octets > limit - at;
        at += isTruncated ? 0 : octets;
        return !isTruncated;
    }

    /** Appends rendered records without compression in their data, if they fit. */
    boolean append(byte[] records, int count, int ownerAt) {
        int from = at;
        if (!reserve(records.length)) {
            return false;
        }
        System.arraycopy(records, 0, out, from, records.length);
        CompressionPointers.setOwners(out, from, /* skip= */ 0, count, ownerAt);
        return true;
    }

    /** Moves the last records, from an index on, to the end of the space, so that others can go before them. */
    int setAside(int from) {
        int octets = at - from;
        limit -= octets;
        System.arraycopy(out, from, out, limit, octets);
        at = from;
        return octets;
    }

    /**
     * Appends the records that were {@linkplain #setAside set aside}. They have no names in their data.
     *
     * @param from the index at which they were
     */
    void restore(int from, int octets) {
        int distance = at - from;
        int record = at;
        System.arraycopy(out, limit, out, at, octets);
        limit += octets;
        at += octets;
        while (record < at) {
            while (out[record] > 0 && out[record] <= DnsName.MAX_LABEL_OCTETS) {
                record += 1 + out[record];
            }
            if (out[record] != 0) {
                int target = u16(record) & MAX_POINTER;
                target += target >= from - message ? distance : 0;
                isTruncated |= target > MAX_POINTER;
                CompressionPointers.set(out, record++, target);
            }
            record += 1 + FIXED_OCTETS;
            record += u16(record - 2);
        }
    }

    private int u16(int index) {
        return (out[index] & 0xFF) << 8 | (out[index + 1] & 0xFF);
    }

    void setU16(int index, int value) {
        out[index] = (byte) (value >>> 8);
        out[index + 1] = (byte) value;
    }

    void setU32(int index, int value) {
        setU16(index, value >>> 16);
        setU16(index + 2, value);
    }
}
