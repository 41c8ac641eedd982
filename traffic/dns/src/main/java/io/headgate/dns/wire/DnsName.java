package io.headgate.dns.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An absolute domain name of at most 255 octets, in labels of at most 63 (RFC 1035, section 3.1). It preserves the case
 * it was written in; comparison ignores the case of ASCII letters (RFC 4343). Immutable.
 *
 * <p>The order is the canonical one of RFC 4034, section 6.1: by labels from the right, so that a name comes right
 * before all that is below it.
 */
public final class DnsName implements Comparable<DnsName> {
    /** The root. */
    public static final DnsName ROOT = new DnsName(new byte[] {0});

    public static final int MAX_OCTETS = 255;
    public static final int MAX_LABEL_OCTETS = 63;

    private final byte[] wire;
    /** Computed when first asked for; 0 if it never was, or if it is 0. A race computes it twice. */
    private int hash;

    private DnsName(byte[] wire) {
        this.wire = wire;
    }

    /**
     * Reads a name as it stands in zone files: labels between dots, {@code \DDD} and {@code \X} for other octets, and a
     * last dot that may be missing. {@code .} is the root.
     *
     * @throws IllegalArgumentException if it is none
     */
    public static DnsName parse(String text) {
        return read(text, ROOT);
    }

    private static DnsName read(String text, DnsName origin) {
        byte[] octets = text.getBytes(StandardCharsets.UTF_8);
        var sink = new WireBuffer(octets.length + 1 + origin.length());
        append(octets, 0, octets.length, origin, sink);
        return new DnsName(sink.toByteArray());
    }

    /**
     * Reads a name of a zone file: {@code @} is the origin, and a name without a last dot is below it.
     *
     * @throws IllegalArgumentException if it is none
     */
    public static DnsName parse(String text, DnsName origin) {
        return text.equals("@") ? origin : read(text, origin);
    }

    /**
     * Appends the name that is written in {@code text[from..to)}, below {@code origin} if it has no last dot.
     *
     * @throws IllegalArgumentException if it is none; then something has been appended
     */
    public static void append(byte[] text, int from, int to, DnsName origin, WireBuffer sink) {
        int begin = sink.length();
        if (to - from == 1 && text[from] == '.') {
            sink.bytes(ROOT.wire);
            return;
        }
        int lengthAt = begin;
        sink.u8(0);
        for (int at = from; at < to; at++) {
            byte c = text[at];
            if (c == '.') {
                endLabel(text, from, to, lengthAt, sink);
                lengthAt = sink.length();
                sink.u8(0);
            } else if (c == '\\') {
                int length = isDecimal(text, at + 1, to) ? 3 : 1;
                sink.u8(escaped(text, from, to, at + 1, length));
                at += length;
            } else if (c > 0x20 && c < 0x7F) {
                sink.u8(c);
            } else {
                throw wrong(
                        EntryFields.string(text, from, to),
                        "printable ASCII, \\DDD for other octets, and the xn-- form for internationalised" + " names");
            }
        }
        boolean isWhole = lengthAt > begin && sink.length() == lengthAt + 1;
        if (!isWhole) {
            endLabel(text, from, to, lengthAt, sink);
            sink.bytes(origin.wire);
        }
        if (sink.length() - begin > MAX_OCTETS) {
            throw tooLong(EntryFields.string(text, from, to));
        }
    }

    private static void endLabel(byte[] text, int from, int to, int lengthAt, WireBuffer sink) {
        int octets = sink.length() - lengthAt - 1;
        if (octets < 1 || octets > MAX_LABEL_OCTETS) {
            throw wrong(EntryFields.string(text, from, to), "labels of 1.." + MAX_LABEL_OCTETS + " octets");
        }
        sink.setU8(lengthAt, octets);
    }

    /**
     * This name below another one: {@code www} under {@code example.com.} is {@code www.example.com.}
     *
     * @throws IllegalArgumentException if it is too long
     */
    public DnsName under(DnsName origin) {
        int labels = wire.length - 1;
        if (labels + origin.wire.length > MAX_OCTETS) {
            throw tooLong(this + origin.toString());
        }
        byte[] joined = Arrays.copyOf(wire, labels + origin.wire.length);
        System.arraycopy(origin.wire, 0, joined, labels, origin.wire.length);
        return new DnsName(joined);
    }

    /** Whether {@code text} has three digits at {@code at}. */
    static boolean isDecimal(byte[] text, int at, int to) {
        if (at + 3 > to) {
            return false;
        }
        for (int i = at; i < at + 3; i++) {
            if (text[i] < '0' || text[i] > '9') {
                return false;
            }
        }
        return true;
    }

    private static int escaped(byte[] text, int from, int to, int at, int length) {
        if (at < to) {
            byte c = text[at];
            int value = length == 3 ? (c - '0') * 100 + (text[at + 1] - '0') * 10 + text[at + 2] - '0' : c;
            boolean isDigit = c >= '0' && c <= '9';
            if (length == 3 ? value < 256 : !isDigit && c >= 0x20 && c < 0x7F) {
                return value;
            }
        }
        throw wrong(EntryFields.string(text, from, to), "\\DDD up to \\255, or \\ before a non-digit");
    }

    private static IllegalArgumentException tooLong(String text) {
        return wrong(text, "1.." + (MAX_OCTETS - 2) + " octets");
    }

    private static IllegalArgumentException wrong(String text, String expected) {
        return new IllegalArgumentException("name: " + text + " (expected: " + expected + ")");
    }

    /**
     * Reads an uncompressed name from the start of {@code message[from..to)}, in lower case.
     *
     * @return null if the octets are not a valid name
     */
    public static @Nullable DnsName decode(byte[] message, int from, int to) {
        var name = new LookupName();
        int end = name.read(message, from, to);
        return end < 0 ? null : ofWire(name.octets, 0, end - from);
    }

    /** A name that is known to be one, with the root's empty label at its end. */
    public static DnsName ofWire(byte[] wire, int from, int to) {
        return new DnsName(Arrays.copyOfRange(wire, from, to));
    }

    /** Octets in a message, without compression: {@code 1..255}. */
    public int length() {
        return wire.length;
    }

    /** Labels, the root's not counted: {@code 0..127}. */
    public int labelCount() {
        int count = 0;
        for (int at = 0; wire[at] != 0; at += 1 + wire[at]) {
            count++;
        }
        return count;
    }

    /** Whether this is the root. */
    public boolean isRoot() {
        return wire.length == 1;
    }

    /** Whether its first label is {@code *}. */
    public boolean isWildcard() {
        return wire.length > 2 && wire[0] == 1 && wire[1] == '*';
    }

    /**
     * The name without its first label.
     *
     * @throws IllegalStateException if this is the root
     */
    public DnsName parent() {
        if (isRoot()) {
            throw new IllegalStateException("the root has no parent");
        }
        return new DnsName(Arrays.copyOfRange(wire, 1 + wire[0], wire.length));
    }

    /** Whether this is {@code ancestor} or below it. */
    public boolean isWithin(DnsName ancestor) {
        return ancestor.holds(wire, 0, wire.length);
    }

    /** Whether the name in {@code name[from..to)} is this one or below it. */
    public boolean holds(byte[] name, int from, int to) {
        int end = to - wire.length;
        if (end < from || !AsciiCase.equalsIgnoreCase(name, end, wire, 0, wire.length)) {
            return false;
        }
        int at = from;
        while (at < end) {
            at += 1 + name[at];
        }
        return at == end;
    }

    /** The octets as they stand in a message without compression; a copy. */
    public byte[] toWire() {
        return wire.clone();
    }

    public byte[] toLowerCaseWire() {
        var lower = new byte[wire.length];
        for (int i = 0; i < lower.length; i++) {
            lower[i] = AsciiCase.lowerCase(wire[i]);
        }
        return lower;
    }

    public void appendTo(WireBuffer sink) {
        sink.bytes(wire);
    }

    /** Appends the labels that stand before the last {@code suffixOctets} octets. */
    void appendTo(WireBuffer sink, int suffixOctets) {
        sink.bytes(wire, 0, wire.length - suffixOctets);
    }

    @Override
    public int compareTo(DnsName other) {
        int[] mine = labelStarts();
        int[] theirs = other.labelStarts();
        for (int i = 1; i <= Math.min(mine.length, theirs.length); i++) {
            int from = mine[mine.length - i];
            int otherFrom = theirs[theirs.length - i];
            int order = compareLabels(from, other, otherFrom);
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(mine.length, theirs.length);
    }

    private int compareLabels(int from, DnsName other, int otherFrom) {
        int length = wire[from];
        int otherLength = other.wire[otherFrom];
        for (int i = 1; i <= Math.min(length, otherLength); i++) {
            int order = Byte.compareUnsigned(
                    AsciiCase.lowerCase(wire[from + i]), AsciiCase.lowerCase(other.wire[otherFrom + i]));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(length, otherLength);
    }

    private int[] labelStarts() {
        var starts = new int[labelCount()];
        for (int i = 0, at = 0; i < starts.length; i++) {
            starts[i] = at;
            at += 1 + wire[at];
        }
        return starts;
    }

    // Length octets are below 'A', so that octets may be compared without looking where labels begin.

    @Override
    public boolean equals(Object other) {
        return other instanceof DnsName name
                && wire.length == name.wire.length
                && AsciiCase.equalsIgnoreCase(wire, 0, name.wire, 0, wire.length);
    }

    @Override
    public int hashCode() {
        int known = hash;
        if (known == 0) {
            known = DnsNameHash.spread(DnsNameHash.of(wire));
            hash = known;
        }
        return known;
    }

    /** As it stands in a zone file, with the last dot; {@link #parse} reads it back. */
    @Override
    public String toString() {
        if (isRoot()) {
            return ".";
        }
        var text = new StringBuilder(wire.length);
        for (int at = 0; wire[at] != 0; at += 1 + wire[at]) {
            for (int i = at + 1; i <= at + wire[at]; i++) {
                appendOctet(text, wire[i] & 0xFF);
            }
            text.append('.');
        }
        return text.toString();
    }

    /** As configurations have it: without the last dot, but for the root. */
    public String withoutDot() {
        String text = toString();
        return isRoot() ? text : text.substring(0, text.length() - 1);
    }

    private static void appendOctet(StringBuilder text, int octet) {
        if (octet <= 0x20 || octet >= 0x7F) {
            text.append('\\').append((char) ('0' + octet / 100));
            text.append((char) ('0' + octet / 10 % 10)).append((char) ('0' + octet % 10));
            return;
        }
        if (".\\\"();@$".indexOf(octet) >= 0) {
            text.append('\\');
        }
        text.append((char) octet);
    }
}
