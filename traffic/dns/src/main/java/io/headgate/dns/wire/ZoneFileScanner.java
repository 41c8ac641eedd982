package io.headgate.dns.wire;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/**
 * Splits zone file text into entries and their fields (RFC 1035, section 5.1). An entry is one line, or several within
 * parentheses. Confined to one thread.
 */
public final class ZoneFileScanner {
    private static final int END = -1;
    private static final int BUFFER_OCTETS = 64 << 10;
    private static final int MAX_SHOWN = 60;

    private static final byte ORDINARY = 0;
    private static final byte BLANK = 1;
    private static final byte QUOTE = 2;
    private static final byte ESCAPE = 3;
    private static final byte LINE_END = 4;
    private static final byte COMMENT = 5;
    private static final byte OPEN = 6;
    private static final byte CLOSE = 7;

    /** What each octet is where a record's data stand alone: one line without comments. */
    private static final byte[] IN_DATA = kinds(/* isFile= */ false);

    private static final byte[] IN_FILE = kinds(/* isFile= */ true);

    private final InputStream in;
    private final byte[] kinds;
    private final byte[] buffer;
    private int at;
    private int end;

    /** Octets before the buffer's. */
    private long before;

    /** Octets before the line. */
    private long beforeLine;

    private int line = 1;

    /** Where what has been refused begins; no line before that. */
    private int wrongLine;

    private int wrongColumn;

    private ZoneFileScanner(InputStream in, byte[] kinds, byte[] buffer, int end) {
        this.in = in;
        this.kinds = kinds;
        this.buffer = buffer;
        this.end = end;
    }

    private static byte[] kinds(boolean isFile) {
        var kinds = new byte[256];
        kinds[' '] = BLANK;
        kinds['\t'] = BLANK;
        kinds['"'] = QUOTE;
        kinds['\\'] = ESCAPE;
        if (isFile) {
            kinds['\r'] = BLANK; // before the end of a line, on Windows
            kinds['\n'] = LINE_END;
            kinds[';'] = COMMENT;
            kinds['('] = OPEN;
            kinds[')'] = CLOSE;
        }
        return kinds;
    }

    /** Scans a file, perhaps with a byte order mark. Closing it is the caller's. */
    public static ZoneFileScanner ofFile(InputStream in) {
        return new ZoneFileScanner(in, IN_FILE, new byte[BUFFER_OCTETS], 0);
    }

    /**
     * The fields of one record's data.
     *
     * @throws IllegalArgumentException if a quote is missing
     */
    public static EntryFields ofData(String text) {
        byte[] octets = text.getBytes(StandardCharsets.UTF_8);
        var fields = new EntryFields(octets.length);
        try {
            new ZoneFileScanner(InputStream.nullInputStream(), IN_DATA, octets, octets.length).next(fields);
        } catch (IOException e) {
            throw new IllegalStateException("nothing was to be read", e);
        }
        return fields;
    }

    /**
     * Reads the next entry that has a field.
     *
     * @return false at the end; then there is none
     * @throws IllegalArgumentException if a quote or a parenthesis is missing, at {@link #line()} and {@link #column()}
     */
    public boolean next(EntryFields fields) throws IOException {
        fields.clear();
        int depth = 0;
        int openLine = 0;
        int openColumn = 0;
        while (true) {
            int c = read();
            if (c == END) {
                if (depth > 0) {
                    throw wrong(openLine, openColumn, "unclosed parenthesis");
                }
                return fields.count() > 0;
            }
            switch (kinds[c]) {
                case LINE_END -> {
                    nextLine();
                    if (depth == 0 && fields.count() > 0) {
                        return true;
                    } else if (depth == 0) {
                        fields.clear();
                    }
                }
                case BLANK -> {
                    if (before + at == beforeLine + 1 && depth == 0) {
                        fields.setIndented();
                    }
                }
                case COMMENT -> skipComment();
                case OPEN -> {
                    if (depth++ == 0) {
                        openLine = line;
                        openColumn = here();
                    }
                }
                case CLOSE -> {
                    if (depth-- == 0) {
                        throw wrong(line, here(), "closing parenthesis without an opening one");
                    }
                }
                case QUOTE -> {
                    fields.begin(line, here(), /* isQuoted= */ true);
                    quoted(fields);
                }
                default -> {
                    fields.begin(line, here(), /* isQuoted= */ false);
                    at--;
                    plain(fields);
                }
            }
        }
    }

    private void nextLine() {
        line++;
        beforeLine = before + at;
    }

    private int read() throws IOException {
        return at < end || fill() ? buffer[at++] & 0xFF : END;
    }

    private boolean fill() throws IOException {
        boolean isFirst = before == 0 && end == 0;
        before += end;
        at = 0;
        end = in.readNBytes(buffer, 0, buffer.length);
        if (isFirst && end >= 3 && buffer[0] == (byte) 0xEF && buffer[1] == (byte) 0xBB && buffer[2] == (byte) 0xBF) {
            at = 3;
            beforeLine = 3;
        }
        return at < end;
    }

    /** The column of the octet that was read last. */
    private int here() {
        return (int) Math.min(before + at - beforeLine, Integer.MAX_VALUE);
    }

    private void skipComment() throws IOException {
        while (at < end || fill()) {
            if (buffer[at] == '\n') {
                return;
            }
            at++;
        }
    }

    /** Reads up to a blank, a quote, or whatever else ends a field. */
    private void plain(EntryFields fields) throws IOException {
        while (at < end || fill()) {
            byte c = buffer[at];
            switch (kinds[c & 0xFF]) {
                case ORDINARY -> {
                    fields.append(c);
                    at++;
                }
                case ESCAPE -> {
                    at++;
                    escaped(fields, /* inQuotes= */ false);
                }
                default -> {
                    return;
                }
            }
        }
    }

    private void quoted(EntryFields fields) throws IOException {
        int firstLine = line;
        int column = here();
        while (true) {
            int c = read();
            if (c == END || kinds[c] == LINE_END) {
                String begun = fields.string(fields.count() - 1);
                throw wrong(
                        firstLine,
                        column,
                        "missing closing quote in \"" + begun.substring(0, Math.min(begun.length(), MAX_SHOWN)));
            } else if (c == '"') {
                return;
            } else if (c == '\\') {
                escaped(fields, /* inQuotes= */ true);
            } else {
                fields.append(c);
            }
        }
    }

    /** Takes what follows as it is; whoever reads the field says what may follow. */
    private void escaped(EntryFields fields, boolean inQuotes) throws IOException {
        fields.append('\\');
        int c = read();
        if (c == END) {
            return;
        } else if (kinds[c] != LINE_END) {
            fields.append(c);
        } else if (inQuotes) {
            fields.append(c);
            nextLine();
        } else {
            at--;
        }
    }

    private IllegalArgumentException wrong(int atLine, int atColumn, String message) {
        wrongLine = atLine;
        wrongColumn = atColumn;
        return new IllegalArgumentException(message);
    }

    /** The line that is being read, or where what was refused begins. */
    public int line() {
        return wrongLine > 0 ? wrongLine : line;
    }

    public int column() {
        return wrongLine > 0 ? wrongColumn : Math.max(here(), 1);
    }
}
