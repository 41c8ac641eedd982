package io.headgate.bench.dns;

import io.headgate.bench.load.DatagramWorkload;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The positions of the answer and authority records in a DNS response. Reusable; confined to one thread. */
final class SignedResponse {
    static final int A = 1;
    static final int SOA = 6;
    static final int RRSIG = 46;
    static final int NSEC = 47;
    static final int DNSKEY = 48;
    static final int OPT_BYTES = 11;
    static final int ECDSA_P256 = 13;
    static final int SIGNATURE_BYTES = 64;

    /** The fields of an RRSIG record before the signer's name. */
    static final int RRSIG_FIXED_BYTES = 18;

    private static final int HEADER_BYTES = 12;
    private static final int MAX_RECORDS = 8;

    private final ByteBuffer message = ByteBuffer.allocate(DatagramWorkload.LONGEST_BYTES);
    private final int[] owners = new int[MAX_RECORDS];

    /** The position of each record's type, which follows its owner. */
    private final int[] fields = new int[MAX_RECORDS];

    private int count;

    /** Returns a query with the DO flag. */
    static byte[] query(String name, int type) {
        var query = ByteBuffer.allocate(DatagramWorkload.LONGEST_BYTES);
        query.putInt(0).putShort((short) 1).putInt(0).putShort((short) 1);
        for (var label : name.split("\\.", -1)) {
            query.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        query.put((byte) 0).putShort((short) type).putShort((short) 1);
        query.put((byte) 0).putShort((short) 41).putShort((short) DatagramWorkload.LONGEST_BYTES);
        query.putInt(0x8000).putShort((short) 0);
        return Arrays.copyOf(query.array(), query.position());
    }

    /** Returns false if the message is malformed, or has more records than a minimal response. */
    boolean read(ByteBuffer received) {
        message.clear().put(received).flip();
        try {
            count = message.getChar(6) + message.getChar(8);
            int at = afterName(HEADER_BYTES) + 4;
            for (int record = 0; record < count; record++) {
                owners[record] = at;
                fields[record] = afterName(at);
                at = data(record) + dataLength(record);
            }
            return at <= message.limit();
        } catch (IndexOutOfBoundsException _) {
            return false;
        }
    }

    int afterName(int from) {
        int at = from;
        while (message.get(at) > 0) {
            at += 1 + message.get(at);
        }
        return message.get(at) == 0 ? at + 1 : at + 2;
    }

    boolean isSignedAddress(int address) {
        int record = find(A);
        return count == 2
                && message.getChar(6) == 2
                && record >= 0
                && dataLength(record) == 4
                && message.getInt(data(record)) == address
                && signatureOf(A) >= 0;
    }

    /** Returns whether this is a compact denial: an NSEC record at the queried name, and the SOA record. */
    boolean isSignedDenial() {
        return count == 4
                && message.getChar(6) == 0
                && find(SOA) >= 0
                && find(NSEC) >= 0
                && isQueriedName(owners[find(NSEC)])
                && signatureOf(SOA) >= 0
                && signatureOf(NSEC) >= 0;
    }

    private boolean isQueriedName(int at) {
        int labelBytes = 1 + message.get(HEADER_BYTES);
        return message.getChar(at) == (0xC000 | HEADER_BYTES)
                || (at + labelBytes <= message.limit()
                        && Arrays.equals(
                                bytes(), at, at + labelBytes, bytes(), HEADER_BYTES, HEADER_BYTES + labelBytes));
    }

    private int find(int type) {
        for (int record = 0; record < count; record++) {
            if (type(record) == type) {
                return record;
            }
        }
        return -1;
    }

    /** Returns the RRSIG record with ECDSA P-256 that covers a type, or -1. */
    int signatureOf(int type) {
        for (int record = 0; record < count; record++) {
            if (type(record) == RRSIG
                    && dataLength(record) > RRSIG_FIXED_BYTES + SIGNATURE_BYTES
                    && message.getChar(data(record)) == type
                    && message.get(data(record) + 2) == ECDSA_P256) {
                return record;
            }
        }
        return -1;
    }

    int flags() {
        return message.getChar(2);
    }

    int count() {
        return count;
    }

    int owner(int record) {
        return owners[record];
    }

    int type(int record) {
        return message.getChar(fields[record]);
    }

    int data(int record) {
        return fields[record] + 10;
    }

    int dataLength(int record) {
        return message.getChar(fields[record] + 8);
    }

    /** Returns the buffer, which the next {@link #read} overwrites. */
    byte[] bytes() {
        return message.array();
    }

    byte[] copy() {
        return Arrays.copyOf(message.array(), message.limit());
    }
}
