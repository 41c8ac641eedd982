package io.headgate.sql.session.copy;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.text.Utf8Text;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Splits a line of the text or CSV format into fields, and removes their escapes and quotes. */
final class FieldSplitter {
    private final CopyOptions options;
    private final int columnCount;
    private final byte[] nullBytes;
    private final InputBuffer field = new InputBuffer();
    private final List<@Nullable String> fields = new ArrayList<>();
    private byte[] line = new byte[0];
    private int length;
    private int offset;

    FieldSplitter(CopyOptions options, int columnCount) {
        this.options = options;
        this.columnCount = columnCount;
        nullBytes = options.nullText().getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns the fields, in a list that is valid until the next call.
     *
     * @param appliesForce whether {@code FORCE_NULL} and {@code FORCE_NOT_NULL} apply
     */
    List<@Nullable String> split(byte[] bytes, int byteCount, boolean appliesForce) {
        line = bytes;
        length = byteCount;
        fields.clear();
        for (offset = 0; offset <= length; offset++) {
            int column = fields.size();
            if (column == columnCount) {
                throw malformed("extra data after last expected column");
            }
            int start = offset;
            field.clear();
            if (options.format() == CopyOptions.Format.CSV) {
                readCsvField();
            } else {
                readTextField();
            }
            if (Arrays.equals(line, start, offset, nullBytes, 0, nullBytes.length)) {
                fields.add(appliesForce && options.forceNotNull().get(column) ? options.nullText() : null);
            } else {
                String text = Utf8Text.decode(ByteBuffer.wrap(field.bytes(), 0, field.size()));
                boolean isNull = appliesForce && options.forceNull().get(column) && text.equals(options.nullText());
                fields.add(isNull ? null : text);
            }
        }
        return fields;
    }

    private void readTextField() {
        while (offset < length && line[offset] != options.delimiter()) {
            byte next = line[offset++];
            if (next != '\\') {
                field.add(next);
            } else if (offset < length) {
                field.add((byte) readEscape());
            }
        }
    }

    private int readEscape() {
        if (digit(8) >= 0) {
            return readNumber(8, 3);
        }
        byte letter = line[offset++];
        return switch (letter) {
            case 'x' -> digit(16) >= 0 ? readNumber(16, 2) : letter;
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'v' -> 0x0b;
            default -> letter;
        };
    }

    private int readNumber(int radix, int maxDigits) {
        int value = 0;
        for (int i = 0; i < maxDigits && digit(radix) >= 0; i++) {
            value = value * radix + digit(radix);
            offset++;
        }
        return value;
    }

    private int digit(int radix) {
        return offset < length && line[offset] > 0 ? Character.digit(line[offset], radix) : -1;
    }

    private void readCsvField() {
        while (offset < length && line[offset] != options.delimiter()) {
            byte next = line[offset++];
            if (next == options.quote()) {
                readQuoted();
            } else {
                field.add(next);
            }
        }
    }

    private void readQuoted() {
        while (offset < length) {
            byte next = line[offset++];
            boolean isEscape = next == options.escape()
                    && offset < length
                    && (line[offset] == options.escape() || line[offset] == options.quote());
            if (isEscape) {
                field.add(line[offset++]);
            } else if (next == options.quote()) {
                return;
            } else {
                field.add(next);
            }
        }
        throw malformed("unterminated CSV quoted field");
    }

    static SqlException malformed(String message) {
        return new SqlException(SqlState.BAD_COPY_FILE_FORMAT, message);
    }
}
