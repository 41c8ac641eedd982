package io.headgate.sql.function.text;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.io.ByteArrayOutputStream;
import java.util.Base64;

/** Base64 as PostgreSQL writes and reads it: with a newline after each full line, and with mandatory padding. */
final class Base64Lines {
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    private static final int LINE_CHARACTERS = 76;
    private static final int LINE_BYTES = 57;

    private Base64Lines() {}

    static String encode(byte[] bytes) {
        String text = Base64.getMimeEncoder(LINE_CHARACTERS, new byte[] {'\n'}).encodeToString(bytes);
        return bytes.length > 0 && bytes.length % LINE_BYTES == 0 ? text + "\n" : text;
    }

    /** Unlike the JDK's decoders, accepts groups after a padded one, and takes as many bytes from them as from that. */
    static byte[] decode(String text) {
        var bytes = new ByteArrayOutputStream();
        int groupBytes = 3;
        int digits = 0;
        int group = 0;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (" \t\n\r".indexOf(next) >= 0) {
                continue;
            }
            if (next == '=' && groupBytes == 3) {
                groupBytes = digits - 1;
            }
            int digit = next == '=' ? 0 : ALPHABET.indexOf(next);
            if (digit < 0 || groupBytes < 1) {
                throw invalid("invalid symbol \"" + Character.toString(text.codePointAt(i)) + "\" in base64 sequence");
            }
            group = group << 6 | digit;
            digits = (digits + 1) % 4;
            for (int taken = 0; digits == 0 && taken < groupBytes; taken++) {
                bytes.write(group >> (Byte.SIZE * (2 - taken)));
            }
        }
        if (digits != 0) {
            throw invalid("invalid base64 end sequence");
        }
        return bytes.toByteArray();
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
