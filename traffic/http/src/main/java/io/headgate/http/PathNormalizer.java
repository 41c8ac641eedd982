package io.headgate.http;

/**
 * Defines the canonical form in which request paths are compared: every byte that may appear unescaped does, other
 * escapes use upper-case digits, and there are no empty, "." or ".." segments (RFC 3986, sections 5.2.4 and 6.2.2).
 * Beyond the RFC, it merges slashes, and treats {@code %40} as '@' as all backends do. {@link RequestPath} converts
 * paths to this form. Stateless.
 */
public final class PathNormalizer {
    /** Told by {@link #signs}: the path is refused. */
    static final int INVALID = -1;
    /** A slash or backslash is encoded: some endpoints take it for a slash. */
    static final int SLASHES = 1;
    /** A segment has parameters, {@code ;a=b}: some endpoints drop them. */
    static final int PARAMETERS = 2;
    /** Something has another spelling: an escape, or an empty segment. */
    static final int SPELLING = 4;
    /** There is a "." or ".." segment. */
    static final int DOTS = 8;
    /** There is one for those who take an encoded slash for a slash. */
    static final int HIDDEN_DOTS = 16;
    /** Something is encoded that can stand for itself, though it is reserved: routes may name it in either way. */
    static final int ESCAPES = 32;

    private static final int WITH_PARAMETERS = 3;
    /** Octets that say nothing about a path but their own name. */
    private static final boolean[] ORDINARY = ordinary();

    private PathNormalizer() {}

    private static boolean[] ordinary() {
        var table = new boolean[256];
        for (int i = 0; i < table.length; i++) {
            table[i] = HttpChars.isTarget((byte) i) && "/%;\\".indexOf(i) < 0;
        }
        return table;
    }

    /**
     * Whether {@code octets[from..to)} is a spelling in which routes may name a path: reserved octets may be encoded.
     */
    public static boolean isNormal(byte[] octets, int from, int to) {
        int signs = signs(octets, from, to);
        return signs != INVALID && (signs & (SPELLING | DOTS)) == 0;
    }

    /**
     * All that makes {@code octets[from..to)} more than a plain path, as a set of bits; 0 for nearly every request.
     *
     * <p>{@link #INVALID} for octets outside of {@code 0x21..0x7E}, '?', '#', a raw '\' (some endpoints read it as
     * '/'), a '%' without two hexadecimal digits, {@code %00}, a path that does not start with '/', and a dot segment
     * with parameters ({@code /..;x/}, which servlet containers resolve and others do not).
     */
    static int signs(byte[] octets, int from, int to) {
        if (from == to || octets[from] != '/') {
            return INVALID;
        }
        int signs = 0;
        int segment = from + 1;
        int part = segment;
        for (int i = segment; i < to; i++) {
            byte octet = octets[i];
            if (ORDINARY[octet & 0xFF]) {
                continue;
            }
            if (octet == '/') {
                signs |= signsOfDots(octets, part, i, part == segment) | (i == segment ? SPELLING : 0);
                segment = i + 1;
                part = segment;
            } else if (octet == ';') {
                signs |= PARAMETERS;
            } else {
                int value = octet == '%' ? escaped(octets, i, to) : 0;
                if (value <= 0) {
                    return INVALID;
                }
                signs |= isNormalEscape(octets, i, value) ? 0 : SPELLING;
                signs |= ORDINARY[value] && !HttpChars.isUnreserved((byte) value) ? ESCAPES : 0;
                if (value == '/' || value == '\\') {
                    signs |= SLASHES | signsOfDots(octets, part, i, /* wholeSegment= */ false);
                    part = i + 3;
                }
                i += 2;
            }
        }
        return signs | signsOfDots(octets, part, to, part == segment);
    }

    /** {@link #INVALID} has every bit, and so outlives what is added to it. */
    private static int signsOfDots(byte[] octets, int from, int to, boolean wholeSegment) {
        int dots = dots(octets, from, to);
        if (dots == 0) {
            return 0;
        }
        if (dots == WITH_PARAMETERS) {
            return INVALID;
        }
        return wholeSegment ? DOTS : HIDDEN_DOTS;
    }

    private static boolean isNormalEscape(byte[] octets, int at, int value) {
        return !HttpChars.isUnreserved((byte) value)
                && octets[at + 1] == digit(value >>> 4)
                && octets[at + 2] == digit(value & 0xF);
    }

    /** Whether an octet says nothing about a path but its own name, and so is the same encoded. */
    static boolean isOrdinary(int octet) {
        return ORDINARY[octet];
    }

    /** 1 for ".", 2 for "..", {@link #WITH_PARAMETERS} for either followed by ';', else 0; a dot may be encoded. */
    static int dots(byte[] octets, int from, int to) {
        int first = dot(octets, from, to);
        if (first == 0) {
            return 0;
        }
        int second = dot(octets, from + first, to);
        int past = from + first + second;
        if (past == to) {
            return second == 0 ? 1 : 2;
        }
        return octets[past] == ';' ? WITH_PARAMETERS : 0;
    }

    /** How many octets the dot at {@code at} has, 0 if there is none. */
    private static int dot(byte[] octets, int at, int to) {
        if (at == to) {
            return 0;
        }
        if (octets[at] == '.') {
            return 1;
        }
        return octets[at] == '%' && escaped(octets, at, to) == '.' ? 3 : 0;
    }

    /** The value of the escape at {@code at}, or -1. */
    static int escaped(byte[] octets, int at, int to) {
        if (to - at < 3) {
            return -1;
        }
        int high = HttpChars.hexValue(octets[at + 1]);
        int low = HttpChars.hexValue(octets[at + 2]);
        return high < 0 || low < 0 ? -1 : (high << 4) | low;
    }

    static byte digit(int value) {
        return (byte) (value < 10 ? '0' + value : 'A' + value - 10);
    }
}
