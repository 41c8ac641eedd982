package io.headgate.pgwire;

import io.headgate.sql.CopyFormat;
import io.headgate.sql.CopyIn;
import io.headgate.sql.SqlRefused;
import io.headgate.sql.SqlState;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses the input of {@code COPY ... FROM STDIN}, fed in chunks of any size, into rows. Confined to one copy. */
final class CopyReader {
    /** Ends the data when it is alone on a line. */
    static final String END = "\\.";

    private final CopyFormat format;
    private final CopyIn rows;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    private long lines;
    private boolean hasEnded;
    /** Whether the next byte is meant as it is. */
    private boolean isEscaped;

    private boolean isQuoted;

    CopyReader(CopyFormat format, CopyIn rows) {
        this.format = format;
        this.rows = rows;
    }

    /** @throws SqlRefused naming the line that is wrong */
    void feed(ByteBuffer data) {
        while (data.hasRemaining() && !hasEnded) {
            byte next = data.get();
            if (next == '\n' && !isQuoted && !isEscaped) {
                endLine();
                continue;
            }
            if (line.size() == PgMessageReader.MAX_MESSAGE_BYTES) {
                throw wrong(SqlState.PROGRAM_LIMIT, "longer than " + PgMessageReader.MAX_MESSAGE_BYTES + " bytes");
            }
            line.write(next);
            if (isEscaped) {
                isEscaped = false;
            } else if (format.isCsv()) {
                // An escape that is the quote itself turns the quotes off and on again.
                isEscaped = isQuoted && next == format.escape() && format.escape() != format.quote();
                isQuoted ^= next == format.quote();
            } else {
                isEscaped = next == '\\';
            }
        }
    }

    /** The last line may have no end. */
    void end() {
        if (isQuoted) {
            lines++;
            throw wrong(SqlState.INVALID_TEXT, "unterminated CSV quoted field");
        }
        if (line.size() > 0 && !hasEnded) {
            endLine();
        }
    }

    private void endLine() {
        lines++;
        String text;
        try {
            text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(line.toByteArray()))
                    .toString();
        } catch (CharacterCodingException _) {
            throw wrong(SqlState.INVALID_TEXT, "the text is not valid UTF-8");
        }
        line.reset();
        isEscaped = false;
        if (text.endsWith("\r")) {
            text = text.substring(0, text.length() - 1);
        }
        if (text.equals(END)) {
            hasEnded = true;
        } else if (lines > 1 || !format.hasHeader()) {
            List<@Nullable String> values = format.isCsv() ? quotedValues(text) : escapedValues(text);
            check(values.size());
            add(values);
        }
    }

    /** Places in a statement mean nothing to whoever sends lines. */
    private void add(List<@Nullable String> values) {
        try {
            rows.row(values);
        } catch (SqlRefused refused) {
            SqlRefused its =
                    new SqlRefused(refused.state(), "line " + lines + ": " + refused.getMessage(), 0, refused.hint());
            its.initCause(refused);
            throw its;
        }
    }

    private void check(int values) {
        int columns = rows.columns().size();
        if (values < columns) {
            throw wrong(
                    SqlState.INVALID_TEXT,
                    "missing data for column \"" + rows.columns().get(values).name() + "\"");
        }
        if (values > columns) {
            throw wrong(SqlState.INVALID_TEXT, "extra data after last expected column");
        }
    }

    private SqlRefused wrong(SqlState state, String what) {
        return new SqlRefused(state, "line " + Math.max(1, lines) + ": " + what);
    }

    private List<@Nullable String> quotedValues(String text) {
        List<@Nullable String> values = new ArrayList<>();
        var value = new StringBuilder();
        boolean isInside = false;
        boolean wasQuoted = false;
        for (int i = 0; i <= text.length(); i++) {
            boolean isEnd = i == text.length();
            char each = isEnd ? format.delimiter() : text.charAt(i);
            if (isInside && !isEnd) {
                char next = i + 1 < text.length() ? text.charAt(i + 1) : 0;
                if (each == format.escape() && (next == format.quote() || next == format.escape())) {
                    value.append(next);
                    i++;
                } else if (each == format.quote()) {
                    isInside = false;
                } else {
                    value.append(each);
                }
            } else if (each == format.delimiter()) {
                String its = value.toString();
                values.add(!wasQuoted && its.equals(format.nullText()) ? null : its);
                value.setLength(0);
                wasQuoted = false;
            } else if (each == format.quote()) {
                isInside = true;
                wasQuoted = true;
            } else {
                value.append(each);
            }
        }
        return values;
    }

    private List<@Nullable String> escapedValues(String text) {
        List<@Nullable String> values = new ArrayList<>();
        int start = 0;
        for (int i = 0; i <= text.length(); i++) {
            if (i == text.length() || text.charAt(i) == format.delimiter()) {
                String raw = text.substring(start, i);
                values.add(raw.equals(format.nullText()) ? null : unescaped(raw));
                start = i + 1;
            } else if (text.charAt(i) == '\\') {
                i = Math.min(i + 1, text.length() - 1);
            }
        }
        return values;
    }

    private static String unescaped(String raw) {
        if (raw.indexOf('\\') < 0) {
            return raw;
        }
        var value = new StringBuilder();
        for (int i = 0; i < raw.length(); i++) {
            char each = raw.charAt(i);
            if (each != '\\' || i + 1 == raw.length()) {
                value.append(each);
                continue;
            }
            char next = raw.charAt(++i);
            switch (next) {
                case 'b' -> value.append('\b');
                case 'f' -> value.append('\f');
                case 'n' -> value.append('\n');
                case 'r' -> value.append('\r');
                case 't' -> value.append('\t');
                case 'v' -> value.append((char) 0x0b);
                case '0', '1', '2', '3', '4', '5', '6', '7' -> {
                    int end = digits(raw, i, /* most= */ 3, /* radix= */ 8);
                    value.append((char) (Integer.parseInt(raw, i, end, 8) & 0x7f));
                    i = end - 1;
                }
                case 'x' -> {
                    int end = digits(raw, i + 1, /* most= */ 2, /* radix= */ 16);
                    value.append(end == i + 1 ? 'x' : (char) (Integer.parseInt(raw, i + 1, end, 16) & 0x7f));
                    i = end - 1;
                }
                default -> value.append(next);
            }
        }
        return value.toString();
    }

    private static int digits(String text, int from, int most, int radix) {
        int end = from;
        while (end < Math.min(text.length(), from + most) && Character.digit(text.charAt(end), radix) >= 0) {
            end++;
        }
        return end;
    }
}
