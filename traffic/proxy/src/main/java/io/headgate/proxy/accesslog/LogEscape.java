package io.headgate.proxy.accesslog;

import static io.headgate.proxy.message.ByteSink.ascii;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.proxy.message.ByteSink;
import org.jspecify.annotations.Nullable;

/** The escaping of the values in a log template. No value can end its line, or the quotes around it. */
public enum LogEscape {
    /** As in nginx: {@code \xHH} for quotes, backslashes and all but printable ASCII; {@code -} for no value. */
    DEFAULT,
    /**
     * The inside of a JSON string; nothing for no value. Unlike in nginx, DEL, C1 controls and bytes that are not valid
     * UTF-8 are escaped too, so that the line is valid JSON and safe in a terminal.
     */
    JSON;

    private static final byte[] HEX = ascii("0123456789ABCDEF");
    private static final String NAMED = "\"\\\n\r\t\b\f";
    private static final String NAMES = "\"\\nrtbf";

    /** The bytes that both forms copy. */
    private static final boolean[] IS_PLAIN = new boolean[256];

    static {
        for (int c = ' '; c < 0x7f; c++) {
            IS_PLAIN[c] = c != '"' && c != '\\';
        }
    }

    void putMissing(ByteSink out) {
        if (this == DEFAULT) {
            out.put('-');
        }
    }

    /** Writes bytes that are given as Latin-1, and returns whether there is a value. */
    boolean put(ByteSink out, @Nullable String latin1) {
        if (latin1 != null) {
            put(out, latin1.getBytes(ISO_8859_1), 0, latin1.length());
        }
        return latin1 != null;
    }

    /** Writes at most {@link LogTemplate#MAX_VALUE_BYTES} of a value. */
    void put(ByteSink out, byte[] in, int from, int end) {
        int to = Math.min(end, from + LogTemplate.MAX_VALUE_BYTES);
        int run = from;
        int at = from;
        while (at < to) {
            if (IS_PLAIN[in[at] & 0xff]) {
                at++;
            } else {
                out.put(in, run, at);
                at = this == DEFAULT ? putHex(out, in, at) : putJson(out, in, at, to);
                run = at;
            }
        }
        out.put(in, run, to);
    }

    private static int putHex(ByteSink out, byte[] in, int at) {
        out.put('\\');
        out.put('x');
        putDigits(out, in[at]);
        return at + 1;
    }

    /** Writes the character at {@code at}, and returns the index after it. */
    private static int putJson(ByteSink out, byte[] in, int at, int to) {
        int length = utf8Length(in, at, to);
        boolean isC1 = length == 2 && in[at] == (byte) 0xC2 && (in[at + 1] & 0xff) < 0xA0;
        if (length > 0 && !isC1) {
            out.put(in, at, at + length);
            return at + length;
        }
        int last = isC1 ? at + 1 : at;
        int named = NAMED.indexOf(in[last] & 0xff);
        out.put('\\');
        if (named >= 0) {
            out.put(NAMES.charAt(named));
        } else {
            out.put('u');
            out.put('0');
            out.put('0');
            putDigits(out, in[last]);
        }
        return last + 1;
    }

    private static void putDigits(ByteSink out, byte value) {
        out.put((char) HEX[(value >> 4) & 15]);
        out.put((char) HEX[value & 15]);
    }

    /** Returns the length of the valid multi-byte sequence at {@code at} (RFC 3629, section 4), or 0. */
    private static int utf8Length(byte[] in, int at, int to) {
        int first = in[at] & 0xff;
        int length = first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
        if (first < 0xC2 || first > 0xF4 || at + length > to) {
            return 0;
        }
        int min = first == 0xE0 ? 0xA0 : first == 0xF0 ? 0x90 : 0x80;
        int max = first == 0xED ? 0x9F : first == 0xF4 ? 0x8F : 0xBF;
        for (int i = 1; i < length; i++) {
            int next = in[at + i] & 0xff;
            if (next < min || next > max) {
                return 0;
            }
            min = 0x80;
            max = 0xBF;
        }
        return length;
    }
}
