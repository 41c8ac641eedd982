package io.headgate.sql.session.copy;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueContext;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Encodes the rows of one {@code COPY TO}. Confined to the session's thread. */
public final class CopyEncoder {
    /** The start of the binary format. */
    static final byte[] SIGNATURE = {'P', 'G', 'C', 'O', 'P', 'Y', '\n', (byte) 0xff, '\r', '\n', 0};

    private static final String CONTROL_CHARACTERS = "\b\f\n\r\t\u000b\\";
    private static final String ESCAPE_LETTERS = "bfnrtv\\";

    private final CopyOptions options;
    private final List<DataType.Field> columns;
    private final ValueContext context;
    private final StringBuilder line = new StringBuilder();

    public CopyEncoder(CopyOptions options, List<DataType.Field> columns, ValueContext context) {
        this.options = options;
        this.columns = columns;
        this.context = context;
    }

    /** Returns the bytes before the first row; null if there are none. */
    public byte @Nullable [] header() {
        if (options.isBinary()) {
            // No flags and no header extension.
            return Arrays.copyOf(SIGNATURE, SIGNATURE.length + 2 * Integer.BYTES);
        }
        if (options.header() == CopyOptions.Header.NONE) {
            return null;
        }
        for (int i = 0; i < columns.size(); i++) {
            append(i, columns.get(i).name(), /* isQuoteForced= */ false);
        }
        return endLine();
    }

    /** Returns the bytes after the last row; null if there are none. */
    public byte @Nullable [] trailer() {
        return options.isBinary() ? new byte[] {-1, -1} : null;
    }

    public byte[] row(IntFunction<@Nullable Object> values) {
        if (options.isBinary()) {
            return binaryRow(values);
        }
        for (int i = 0; i < columns.size(); i++) {
            Object value = values.apply(i);
            String text = value == null ? null : columns.get(i).type().codec().format(value, context);
            append(i, text, options.forceQuote().get(i));
        }
        return endLine();
    }

    private byte[] binaryRow(IntFunction<@Nullable Object> values) {
        byte[] @Nullable [] fields = new byte[columns.size()][];
        int size = Short.BYTES;
        for (int i = 0; i < fields.length; i++) {
            Object value = values.apply(i);
            size += Integer.BYTES;
            if (value != null) {
                byte[] field = columns.get(i).type().codec().send(value, context);
                fields[i] = field;
                size += field.length;
                checkSize(size);
            }
        }
        ByteBuffer row = ByteBuffer.allocate(size).putShort((short) fields.length);
        for (byte[] field : fields) {
            if (field == null) {
                row.putInt(-1);
            } else {
                row.putInt(field.length).put(field);
            }
        }
        return row.array();
    }

    private void append(int column, @Nullable String text, boolean isQuoteForced) {
        if (column > 0) {
            line.append(options.delimiter());
        }
        if (text == null) {
            line.append(options.nullText());
        } else if (options.format() == CopyOptions.Format.TEXT) {
            appendEscaped(text);
        } else if (isQuoteForced || needsQuotes(text)) {
            appendQuoted(text);
        } else {
            line.append(text);
        }
        checkSize(line.length());
    }

    private static void checkSize(int size) {
        if (size > SqlLimits.MAX_RESULT_ROW_BYTES) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "row is too large (expected: at most " + SqlLimits.MAX_RESULT_ROW_BYTES + " bytes)");
        }
    }

    private void appendEscaped(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int control = c < ' ' || c == '\\' ? CONTROL_CHARACTERS.indexOf(c) : -1;
            if (control >= 0) {
                line.append('\\').append(ESCAPE_LETTERS.charAt(control));
            } else if (c == options.delimiter()) {
                line.append('\\').append(c);
            } else {
                line.append(c);
            }
        }
    }

    private boolean needsQuotes(String text) {
        return text.equals(options.nullText())
                || (columns.size() == 1 && text.equals("\\."))
                || text.indexOf(options.delimiter()) >= 0
                || text.indexOf(options.quote()) >= 0
                || text.indexOf('\n') >= 0
                || text.indexOf('\r') >= 0;
    }

    private void appendQuoted(String text) {
        line.append(options.quote());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == options.quote() || c == options.escape()) {
                line.append(options.escape());
            }
            line.append(c);
        }
        line.append(options.quote());
    }

    private byte[] endLine() {
        byte[] bytes = line.append('\n').toString().getBytes(StandardCharsets.UTF_8);
        line.setLength(0);
        return bytes;
    }
}
