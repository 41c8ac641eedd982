package io.headgate.bench.dns;

import io.headgate.bench.load.DatagramWorkload;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Generates DNS queries for IPv4 addresses and validates the responses. A query is identified by a number, which
 * selects a name, a client network or both. Confined to one thread; allocates nothing per message.
 */
public final class DnsQueryWorkload implements DatagramWorkload {
    private static final int HEADER_BYTES = 12;
    private static final int TYPE_A = 1;
    private static final int TYPE_OPT = 41;
    private static final int CLASS_IN = 1;
    private static final int OPTION_CLIENT_SUBNET = 8;
    /** Response, authoritative, not truncated, no error; the other flags may be as they like. */
    private static final int FLAGS_MASK = 0x8000 | 0x0400 | 0x0200 | 0x000F;

    private static final int FLAGS_RIGHT = 0x8000 | 0x0400;
    private static final int EAST = address(DnsDataset.EAST);
    private static final int WEST = address(DnsDataset.WEST);

    private final DnsDataset content;
    private final boolean subnet;
    private final int count;
    private final byte[] query;
    private final byte[] answer = new byte[LONGEST_BYTES];
    /** Where the question ends and, with a subnet, the OPT record begins. */
    private final int questionEnd;

    private long right;
    private long east;

    /** @param subnet whether the client's network is told (RFC 7871), as public resolvers do */
    public DnsQueryWorkload(DnsDataset content, boolean subnet) {
        this.content = content;
        this.subnet = subnet;
        count = switch (content) {
            case DnsDataset.Names names -> names.count();
            case DnsDataset.Signed _ -> throw new IllegalArgumentException("a signed zone needs a SignedWorkload");
            case DnsDataset.Weighted _ -> 1;
            case DnsDataset.Nearest nearest -> nearest.networks();
        };
        var message = ByteBuffer.allocate(LONGEST_BYTES);
        message.putShort((short) 0).putShort((short) 0).putShort((short) 1);
        message.putShort((short) 0).putShort((short) 0).putShort((short) (subnet ? 1 : 0));
        var name =
                (content instanceof DnsDataset.Names ? DnsDataset.label(0) : DnsDataset.HOST) + "." + DnsDataset.ZONE;
        for (var label : name.split("\\.", -1)) {
            message.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        message.put((byte) 0).putShort((short) TYPE_A).putShort((short) CLASS_IN);
        questionEnd = message.position();
        if (subnet) {
            message.put((byte) 0)
                    .putShort((short) TYPE_OPT)
                    .putShort((short) LONGEST_BYTES)
                    .putInt(0);
            message.putShort((short) 11).putShort((short) OPTION_CLIENT_SUBNET).putShort((short) 7);
            // IPv4, 24 bits of it, no scope, and the three octets that each query sets.
            message.putShort((short) 1).put((byte) 24).put((byte) 0).put(new byte[3]);
        }
        query = Arrays.copyOf(message.array(), message.position());
    }

    private static int address(String text) {
        int address = 0;
        for (var part : text.split("\\.", -1)) {
            address = address << 8 | Integer.parseInt(part);
        }
        return address;
    }

    @Override
    public int count() {
        return count;
    }

    @Override
    public void write(int number, int id, ByteBuffer to) {
        query[0] = (byte) (id >>> 8);
        query[1] = (byte) id;
        setNumber(number);
        to.put(query);
    }

    private void setNumber(int number) {
        if (content instanceof DnsDataset.Names) {
            int rest = number;
            // The digits end with the label, which follows its length and one letter.
            for (int at = HEADER_BYTES + 8; at > HEADER_BYTES + 1; at--) {
                query[at] = (byte) ('0' + rest % 10);
                rest /= 10;
            }
        }
        if (subnet) {
            int client = DnsDataset.address((number & 0x1FFFF) << 8);
            query[query.length - 3] = (byte) (client >>> 24);
            query[query.length - 2] = (byte) (client >>> 16);
            query[query.length - 1] = (byte) (client >>> 8);
        }
    }

    /** Looks at the flags, the question, the one address, and the client's network if it was told. */
    @Override
    public boolean isRight(int number, ByteBuffer received) {
        int length = received.remaining();
        received.get(answer, 0, length);
        if (length < questionEnd + 16
                || (u16(2) & FLAGS_MASK) != FLAGS_RIGHT
                || u16(4) != 1
                || u16(6) != 1
                || (subnet && u16(10) == 0)) {
            return false;
        }
        setNumber(number);
        if (!Arrays.equals(answer, HEADER_BYTES, questionEnd, query, HEADER_BYTES, questionEnd)) {
            return false;
        }
        int at = afterName(questionEnd);
        if (at + 14 > length || u16(at) != TYPE_A || u16(at + 2) != CLASS_IN || u16(at + 8) != 4) {
            return false;
        }
        int address = u16(at + 10) << 16 | u16(at + 12);
        if (!isRight(number, address) || (subnet && !hasSubnet(at + 14, length))) {
            return false;
        }
        right++;
        east += address == EAST ? 1 : 0;
        return true;
    }

    private boolean isRight(int number, int address) {
        return switch (content) {
            case DnsDataset.Names _, DnsDataset.Signed _ -> address == DnsDataset.address(number);
            case DnsDataset.Weighted _ -> address == EAST || address == WEST;
            case DnsDataset.Nearest _ -> address == (DnsDataset.Nearest.isEast(number) ? EAST : WEST);
        };
    }

    /** Whether the records from {@code at} on have an OPT record whose first option is the client's network. */
    private boolean hasSubnet(int from, int length) {
        int at = from;
        for (int records = u16(8) + u16(10); records > 0; records--) {
            at = afterName(at);
            if (at + 10 > length || at + 10 + u16(at + 8) > length) {
                return false;
            }
            if (u16(at) == TYPE_OPT) {
                return u16(at + 8) >= 4 && u16(at + 10) == OPTION_CLIENT_SUBNET;
            }
            at += 10 + u16(at + 8);
        }
        return false;
    }

    /** The end of a name: a pointer, the root, or labels before one of both. */
    private int afterName(int from) {
        int at = from;
        while (at < answer.length && answer[at] > 0) {
            at += 1 + answer[at];
        }
        return at < answer.length && answer[at] == 0 ? at + 1 : at + 2;
    }

    private int u16(int at) {
        return at + 1 < answer.length ? (answer[at] & 255) << 8 | (answer[at + 1] & 255) : 0;
    }

    /** What is wrong with all answers together, a sentence each. Five standard deviations are borne. */
    List<String> problems() {
        if (!(content instanceof DnsDataset.Weighted) || right == 0) {
            return List.of();
        }
        double expected = (double) DnsDataset.Weighted.EAST_WEIGHT
                / (DnsDataset.Weighted.EAST_WEIGHT + DnsDataset.Weighted.WEST_WEIGHT);
        double deviation = Math.sqrt(expected * (1 - expected) / right);
        double share = (double) east / right;
        return Math.abs(share - expected) <= 5 * deviation
                ? List.of()
                : List.of(String.format(
                        Locale.ROOT, "%.4f of the answers are the east (expected: %.4f by weight)", share, expected));
    }
}
