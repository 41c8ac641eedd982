package io.headgate.sandbox.egress;

import io.headgate.dns.wire.DnsName;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses a DNS query to the sandbox's name server and encodes the response (RFC 1035, section 4). Sans-I/O; immutable.
 */
final class StubDnsQuery {
    static final int A = 1;
    static final int AAAA = 28;

    private static final int HEADER_OCTETS = 12;
    private static final int TYPE_AND_CLASS_OCTETS = 4;
    /** So that an answer fits into 512 octets, behind the longest name. */
    private static final int MAX_ADDRESSES = 8;

    private static final int TTL_SECONDS = 5;

    /** Header and question. */
    private final byte[] asked;

    private final String name;
    private final int type;

    private StubDnsQuery(byte[] asked, String name, int type) {
        this.asked = asked;
        this.name = name;
        this.type = type;
    }

    /** Null if it is none, or more than one. */
    static @Nullable StubDnsQuery read(byte[] message, int length) {
        if (length < HEADER_OCTETS || message[2] < 0 || message[4] != 0 || message[5] != 1) {
            return null;
        }
        DnsName name = DnsName.decode(message, HEADER_OCTETS, length - TYPE_AND_CLASS_OCTETS);
        if (name == null) {
            return null;
        }
        int at = HEADER_OCTETS + name.length();
        int type = Short.toUnsignedInt(ByteBuffer.wrap(message).getShort(at));
        return new StubDnsQuery(Arrays.copyOf(message, at + TYPE_AND_CLASS_OCTETS), name.withoutDot(), type);
    }

    /** Returns the name in lower case, without the trailing dot, and with unprintable octets escaped. */
    String name() {
        return name;
    }

    boolean isForAddress() {
        return type == A || type == AAAA;
    }

    /** With those of the addresses that are of the type that was asked for. */
    byte[] answer(List<InetAddress> addresses) {
        List<byte[]> fitting = addresses.stream()
                .map(InetAddress::getAddress)
                .filter(octets -> type == (octets.length == 4 ? A : AAAA))
                .limit(MAX_ADDRESSES)
                .toList();
        int size = asked.length
                + fitting.stream().mapToInt(octets -> 12 + octets.length).sum();
        ByteBuffer answer = ByteBuffer.allocate(size).put(asked);
        // An answer, with recursion if that was desired, no error; one question, no authority, nothing additional.
        answer.put(2, (byte) (0x80 | (asked[2] & 0x79))).put(3, (byte) 0x80);
        answer.putShort(6, (short) fitting.size()).putInt(8, 0);
        for (byte[] octets : fitting) {
            // The name is that of the question, by a pointer to it.
            answer.putShort((short) (0xc000 | HEADER_OCTETS))
                    .putShort((short) type)
                    .putShort((short) 1)
                    .putInt(TTL_SECONDS)
                    .putShort((short) octets.length)
                    .put(octets);
        }
        return answer.array();
    }
}
