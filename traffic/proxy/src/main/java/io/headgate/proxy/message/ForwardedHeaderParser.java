package io.headgate.proxy.message;

import static io.headgate.proxy.message.ByteSink.ascii;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.RequestHead;
import io.headgate.proxy.message.ForwardingTrust.Malformed;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * Parses {@code X-Forwarded-*} and {@code Forwarded} (RFC 7239, section 4) from right to left. The nearest proxy wrote
 * the rightmost element, and nothing that an untrusted client wrote further left can change how it is parsed. A range
 * in a head is {@code from << 32 | to}, or {@link #NONE}. Stateless.
 */
final class ForwardedHeaderParser {
    static final long NONE = -1;

    static final byte[] FOR = ascii("for=");
    static final byte[] PROTO = ascii("proto=");
    static final byte[] HOST = ascii("host=");

    /** The longest address: an IPv6 one with an embedded IPv4 one. */
    static final int MAX_LITERAL = 45;

    private ForwardedHeaderParser() {}

    private static long range(int from, int to) {
        return (long) from << 32 | to;
    }

    static int from(long range) {
        return (int) (range >>> 32);
    }

    static int to(long range) {
        return (int) range;
    }

    /**
     * Returns the range of one element of the list that all lines of a header form, or {@link #NONE}. Elements are
     * counted from the right, starting at 1.
     */
    static long element(RequestHead request, int headerId, int fromRight) {
        return element(request, headerId, fromRight, Malformed.STOP);
    }

    /** As above, with the separators that {@code syntax} implies. */
    static long element(RequestHead request, int headerId, int fromRight, Malformed syntax) {
        if (request.find(headerId) < 0) {
            return NONE;
        }
        byte[] in = request.bytes();
        int left = fromRight;
        for (int i = request.headerCount() - 1; i >= 0; i--) {
            if (request.headerId(i) != headerId) {
                continue;
            }
            int from = request.valueStart(i);
            for (int end = request.valueEnd(i); end >= from; ) {
                int start = syntax == Malformed.STOP
                        ? startOfElement(in, from, end)
                        : startOfWord(in, from, end, syntax == Malformed.SPLIT);
                if ((start < end || syntax != Malformed.SPLIT) && --left == 0) {
                    return trimmed(in, start, end);
                }
                end = start - 1;
            }
        }
        return NONE;
    }

    /** Returns the index after the last unquoted comma before {@code end}, or {@code from} if there is none. */
    private static int startOfElement(byte[] in, int from, int end) {
        boolean quoted = false;
        int i = end;
        while (i > from && (quoted || in[i - 1] != ',')) {
            i--;
            quoted ^= in[i] == '"';
        }
        return i;
    }

    /** Like {@link #startOfElement}, but quotes have no meaning. */
    private static int startOfWord(byte[] in, int from, int end, boolean splitsAtSpaces) {
        int i = end;
        while (i > from && in[i - 1] != ',' && !(splitsAtSpaces && in[i - 1] == ' ')) {
            i--;
        }
        return i;
    }

    private static long trimmed(byte[] in, int from, int to) {
        int start = from;
        int end = to;
        while (start < end && isBlank(in[start])) {
            start++;
        }
        while (end > start && isBlank(in[end - 1])) {
            end--;
        }
        return range(start, end);
    }

    private static boolean isBlank(byte character) {
        return character == ' ' || character == '\t';
    }

    /** The value of {@code name=} in an element of Forwarded, without its quotes. */
    static long parameter(byte[] in, long element, byte[] name) {
        if (element == NONE) {
            return NONE;
        }
        int end = to(element);
        for (int at = from(element); at < end; ) {
            int past = at;
            boolean quoted = false;
            while (past < end && (quoted || in[past] != ';')) {
                quoted ^= in[past] == '"';
                past++;
            }
            long pair = trimmed(in, at, past);
            int value = from(pair) + name.length;
            if (value <= to(pair) && HeaderEdits.equalsIgnoreCase(name, in, from(pair), value)) {
                boolean inQuotes = to(pair) - value >= 2 && in[value] == '"' && in[to(pair) - 1] == '"';
                return inQuotes ? range(value + 1, to(pair) - 1) : range(value, to(pair));
            }
            at = past + 1;
        }
        return NONE;
    }

    /**
     * Returns the range of a node's IP literal, without brackets and port, or {@link #NONE} if its characters or its
     * length rule out an address.
     */
    static long literal(byte[] in, long node) {
        if (node == NONE) {
            return NONE;
        }
        int start = from(node);
        int end = to(node);
        int colon = -1;
        int colons = 0;
        for (int i = start; i < end; i++) {
            if (in[i] == ']' && in[start] == '[') {
                return checked(in, start + 1, i);
            }
            if (in[i] == ':') {
                colon = i;
                colons++;
            }
        }
        return checked(in, start, colons == 1 ? colon : end);
    }

    /**
     * Like {@link #literal}, with Caddy's syntax: brackets only before a port, IPv4 only as a dotted quad without
     * leading zeros, and a zone that is ignored.
     */
    static long strictLiteral(byte[] in, long node) {
        if (node == NONE || from(node) == to(node)) {
            return NONE;
        }
        int start = from(node);
        int end = to(node);
        if (in[start] == '[') {
            start++;
            end = indexOf(in, start, end, ']');
            if (end + 1 >= to(node) || in[end + 1] != ':') {
                return NONE;
            }
        } else {
            int colon = indexOf(in, start, end, ':');
            end = colon < end && indexOf(in, colon + 1, end, ':') == end ? colon : end;
        }
        end = indexOf(in, start, end, '%');
        long literal = checked(in, start, end);
        return literal != NONE && indexOf(in, start, end, ':') == end && ipv4(in, start, end) < 0 ? NONE : literal;
    }

    /** Returns {@code to} if the character is absent. */
    private static int indexOf(byte[] in, int from, int to, char wanted) {
        int at = from;
        while (at < to && in[at] != wanted) {
            at++;
        }
        return at;
    }

    private static long checked(byte[] in, int from, int to) {
        for (int i = from; i < to; i++) {
            if (in[i] != '.' && in[i] != ':' && Character.digit(in[i], 16) < 0) {
                return NONE;
            }
        }
        return from == to || to - from > MAX_LITERAL ? NONE : range(from, to);
    }

    /**
     * Parses a {@link #literal} into an address.
     *
     * @param ipv4 receives a dotted-quad IPv4 address, which avoids an allocation; otherwise unchanged
     * @return {@code ipv4}, a new array of 4 or 16 bytes, or null if the literal is invalid
     */
    static byte @Nullable [] address(byte[] in, long literal, byte[] ipv4) {
        long dottedQuad = ipv4(in, from(literal), to(literal));
        if (dottedQuad >= 0) {
            for (int i = 0; i < 4; i++) {
                ipv4[i] = (byte) (dottedQuad >>> (24 - 8 * i));
            }
            return ipv4;
        }
        try {
            return InetAddress.ofLiteral(new String(in, from(literal), to(literal) - from(literal), ISO_8859_1))
                    .getAddress();
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /** Parses a dotted quad without leading zeros into 32 bits. Returns -1 for any other form. */
    private static long ipv4(byte[] in, int from, int to) {
        long bits = 0;
        int dots = 0;
        int number = -1;
        for (int i = from; i < to; i++) {
            if (in[i] == '.') {
                bits = bits << 8 | number;
                dots++;
                number = -1;
            } else if (in[i] > '9' || number == 0) {
                return -1;
            } else {
                number = Math.max(number, 0) * 10 + in[i] - '0';
            }
            if (number > 255 || dots > 3 || bits < 0) {
                return -1;
            }
        }
        return dots == 3 && number >= 0 ? bits << 8 | number : -1;
    }
}
