package io.headgate.dns.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The text fields of one zone file entry or of one record's data, without surrounding quotes and blanks, and with
 * escapes as written. They share one array, which the next entry reuses. Confined to one thread.
 */
public final class EntryFields {
    /** Data have at most 65,535 octets, each written with at most four characters; there are blanks between them. */
    static final int MAX_OCTETS = 1 << 20;

    private byte[] text;
    private int length;
    private int count;
    private int[] starts = new int[8];
    private int[] lines = new int[8];
    private int[] columns = new int[8];
    private boolean[] quoted = new boolean[8];

    /** Whether the entry's line began with a blank, and so its owner is the one before. */
    private boolean indented;

    public EntryFields(int capacity) {
        text = new byte[Math.max(capacity, 16)];
    }

    public void clear() {
        length = 0;
        count = 0;
        indented = false;
    }

    void setIndented() {
        indented = true;
    }

    public boolean isIndented() {
        return indented;
    }

    /** The next octets are those of another field, which is written at this place. */
    public void begin(int line, int column, boolean isQuoted) {
        if (count == starts.length) {
            int more = 2 * count;
            starts = Arrays.copyOf(starts, more);
            lines = Arrays.copyOf(lines, more);
            columns = Arrays.copyOf(columns, more);
            quoted = Arrays.copyOf(quoted, more);
        }
        starts[count] = length;
        lines[count] = line;
        columns[count] = column;
        quoted[count] = isQuoted;
        count++;
    }

    /**
     * Appends an octet to the current field.
     *
     * @throws IllegalArgumentException if the entry becomes longer than any
     */
    public void append(int octet) {
        if (length == text.length) {
            if (length >= MAX_OCTETS) {
                throw new IllegalArgumentException("entry is longer than " + MAX_OCTETS
                        + " octets. Check that this is a zone file and that all parentheses are closed.");
            }
            text = Arrays.copyOf(text, 2 * length);
        }
        text[length++] = (byte) octet;
    }

    /** Appends fields {@code from..to - 1} to others. */
    public void copy(int from, int to, EntryFields others) {
        for (int field = from; field < to; field++) {
            others.begin(lines[field], columns[field], quoted[field]);
            for (int i = starts[field]; i < end(field); i++) {
                others.append(text[i]);
            }
        }
    }

    public int count() {
        return count;
    }

    public byte[] text() {
        return text;
    }

    public int start(int field) {
        return starts[field];
    }

    public int end(int field) {
        return field + 1 < count ? starts[field + 1] : length;
    }

    public int octets(int field) {
        return end(field) - starts[field];
    }

    public boolean isQuoted(int field) {
        return quoted[field];
    }

    public int line(int field) {
        return lines[field];
    }

    public int column(int field) {
        return columns[field];
    }

    /** Whether a field is this word, in any case, and not in quotes. */
    public boolean is(int field, String word) {
        if (octets(field) != word.length() || quoted[field]) {
            return false;
        }
        for (int i = 0; i < word.length(); i++) {
            if (AsciiCase.lowerCase(text[starts[field] + i]) != AsciiCase.lowerCase((byte) word.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    /** A field as people read it. */
    public String string(int field) {
        return string(text, starts[field], end(field));
    }

    public static String string(byte[] text, int from, int to) {
        return new String(text, from, to - from, StandardCharsets.UTF_8);
    }
}
