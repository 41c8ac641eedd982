package io.headgate.sql.session.copy;

import io.headgate.sql.type.DataType;
import io.headgate.sql.value.ValueContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decodes the binary format: a header, rows of length-prefixed fields, and a trailer. */
final class BinaryDecoder implements CopyDecoder {
    private static final int HEADER_BYTES = CopyEncoder.SIGNATURE.length + 2 * Integer.BYTES;

    /** The part of the input that is expected next. */
    private enum Part {
        HEADER,
        EXTENSION,
        FIELD_COUNT,
        FIELD_LENGTH,
        FIELD,
        NOTHING
    }

    private final List<DataType.Field> columns;
    private final ValueContext context;
    private final Consumer<@Nullable Object[]> rows;
    private final InputBuffer buffer = new InputBuffer();
    private Part part = Part.HEADER;
    private int partBytes = HEADER_BYTES;
    private @Nullable Object[] row = new Object[0];
    private int column;
    private long rowBytes;
    private long rowNumber;

    BinaryDecoder(List<DataType.Field> columns, ValueContext context, Consumer<@Nullable Object[]> rows) {
        this.columns = columns;
        this.context = context;
        this.rows = rows;
    }

    @Override
    public void feed(ByteBuffer data) {
        while (buffer.fill(data, partBytes)) {
            context.checkCancelled();
            ByteBuffer bytes = ByteBuffer.wrap(buffer.bytes(), 0, partBytes).slice();
            buffer.clear();
            switch (part) {
                case HEADER -> readHeader(bytes);
                case EXTENSION -> expect(Part.FIELD_COUNT, Short.BYTES);
                case FIELD_COUNT -> beginRow(bytes.getShort());
                case FIELD_LENGTH -> beginField(bytes.getInt());
                case FIELD -> {
                    DataType.Field field = columns.get(column);
                    row[column++] = BinaryInput.receive(field.type(), field.modifier(), bytes, context);
                    nextField();
                }
                case NOTHING -> throw FieldSplitter.malformed("received copy data after EOF marker");
            }
        }
    }

    private void readHeader(ByteBuffer header) {
        int length = CopyEncoder.SIGNATURE.length;
        if (!header.slice(0, length).equals(ByteBuffer.wrap(CopyEncoder.SIGNATURE))) {
            throw FieldSplitter.malformed("COPY file signature not recognized");
        }
        int extensionBytes = header.getInt(length + Integer.BYTES);
        if (header.getInt(length) >>> 16 != 0 || extensionBytes < 0) {
            throw FieldSplitter.malformed("invalid COPY file header");
        }
        expect(Part.EXTENSION, extensionBytes);
    }

    private void beginRow(int fieldCount) {
        rowNumber++;
        if (fieldCount == -1) {
            expect(Part.NOTHING, 1);
            return;
        }
        if (fieldCount != columns.size()) {
            throw FieldSplitter.malformed("row field count is " + fieldCount + ", expected " + columns.size());
        }
        row = new Object[fieldCount];
        column = 0;
        rowBytes = 0;
        nextField();
    }

    private void beginField(int length) {
        if (length < -1) {
            throw FieldSplitter.malformed("invalid field size");
        }
        if (length == -1) {
            column++;
            nextField();
        } else {
            rowBytes += length;
            InputBuffer.checkSize(rowBytes);
            expect(Part.FIELD, length);
        }
    }

    private void nextField() {
        if (column < row.length) {
            expect(Part.FIELD_LENGTH, Integer.BYTES);
        } else {
            expect(Part.FIELD_COUNT, Short.BYTES);
            rows.accept(row);
        }
    }

    private void expect(Part next, int bytes) {
        part = next;
        partBytes = bytes;
    }

    @Override
    public void end() {
        if (part != Part.NOTHING && part != Part.FIELD_COUNT) {
            throw FieldSplitter.malformed("unexpected EOF in COPY data");
        }
    }

    @Override
    public String location() {
        return "line " + rowNumber
                + (column < row.length ? ", column " + columns.get(column).name() : "");
    }
}
