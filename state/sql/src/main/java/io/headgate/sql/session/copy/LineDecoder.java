package io.headgate.sql.session.copy;

import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the text and CSV formats. It finds the ends of lines, which may be escaped or quoted, and leaves the fields
 * to a {@link FieldSplitter}. All lines must end as the first one does.
 */
final class LineDecoder implements CopyDecoder {
    private enum LineEnd {
        LF,
        CR,
        CRLF
    }

    private final CopyOptions options;
    private final List<DataType.Field> columns;
    private final ValueContext context;
    private final Consumer<@Nullable Object[]> rows;
    private final boolean isCsv;
    private final FieldSplitter splitter;
    private final InputBuffer line = new InputBuffer();

    /** Null before the end of the first line. */
    private @Nullable LineEnd lineEnd;

    /** Whether the previous byte was a carriage return that ends the line. */
    private boolean isAfterReturn;

    private boolean isEscaped;
    private boolean isQuoted;

    /** Whether the text format's {@code \.} was read, which only the end of the line may follow. */
    private boolean isAfterMarker;

    private boolean isEnded;
    private long lineNumber = 1;

    /** The column whose value is being parsed; -1 for none. */
    private int column = -1;

    LineDecoder(
            CopyOptions options,
            List<DataType.Field> columns,
            ValueContext context,
            Consumer<@Nullable Object[]> rows) {
        this.options = options;
        this.columns = columns;
        this.context = context;
        this.rows = rows;
        isCsv = options.format() == CopyOptions.Format.CSV;
        splitter = new FieldSplitter(options, columns.size());
    }

    @Override
    public void feed(ByteBuffer data) {
        while (data.hasRemaining() && !isEnded) {
            byte next = data.get();
            if (isAfterReturn) {
                isAfterReturn = false;
                endLine(next == '\n' ? LineEnd.CRLF : LineEnd.CR);
                if (next == '\n' || isEnded) {
                    continue;
                }
            }
            if ((next == '\n' || next == '\r') && !isQuoted && !isEscaped) {
                isAfterReturn = next == '\r';
                if (next == '\n') {
                    endLine(LineEnd.LF);
                }
            } else if (isCsv) {
                addCsv(next);
            } else {
                addText(next);
            }
        }
    }

    private void addText(byte next) {
        if (isAfterMarker) {
            throw FieldSplitter.malformed("end-of-copy marker corrupt");
        }
        isAfterMarker = isEscaped && next == '.';
        isEscaped = !isEscaped && next == '\\';
        line.add(next);
    }

    private void addCsv(byte next) {
        if (next == options.quote() && !isEscaped) {
            isQuoted = !isQuoted;
        }
        isEscaped = isQuoted && !isEscaped && next == options.escape() && next != options.quote();
        line.add(next);
    }

    private void endLine(LineEnd end) {
        if (lineEnd != null && lineEnd != end) {
            throw FieldSplitter.malformed((isCsv ? "unquoted " : "literal ")
                    + (end == LineEnd.LF ? "newline" : "carriage return") + " found in data");
        }
        lineEnd = end;
        byte[] bytes = line.bytes();
        isEnded = isAfterMarker || (line.size() == 2 && bytes[0] == '\\' && bytes[1] == '.');
        int length = isEnded ? line.size() - 2 : line.size();
        if (!isEnded || length > 0) {
            decode(length);
        }
        line.clear();
        lineNumber++;
    }

    @Override
    public void end() {
        if (isAfterReturn) {
            endLine(LineEnd.CR);
        } else if (isAfterMarker && !isEnded) {
            throw FieldSplitter.malformed("end-of-copy marker corrupt");
        } else if (line.size() > 0 || (lineNumber == 1 && options.header() == CopyOptions.Header.MATCH)) {
            decode(line.size());
        }
    }

    private void decode(int length) {
        context.checkCancelled();
        boolean isHeader = lineNumber == 1 && options.header() != CopyOptions.Header.NONE;
        if (isHeader && options.header() == CopyOptions.Header.PRESENT) {
            return;
        }
        List<@Nullable String> fields = columns.isEmpty() && length == 0
                ? List.of()
                : splitter.split(line.bytes(), length, /* appliesForce= */ !isHeader);
        if (isHeader) {
            List<String> names = columns.stream().map(DataType.Field::name).toList();
            if (!fields.equals(names)) {
                throw FieldSplitter.malformed("header line does not match the columns " + String.join(", ", names));
            }
        } else {
            rows.accept(parse(fields));
        }
    }

    private @Nullable Object[] parse(List<@Nullable String> fields) {
        @Nullable Object[] row = new Object[columns.size()];
        for (int i = 0; i < row.length; i++) {
            DataType.Field field = columns.get(i);
            if (i == fields.size()) {
                throw FieldSplitter.malformed("missing data for column \"" + field.name() + "\"");
            }
            String text = fields.get(i);
            column = i;
            row[i] = text == null ? null : field.type().codec().parse(text, field.modifier(), context);
            column = -1;
        }
        return row;
    }

    @Override
    public String location() {
        return "line " + lineNumber
                + (column < 0 ? "" : ", column " + columns.get(column).name());
    }
}
