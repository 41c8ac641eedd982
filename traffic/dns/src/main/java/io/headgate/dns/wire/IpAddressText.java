package io.headgate.dns.wire;

import java.util.Arrays;

/** Parses and formats IPv4 and IPv6 addresses. Stateless. */
final class IpAddressText {
    private static final int GROUPS = 8;
    private static final int V6_OCTETS = 16;

    private IpAddressText() {}

    /**
     * Reads {@code text[from..to)}: four decimal numbers without leading zeros.
     *
     * @throws IllegalArgumentException if it is no IPv4 address
     */
    static int v4(byte[] text, int from, int to) {
        long bits = v4Bits(text, from, to);
        if (bits < 0) {
            throw new IllegalArgumentException(
                    "address: " + EntryFields.string(text, from, to) + " (expected: an IPv4 address)");
        }
        return (int) bits;
    }

    /** -1 for what is none. */
    private static long v4Bits(byte[] text, int from, int to) {
        long bits = 0;
        int at = from;
        for (int part = 0; part < 4; part++) {
            int begin = at;
            int number = 0;
            while (at < to && at < begin + 3 && text[at] >= '0' && text[at] <= '9') {
                number = number * 10 + text[at++] - '0';
            }
            boolean wellFormed = at == begin + 1 || (at > begin && text[begin] != '0');
            boolean goesOn = part < 3 ? at < to && text[at] == '.' : at == to;
            if (!wellFormed || !goesOn || number > 255) {
                return -1;
            }
            bits = bits << 8 | number;
            at++;
        }
        return bits;
    }

    /**
     * Reads {@code text[from..to)} in any form of RFC 4291, section 2.2, into 16 octets.
     *
     * @throws IllegalArgumentException if it is no IPv6 address
     */
    static void v6(byte[] text, int from, int to, byte[] address) {
        if (!isV6(text, from, to, address)) {
            throw new IllegalArgumentException(
                    "address: " + EntryFields.string(text, from, to) + " (expected: an IPv6 address)");
        }
    }

    private static boolean isV6(byte[] text, int from, int to, byte[] address) {
        int filled = 0;
        boolean beginsWithGap = to - from >= 2 && text[from] == ':' && text[from + 1] == ':';
        int gap = beginsWithGap ? 0 : -1;
        int at = beginsWithGap ? from + 2 : from;
        while (at < to) {
            int begin = at;
            int group = 0;
            for (int digit = digit(text[at]); digit >= 0; digit = at < to ? digit(text[at]) : -1) {
                group = group << 4 | digit;
                at++;
            }
            if (at < to && text[at] == '.') {
                long bits = v4Bits(text, begin, to);
                if (bits < 0 || filled + 4 > V6_OCTETS) {
                    return false;
                }
                put(address, filled, (int) (bits >>> 16));
                put(address, filled + 2, (int) bits);
                filled += 4;
                break;
            }
            if (at == begin || at > begin + 4 || filled == V6_OCTETS) {
                return false;
            }
            put(address, filled, group);
            filled += 2;
            if (at < to && (text[at++] != ':' || at == to)) {
                return false;
            }
            if (at < to && text[at] == ':') {
                if (gap >= 0) {
                    return false;
                }
                gap = filled;
                at++;
            }
        }
        if (gap < 0 || filled == V6_OCTETS) {
            return gap < 0 && filled == V6_OCTETS;
        }
        System.arraycopy(address, gap, address, V6_OCTETS - (filled - gap), filled - gap);
        Arrays.fill(address, gap, V6_OCTETS - (filled - gap), (byte) 0);
        return true;
    }

    private static void put(byte[] address, int at, int group) {
        address[at] = (byte) (group >>> 8);
        address[at + 1] = (byte) group;
    }

    /** The value of a hexadecimal digit, -1 for anything else. */
    static int digit(byte c) {
        if (c >= '0' && c <= '9') {
            return c - '0';
        }
        int letter = AsciiCase.lowerCase(c);
        return letter >= 'a' && letter <= 'f' ? letter - 'a' + 10 : -1;
    }

    /**
     * RFC 5952: no leading zeros, lower case, the first of the longest runs of two or more zero groups as {@code ::}.
     */
    static String format(long high, long low) {
        var groups = new int[GROUPS];
        for (int i = 0; i < GROUPS; i++) {
            groups[i] = (int) ((i < 4 ? high : low) >>> (48 - 16 * (i % 4))) & 0xFFFF;
        }
        int best = GROUPS;
        int bestLength = 1;
        for (int from = 0; from < GROUPS; from++) {
            int to = from;
            while (to < GROUPS && groups[to] == 0) {
                to++;
            }
            if (to - from > bestLength) {
                best = from;
                bestLength = to - from;
            }
        }
        var text = new StringBuilder();
        for (int i = 0; i < GROUPS; i++) {
            if (i == best) {
                text.append("::");
                i += bestLength - 1;
            } else {
                text.append(i > 0 && text.charAt(text.length() - 1) != ':' ? ":" : "")
                        .append(Integer.toHexString(groups[i]));
            }
        }
        return text.toString();
    }
}
