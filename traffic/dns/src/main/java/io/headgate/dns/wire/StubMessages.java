package io.headgate.dns.wire;

import java.nio.ByteBuffer;

/** The parts of queries and responses that a stub resolver's record types share (RFC 1035, section 4). Stateless. */
final class StubMessages {
    static final int NO_ERROR = 0;
    static final int NO_SUCH_NAME = 3;
    static final short INTERNET = 1;

    /** The two highest bits of a label's length mark a compression pointer. */
    static final int POINTER = 0xc0;

    private static final int IS_TRUNCATED = 0x0200;
    private static final int RECURSION_DESIRED = 0x0100;
    private static final int CODE = 0x000f;

    private StubMessages() {}

    /** @param additional the number of records that the caller appends */
    static WireBuffer question(short id, String name, int type, int additional) {
        var out = new WireBuffer(QueryParser.PLAIN_UDP_OCTETS);
        out.u16(id);
        out.u16(RECURSION_DESIRED);
        out.u16(1); // questions
        out.u32(0); // answer and authority records
        out.u16(additional);
        DnsName.parse(name).appendTo(out);
        out.u16(type);
        out.u16(INTERNET);
        return out;
    }

    /** Returns whether a message is a response that has the query's ID and repeats its question. */
    static boolean isResponse(byte[] query, byte[] message, int length) {
        if (length < query.length || message[0] != query[0] || message[1] != query[1] || (message[2] & 0x80) == 0) {
            return false;
        }
        for (int i = QueryParser.HEADER_OCTETS; i < query.length; i++) {
            // Servers may change the case of letters. Label lengths and types are below the letters.
            if (AsciiCase.lowerCase(message[i]) != AsciiCase.lowerCase(query[i])) {
                return false;
            }
        }
        return true;
    }

    static int code(ByteBuffer response) {
        return response.getShort(2) & CODE;
    }

    static boolean isTruncated(ByteBuffer response) {
        return (response.getShort(2) & IS_TRUNCATED) != 0;
    }

    static int answerCount(ByteBuffer response) {
        return response.getShort(6) & 0xffff;
    }

    /** Reads a TTL. One with the highest bit counts as 0 (RFC 2181, section 8). */
    static int ttlSeconds(ByteBuffer in) {
        return Math.max(0, in.getInt());
    }

    static void skipName(ByteBuffer in) {
        int length = in.get() & 0xff;
        while (length != 0) {
            if ((length & POINTER) == POINTER) {
                in.get();
                return;
            }
            in.position(in.position() + length);
            length = in.get() & 0xff;
        }
    }
}
