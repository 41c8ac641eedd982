package io.headgate.autoscale.trace;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Reads a CSV file row by row. Accepts RFC 4180 and its common variants: UTF-8 or UTF-16, comma, semicolon or tab
 * separators, any line ending, and optional quotes. Cells are parsed in place, because a month of per-minute data for a
 * thousand services has fifty million of them. Confined to its owner.
 */
final class CsvReader implements Closeable {
    /** A row of all services that a backtest takes, with room for long numbers. */
    private static final int MOST_CHARACTERS = 1 << 22;

    private static final char REPLACEMENT = '\uFFFD';

    private final String file;
    private final Reader reader;

    /** Holds the current row whole; {@code next..end} is what follows it. */
    private char[] text = new char[1 << 16];

    private int next;
    private int end;

    /** Where the current row begins. */
    private int row;

    private long line = 1;
    private int linesInRow;

    private char separator;
    private int[] starts = new int[16];
    private int[] ends = new int[16];
    private int cells;

    private CsvReader(String file, Reader reader) {
        this.file = file;
        this.reader = reader;
    }

    /** Opens a file, and finds out how it is encoded and what separates its cells. */
    static CsvReader open(Path path) throws IOException {
        String file = path.toString();
        var bytes = new PushbackInputStream(Files.newInputStream(path), 3);
        try {
            var rows = new CsvReader(file, new InputStreamReader(bytes, charset(bytes)));
            rows.findSeparator();
            return rows;
        } catch (IOException e) {
            bytes.close();
            throw e;
        }
    }

    /** By the byte-order mark, which is skipped; UTF-8 without one. */
    private static Charset charset(PushbackInputStream bytes) throws IOException {
        byte[] first = bytes.readNBytes(3);
        int mark = first.length < 2 ? 0 : (first[0] & 0xFF) << 8 | (first[1] & 0xFF);
        boolean isUtf16 = mark == 0xFEFF || mark == 0xFFFE;
        int length = isUtf16 ? 2 : first.length == 3 && mark == 0xEFBB && first[2] == (byte) 0xBF ? 3 : 0;
        bytes.unread(first, length, first.length - length);
        if (isUtf16) {
            return mark == 0xFEFF ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
        }
        return StandardCharsets.UTF_8;
    }

    /** What most of the first lines have; of several a tab or a semicolon, since a comma may be in every number. */
    private void findSeparator() throws IOException {
        fill();
        String start = new String(text, 0, Math.min(end, 1 << 12));
        if (start.startsWith("sep=") && start.length() > 4) {
            separator = start.charAt(4);
            next = Math.max(start.indexOf('\n') + 1, 5);
            line = start.indexOf('\n') < 0 ? 1 : 2;
            return;
        }
        List<String> lines = start.replaceAll("\"[^\"]*\"", "").lines().toList();
        long most = 0;
        separator = ',';
        for (char each : new char[] {'\t', ';', ','}) {
            long having = lines.stream().filter(text -> text.indexOf(each) >= 0).count();
            if (having > most) {
                most = having;
                separator = each;
            }
        }
    }

    char separator() {
        return separator;
    }

    /** Goes to the next row that has something in it; false at the end. */
    boolean next() throws IOException {
        do {
            line += linesInRow;
            linesInRow = 0;
            row = next;
            if (next == end && !fill()) {
                return false;
            }
            read();
        } while (isEmpty());
        return true;
    }

    private boolean isEmpty() {
        for (int i = 0; i < cells; i++) {
            if (ends[i] > starts[i]) {
                return false;
            }
        }
        return true;
    }

    private void read() throws IOException {
        cells = 0;
        boolean isLast;
        do {
            if (cells == starts.length) {
                starts = Arrays.copyOf(starts, 2 * cells);
                ends = Arrays.copyOf(ends, 2 * cells);
            }
            isLast = (has() && text[next] == '"') ? readQuoted() : readPlain();
            trim(cells++);
        } while (!isLast);
    }

    private boolean readPlain() throws IOException {
        starts[cells] = next - row;
        while (has()) {
            next = endOfText(text, next, end, separator);
            if (next < end) {
                char c = text[next];
                if (c == separator || c == '\n' || c == '\r') {
                    break;
                }
                checkDecoded(c, next - row);
                next++;
            }
        }
        ends[cells] = next - row;
        return endCell();
    }

    /** The next character that is not surely a part of the cell. */
    private static int endOfText(char[] text, int from, int to, char separator) {
        int at = from;
        while (at < to && text[at] != separator && text[at] > '\r' && text[at] != REPLACEMENT) {
            at++;
        }
        return at;
    }

    private void checkDecoded(char c, int offset) throws TraceException {
        if (c == REPLACEMENT || c == 0) {
            throw problem(offset, "invalid text encoding (expected: UTF-8, or UTF-16 with a byte-order mark)");
        }
    }

    /** Two quotes inside are one, and the cell is moved together; its column stays that of the first quote. */
    private boolean readQuoted() throws IOException {
        int opening = next - row;
        next++;
        starts[cells] = next - row;
        int to = next - row;
        while (true) {
            if (!has()) {
                throw problem(opening, "missing closing quote");
            }
            char c = text[next++];
            if (c == '"') {
                if (!has() || text[next] != '"') {
                    break;
                }
                next++;
            } else if (c == '\n') {
                linesInRow++;
            }
            checkDecoded(c, next - 1 - row);
            text[row + to++] = c;
        }
        ends[cells] = to;
        while (has() && text[next] == ' ') {
            next++;
        }
        if (has() && text[next] != separator && text[next] != '\n' && text[next] != '\r') {
            throw problem(next - row, "text after a quoted cell (expected: " + shown(separator) + ")");
        }
        return endCell();
    }

    private static String shown(char separator) {
        return separator == '\t' ? "a tab" : "'" + separator + "'";
    }

    /** Goes behind what ends a cell; true if that ends the row. */
    private boolean endCell() throws IOException {
        if (!has()) {
            return true;
        }
        char c = text[next++];
        if (c == separator) {
            return false;
        }
        if (c == '\r' && has() && text[next] == '\n') {
            next++;
        }
        linesInRow++;
        return true;
    }

    private void trim(int cell) {
        while (starts[cell] < ends[cell] && isSpace(text[row + starts[cell]])) {
            starts[cell]++;
        }
        while (starts[cell] < ends[cell] && isSpace(text[row + ends[cell] - 1])) {
            ends[cell]--;
        }
    }

    /** Spreadsheets write spaces that do not break a line. */
    private static boolean isSpace(char c) {
        return c == ' ' || c == '\u00A0' || c == '\u202F' || c == '\t';
    }

    private boolean has() throws IOException {
        return next < end || fill();
    }

    /** Reads on, with the current row at the beginning; false at the end. */
    private boolean fill() throws IOException {
        if (row > 0) {
            System.arraycopy(text, row, text, 0, end - row);
            next -= row;
            end -= row;
            row = 0;
        }
        if (end == text.length) {
            if (end == MOST_CHARACTERS) {
                throw problem(0, "row is longer than " + MOST_CHARACTERS + " characters");
            }
            text = Arrays.copyOf(text, 2 * end);
        }
        int read = reader.read(text, end, text.length - end);
        end += Math.max(read, 0);
        return read > 0;
    }

    /** Where the current row begins, from 1. */
    long line() {
        return line;
    }

    /** How many the current row has. */
    int cells() {
        return cells;
    }

    /** What the positions of cells are in; another one after {@link #next}. */
    char[] text() {
        return text;
    }

    int start(int cell) {
        return row + starts[cell];
    }

    int end(int cell) {
        return row + ends[cell];
    }

    String cell(int cell) {
        return new String(text, start(cell), end(cell) - start(cell));
    }

    /** Whether a cell says this. */
    boolean isCell(int cell, String words) {
        int start = start(cell);
        if (end(cell) - start != words.length()) {
            return false;
        }
        for (int i = 0; i < words.length(); i++) {
            if (text[start + i] != words.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** What is wrong with a cell of the current row. */
    TraceException refusal(int cell, String problem) {
        return problem(starts[cell], problem);
    }

    private TraceException problem(int offset, String problem) {
        return new TraceException(file, line, offset + 1, problem);
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
