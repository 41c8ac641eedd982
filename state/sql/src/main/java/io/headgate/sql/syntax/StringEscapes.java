package io.headgate.sql.syntax;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.List;

/** Decodes the escapes in the body of an {@code E''} or {@code U&''} constant. Confined to one thread. */
final class StringEscapes {
    private final String body;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private int at;

    private StringEscapes(String body) {
        this.body = body;
    }

    /** Decodes parts that continue each other across lines. An escape ends with its part; a character need not. */
    static String backslash(List<String> parts) {
        var all = new ByteArrayOutputStream();
        for (String part : parts) {
            var decoder = new StringEscapes(part);
            decoder.decodeBackslashes();
            all.writeBytes(decoder.bytes.toByteArray());
        }
        try {
            String text = UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(all.toByteArray()))
                    .toString();
            if (text.indexOf('\0') >= 0) {
                throw invalidBytes();
            }
            return text;
        } catch (CharacterCodingException _) {
            throw invalidBytes();
        }
    }

    static String unicode(String body, char escape) {
        return new StringEscapes(body).decodeUnicode(escape);
    }

    private void decodeBackslashes() {
        while (at < body.length()) {
            char c = body.charAt(at);
            if (c == '\\') {
                backslashEscape();
            } else {
                copyCharacter();
                at += c == '\'' ? 1 : 0;
            }
        }
    }

    private void backslashEscape() {
        char c = body.charAt(++at);
        int control = "bfnrt".indexOf(c);
        if (control >= 0) {
            bytes.write("\b\f\n\r\t".charAt(control));
            at++;
        } else if (digitAt(at, 8) >= 0) {
            bytes.write((int) digits(3, 8));
        } else if (c == 'x' && digitAt(at + 1, 16) >= 0) {
            at++;
            bytes.write((int) digits(2, 16));
        } else if (c == 'u' || c == 'U') {
            long unit = backslashUnit();
            if (isHighSurrogate(unit) && (body.startsWith("\\u", at) || body.startsWith("\\U", at))) {
                at++;
                unit = pair(unit, backslashUnit());
            }
            write(unit);
        } else {
            copyCharacter();
        }
    }

    private long backslashUnit() {
        return hex(body.charAt(at++) == 'u' ? 4 : 8, SqlState.INVALID_ESCAPE_SEQUENCE);
    }

    private String decodeUnicode(char escape) {
        while (at < body.length()) {
            if (body.charAt(at) != escape) {
                copyCharacter();
            } else if (++at < body.length() && body.charAt(at) == escape) {
                copyCharacter();
            } else {
                long unit = unicodeUnit();
                if (isHighSurrogate(unit) && at < body.length() && body.charAt(at) == escape) {
                    at++;
                    unit = pair(unit, unicodeUnit());
                }
                write(unit);
            }
        }
        return bytes.toString(UTF_8);
    }

    private long unicodeUnit() {
        boolean wide = body.startsWith("+", at);
        at += wide ? 1 : 0;
        return hex(wide ? 6 : 4, SqlState.SYNTAX_ERROR);
    }

    private long hex(int count, SqlState state) {
        int start = at;
        long value = digits(count, 16);
        if (at - start < count) {
            throw new SqlException(state, "invalid Unicode escape");
        }
        return value;
    }

    private long digits(int maxCount, int radix) {
        long value = 0;
        for (int i = 0; i < maxCount && digitAt(at, radix) >= 0; i++) {
            value = value * radix + digitAt(at++, radix);
        }
        return value;
    }

    private int digitAt(int offset, int radix) {
        return offset < body.length() && body.charAt(offset) < 0x80 ? Character.digit(body.charAt(offset), radix) : -1;
    }

    private void copyCharacter() {
        int c = body.codePointAt(at);
        at += Character.charCount(c);
        write(c);
    }

    private void write(long codePoint) {
        if (codePoint <= 0 || codePoint > Character.MAX_CODE_POINT) {
            throw new SqlException(SqlState.SYNTAX_ERROR, "invalid Unicode escape value");
        }
        if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
            throw invalidPair();
        }
        bytes.writeBytes(Character.toString((int) codePoint).getBytes(UTF_8));
    }

    private static boolean isHighSurrogate(long unit) {
        return unit >= Character.MIN_HIGH_SURROGATE && unit <= Character.MAX_HIGH_SURROGATE;
    }

    private static long pair(long high, long low) {
        if (low < Character.MIN_LOW_SURROGATE || low > Character.MAX_LOW_SURROGATE) {
            throw invalidPair();
        }
        return Character.toCodePoint((char) high, (char) low);
    }

    private static SqlException invalidPair() {
        return new SqlException(SqlState.SYNTAX_ERROR, "invalid Unicode surrogate pair");
    }

    private static SqlException invalidBytes() {
        return new SqlException(SqlState.CHARACTER_NOT_IN_REPERTOIRE, "invalid byte sequence for encoding \"UTF8\"");
    }
}
